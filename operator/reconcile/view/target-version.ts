// Chooses the version that members start with: spec.version if etcd allows the step from the
// running one, else the previous version. The check uses the versions that members report rather
// than the last spec, because three quick edits of one minor version each add up to three.

import { DEFAULTS, resolveSpec } from '../../api/defaults.ts';
import type { EtcdCluster, ResolvedSpec } from '../../api/etcd-cluster.ts';
import type { Pod } from '../../api/kube-objects.ts';
import { ANNOTATION_IMAGE } from '../../api/labels.ts';
import { compareVersions, parseVersion, versionStep } from '../../api/versions.ts';
import type { MemberAnswer, Observed } from '../../model/observed.ts';
import { imageOf } from '../../specs/context.ts';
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
  const from = lowestVersion(observed) ?? cluster.status?.version;
  const current = currentTarget(cluster, observed);
  // Nothing has ever run: nothing to be compatible with.
  if (current === undefined || from === undefined) return { version: wanted };
  const running = answersOf(observed).map(({ version }) => version);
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
 * The recorded target, unless the members cannot take that step. It may have been accepted before
 * any member had answered, or while an older member was left.
 */
function currentTarget(cluster: EtcdCluster, observed: Observed): string | undefined {
  const recorded = cluster.status?.targetVersion;
  const lowest = lowestVersion(observed);
  if (recorded === undefined || lowest === undefined) return recorded;
  const step = versionStep(lowest, recorded);
  if (step === 'same' || step === 'allowed' || isDowngradingTo(observed, recorded)) return recorded;
  // An image that the spec names need not have the version that the spec names.
  const spec = resolveSpec(cluster.spec);
  const [own, target] = [lowest, recorded].map((version) =>
    imageOf({ spec, targetVersion: version }),
  );
  const isRun = observed.pods.some(
    ({ metadata }) => metadata.annotations?.[ANNOTATION_IMAGE] === own,
  );
  return isRun && own !== target ? lowest : recorded;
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

function answersOf({ statuses }: Observed): readonly MemberAnswer[] {
  return [...statuses.values()].filter((each) => each.kind === 'answered');
}

/** Every member that answers has data that the older version can read. */
function isReadyFor(observed: Observed, version: string): boolean {
  return (
    isDowngradingTo(observed, version) &&
    answersOf(observed).every(({ storageVersion }) => isSameMinor(storageVersion, version))
  );
}

function isDowngradingTo(observed: Observed, version: string): boolean {
  return answersOf(observed).some(({ downgradeTarget }) => isSameMinor(downgradeTarget, version));
}

export function isSameMinor(a: string | undefined, b: string): boolean {
  const [left, right] = [parseVersion(a ?? ''), parseVersion(b)];
  return left !== undefined && left.major === right?.major && left.minor === right.minor;
}

export function lowestVersion(observed: Observed): string | undefined {
  return answersOf(observed)
    .map(({ version }) => version)
    .sort(compareVersions)[0];
}
