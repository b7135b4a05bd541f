// Chooses the version that members start with: spec.version if etcd allows the step from the
// running one, else the previous version. The check uses the versions that members report rather
// than the last spec, because three quick edits of one minor version each add up to three.

import { DEFAULTS } from '../../api/defaults.ts';
import type { EtcdCluster, ResolvedSpec } from '../../api/etcd-cluster.ts';
import type { Pod } from '../../api/kube-objects.ts';
import { ANNOTATION_IMAGE } from '../../api/labels.ts';
import { compareVersions, parseVersion, versionStep } from '../../api/versions.ts';
import type { Observed } from '../../model/observed.ts';
import { upgradeProblem } from './upgrade-notes.ts';

export interface TargetVersion {
  readonly version: string;
  /** Why spec.version was refused. */
  readonly problem?: string;
  /** A downgrade target that the cluster must be prepared for first (downgrade.ts). */
  readonly lowerTo?: string;
}

export function targetVersion(cluster: EtcdCluster, observed: Observed): TargetVersion {
  const wanted = cluster.spec.version ?? DEFAULTS.version;
  const current = cluster.status?.targetVersion;
  const from = lowestVersion(observed) ?? cluster.status?.version;
  // Nothing has ever run: nothing to be compatible with.
  if (current === undefined || from === undefined) return { version: wanted };
  const running = versionsOf(observed);
  const problem = upgradeProblem(cluster, { from, running, isChanged: current !== wanted });
  if (problem !== undefined) return { version: current, problem };
  if (current === wanted) return { version: wanted };
  const step = versionStep(from, wanted);
  if (step === 'same' || step === 'allowed') return { version: wanted };
  if (step === 'oneDown') {
    return isReadyFor(observed, wanted)
      ? { version: wanted }
      : { version: current, lowerTo: wanted };
  }
  const why = step === 'downgrade' ? 'is older than' : 'is more than one minor above';
  return { version: current, problem: `version ${wanted} ${why} ${from}, which runs` };
}

/**
 * A tag, a digest or another repository would deploy the refused version regardless of the target,
 * so Pods then keep the image of the newest member.
 */
export function withAllowedImage(
  spec: ResolvedSpec,
  { problem }: TargetVersion,
  { pods, statuses }: Observed,
): ResolvedSpec {
  if (problem === undefined) return spec;
  const versionOf = ({ metadata }: Pod): string => {
    const status = statuses.get(metadata.name);
    return status?.kind === 'answered' ? status.version : '';
  };
  const [newest] = [...pods].sort((a, b) => compareVersions(versionOf(b), versionOf(a)));
  const image = newest?.metadata.annotations?.[ANNOTATION_IMAGE] ?? '';
  const [, repository, tag, digest] = /^([^@]+):([^:@/]+)(?:@(.+))?$/.exec(image) ?? [];
  if (repository === undefined || tag === undefined) return spec;
  const { tag: ownTag, digest: ownDigest, ...rest } = spec.image;
  if (repository === rest.repository && (ownTag ?? ownDigest) === undefined) return spec;
  return { ...spec, image: { ...rest, repository, tag, ...(digest && { digest }) } };
}

function versionsOf({ statuses }: Observed): readonly string[] {
  return [...statuses.values()].flatMap((each) => (each.kind === 'answered' ? each.version : []));
}

/** Every member that answers has data that the older version can read. */
function isReadyFor({ statuses }: Observed, version: string): boolean {
  const answers = [...statuses.values()].flatMap((status) =>
    status.kind === 'answered' ? [status] : [],
  );
  return (
    answers.some(({ downgradeTarget }) => isSameMinor(downgradeTarget, version)) &&
    answers.every(({ storageVersion }) => isSameMinor(storageVersion, version))
  );
}

export function isSameMinor(a: string | undefined, b: string): boolean {
  const [left, right] = [parseVersion(a ?? ''), parseVersion(b)];
  return left !== undefined && left.major === right?.major && left.minor === right.minor;
}

export function lowestVersion({ statuses }: Observed): string | undefined {
  let lowest: string | undefined;
  for (const status of statuses.values()) {
    if (status.kind === 'failed') continue;
    if (lowest === undefined || compareVersions(status.version, lowest) < 0)
      lowest = status.version;
  }
  return lowest;
}
