// Reads the flags that configure a restored member: its directories, its new cluster and the
// revision bump.

import { cleanPath } from '../../lib/base/clean-path.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSet } from '../../lib/command-line/flag-set.ts';
import { logLine } from '../../lib/command-line/log-line.ts';
import { rootProblem } from '../../server/storage/file-owners.ts';
import { planRestore, type RestorePlan } from './restore-plan.ts';
import { reportMembership } from './restored-membership.ts';
import type { Admin } from './restored-users.ts';
import { type RevisionBump, readRevisionBump } from './revision-bump.ts';

export interface RestoreTarget<Bump = RevisionBump> {
  readonly dataDir: string;
  /** Empty: inside the data directory. */
  readonly walDir: string;
  /**
   * Raises the revision so that none is reused, and marks earlier ones as compacted. Undefined
   * is `auto` for a salvaged file, and 0 for any other.
   */
  readonly revisionBump: Bump | undefined;
  /** Gets the role root and this password, if the data requires authentication. */
  readonly admin?: Admin | undefined;
  /** Called when the member's files are complete. */
  readonly onWritten?: (plan: RestorePlan) => void;
}

/** `defaultBump` applies without --bump-revision. Throws ExitError. */
export function readRestoreFlags(
  flags: FlagSet,
  defaultBump: 'auto' | undefined,
): {
  readonly places: RestoreTarget;
  readonly plan: RestorePlan;
} {
  const revisionBump = readRevisionBump(flags) ?? defaultBump;
  const isMarking = flags.bool('mark-compacted');
  if (revisionBump !== 'auto' && (revisionBump ?? 0) > 0 !== isMarking) {
    throw badArgs('--mark-compacted required if --revision-bump > 0');
  }
  const name = flags.text('name');
  const dataDir = cleanPath(flags.text('data-dir')) || `${name}.etcd`;
  const walDir = cleanPath(flags.text('wal-dir'));
  const plan = planRestore({
    name,
    initialCluster: flags.text('initial-cluster'),
    initialClusterToken: flags.text('initial-cluster-token'),
    peerUrls: flags.text('initial-advertise-peer-urls'),
  });
  const onWritten = (written: RestorePlan): void => {
    reportMembership(written);
    const problem = rootProblem(dataDir);
    if (problem !== undefined) logLine('warn', problem, {});
  };
  return { places: { dataDir, walDir, revisionBump, onWritten }, plan };
}

/** For the log. */
export function placeFields({ dataDir, walDir }: RestoreTarget): Readonly<Record<string, string>> {
  return {
    'wal-dir': walDir === '' ? `${dataDir}/member/wal` : walDir,
    'data-dir': dataDir,
    'snap-dir': `${dataDir}/member/snap`,
  };
}
