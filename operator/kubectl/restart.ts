// Implements `restart`, and waits for any spec change that rolls the members.

import { escapeControls } from '../../lib/base/safe-text.ts';
import type { Command } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSet, FlagSpec } from '../../lib/command-line/flag-set.ts';
import { writeOut } from '../../lib/process/output.ts';
import { findCondition } from '../api/conditions.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { ANNOTATION_IGNORE_WINDOW } from '../api/labels.ts';
import type { Json } from '../kube/decode.ts';
import { findCluster } from './clusters.ts';
import { command } from './command.ts';
import type { Workplace } from './command-context.ts';
import { Follower, failure, isReady, progressOf, WAIT_FLAGS } from './follow.ts';

/** The annotation that `kubectl rollout restart` sets, which GitOps tools expect. */
const RESTARTED_AT = 'kubectl.kubernetes.io/restartedAt';

/** Reasons that stop a roll until the user intervenes. */
const STOPPED: readonly string[] = [
  'RollHalted',
  'UpgradeHalted',
  'UpgradeBackupFailed',
  'PodRefused',
  'InvalidSpec',
  'VersionSkew',
  'Paused',
];

export const ROLL_FLAGS: readonly FlagSpec[] = [
  { name: 'now', kind: 'bool', initial: 'false', usage: 'do not wait for the maintenance window' },
  ...WAIT_FLAGS,
];

export const restartCommand: Command = command(
  {
    use: 'restart [cluster]',
    short: 'Restarts the members one at a time',
    long: 'The leader is last. A cluster of one or two members is unavailable meanwhile.',
    flags: ROLL_FLAGS,
    argsMax: 1,
  },
  async (workplace, { args: [name], flags }) => {
    const cluster = await findCluster(workplace, name);
    const pod = { annotations: { [RESTARTED_AT]: new Date().toISOString() } };
    const rolled = await roll(workplace, cluster, { pod }, flags);
    if (rolled !== undefined) writeOut(`${cluster.metadata.name} is restarted\n`);
  },
);

/** Changes the spec. Undefined when the roll is not waited for, or waits for its window. */
export async function roll(
  workplace: Workplace,
  { metadata: { name }, spec }: EtcdCluster,
  change: Json,
  flags: FlagSet,
): Promise<EtcdCluster | undefined> {
  if (spec.replicas === 0) throw badArgs(`${name} is hibernated`);
  const path = workplace.own(`etcdclusters/${name}`);
  await workplace.patch(path, { spec: change });
  const { generation = 0 } = (await findCluster(workplace, name)).metadata;
  const isNow = flags.bool('now');
  if (isNow) {
    const annotations = { [ANNOTATION_IGNORE_WINDOW]: String(generation) };
    await workplace.patch(path, { metadata: { annotations } });
  }
  writeOut(`requested a roll of the members of ${name}\n`);
  if (!flags.bool('wait')) return undefined;
  const ended = await new Follower(workplace, name, flags).until((cluster) => {
    const { observedGeneration = 0, conditions } = cluster.status ?? {};
    if (observedGeneration < generation) return 'waiting for the operator';
    const reason = findCondition(conditions, 'Progressing')?.reason ?? '';
    if (STOPPED.includes(reason)) throw failure(progressOf(cluster));
    return isReady(cluster) || (reason === 'OutsideWindow' && !isNow)
      ? undefined
      : progressOf(cluster);
  });
  if (isReady(ended)) return ended;
  writeOut(
    `${escapeControls(progressOf(ended))}; "kubectl etcd-ts restart ${name} --now" does not wait\n`,
  );
  return undefined;
}
