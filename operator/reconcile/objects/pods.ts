// Reconciles the claims and Pods of members that should run, with the labels and annotations of
// running Pods. No membership is changed here, and no Pod waits for another: after everything went
// down, everything starts at once.

import { fingerprint } from '../../api/hash.ts';
import type { Pod } from '../../api/kube-objects.ts';
import {
  ANNOTATION_APPLIED_HASH,
  ANNOTATION_EXPECT_EMPTY,
  ANNOTATION_INITIAL_CLUSTER,
  ANNOTATION_INITIAL_CLUSTER_STATE,
  ANNOTATION_REFUSAL,
  ANNOTATION_REFUSED_VERSION,
  clusterLabels,
  LABEL_CLUSTER_UID,
  LABEL_MEMBER,
  LABEL_ROLE,
  type MemberRole,
} from '../../api/labels.ts';
import type { ObjectMeta, StringMap } from '../../api/meta.ts';
import { isCurrentImage } from '../../api/versions.ts';
import { type Action, inChain, normal, warning } from '../../model/action.ts';
import { joiningCluster, sealedCluster, seedCluster } from '../../specs/initial-cluster.ts';
import { buildPod } from '../../specs/pod.ts';
import { buildClaim } from '../../specs/pvc.ts';
import { withVolumeCheck } from '../../specs/volume-container.ts';
import { fromBackup, sourceOf } from '../backups/restore.ts';
import { heldImage } from '../backups/upgrade-backup.ts';
import { fallbackContext, formerContext } from '../checks/last-valid.ts';
import { checkPod, evaluateDryRun, isDryRunOutdated } from '../checks/pod-dry-run.ts';
import { isAwaitingUsers } from '../users/auth.ts';
import { authoritiesMark } from '../view/authorities.ts';
import { isFenced } from '../view/fencing.ts';
import { dueAtMs, fallbackOutcome, podOutcome, podVersion } from '../view/outcomes.ts';
import { exceededQuota } from '../view/pod-quota.ts';
import { changePhase } from '../view/step.ts';
import { needsNewMember } from '../view/surge.ts';
import { type ClusterView, isLeaving, type MemberView } from '../view/view.ts';

/**
 * Refusals of a member's new Pod, about 15 s of them, before it gets a Pod of the former spec. A
 * ResourceQuota takes a moment to notice that the old Pod is gone.
 */
const REFUSALS_BEFORE_FALLBACK = 5;

/** Reconciles existing Pods. */
export function reconcilePods(view: ClusterView): readonly Action[] {
  return view.members.flatMap((member) => inChain(member.name, reconcilePod(view, member)));
}

function lostLabels(wanted: ObjectMeta, seen: ObjectMeta): StringMap {
  const lost = Object.entries(wanted.labels ?? {}).filter(
    ([key, value]) => seen.labels?.[key] !== value,
  );
  return Object.fromEntries(lost);
}

/** Members that this round writes to. */
export interface Written {
  /** Observations are being recorded. Members that have not booted start in the next round. */
  readonly recorded: ReadonlySet<string>;
  /** The phase or membership is changing. Further decisions wait for the next round. */
  readonly moved: ReadonlySet<string>;
}

/**
 * Creates missing claims and Pods. Runs after all other actions, because the API server may refuse
 * them for as long as a quota is exhausted.
 */
export function startMembers(view: ClusterView, { recorded, moved }: Written): readonly Action[] {
  return view.members
    .filter((member) => member.pod === undefined && !moved.has(member.name))
    .filter((member) => isAwake(view, member) && shallRun(view, member))
    .flatMap((member) =>
      inChain(member.name, startMember(view, member, recorded.has(member.name))),
    );
}

function reconcilePod(view: ClusterView, member: MemberView): readonly Action[] {
  const { pod } = member;
  if (pod === undefined || pod.metadata.deletionTimestamp !== undefined) return [];
  if (!isAwake(view, member)) {
    const isRestarting = view.cluster.status?.restoring !== undefined;
    const why = isRestarting ? 'the cluster is being restored from a backup' : 'spec.replicas is 0';
    return [deletePod(pod, why, normal)];
  }
  if (!shallRun(view, member)) return [];
  if (pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed') {
    return recreateEndedPod(view, member, pod);
  }
  return updatePod(view, member, pod);
}

/**
 * A Pod that keeps exiting immediately is recreated with backoff, which leaves its error visible.
 */
function recreateEndedPod(view: ClusterView, member: MemberView, pod: Pod): readonly Action[] {
  const version =
    heldImage(view, member) === undefined ? view.podVersion : podVersion(pod.metadata);
  const last = podOutcome(view.observed.outcomes, version, member.name);
  if (last !== undefined && dueAtMs(last) > view.nowMs) return [];
  const isSure = fallbackContext(view) !== undefined;
  const verdict = isSure ? undefined : evaluateDryRun(view, pod);
  // A Pod that has ended holds no place in a quota, and its successor may have the former spec.
  if (verdict && verdict.kind !== 'accepted' && !exceededQuota(verdict.refusal ?? '')) {
    return verdict.kind === 'unknown' ? [checkPod(view, member)] : [];
  }
  return [deletePod(pod, `it ended (${pod.status?.phase}) and will be recreated`)];
}

export function isAwake(view: ClusterView, { phase }: MemberView): boolean {
  return phase !== 'Dormant' && !isHibernating(view);
}

/**
 * A member runs while it is in the member list. If the list is unavailable, its last known
 * membership decides. A leaving member also runs, as long as its vote counts.
 */
export function shallRun(view: ClusterView, member: MemberView): boolean {
  if (member.isVolumeLost || isFenced(view, member)) return false;
  if (isFirst(view, member)) return !isLeaving(member);
  if (view.list !== undefined) return member.listed !== undefined;
  const { status, spec } = member.object;
  if (status?.removed === true) return false;
  return status?.memberID !== undefined || spec.adopted === true;
}

/** True if all voters hibernate. A learner that was not removed in time then has no peers. */
function isHibernating({ spec, members }: ClusterView): boolean {
  const phases = new Set(members.map(({ phase }) => phase));
  return spec.replicas === 0 && phases.has('Dormant') && !phases.has('Voter');
}

/** The seed before the cluster exists: it is in no list yet. */
function isFirst(view: ClusterView, { object, isBooted }: MemberView): boolean {
  return object.spec.seed && view.clusterId === undefined && !isBooted;
}

function startMember(
  view: ClusterView,
  member: MemberView,
  isBeingRecorded: boolean,
): readonly Action[] {
  const isDisk = view.spec.storage.medium === 'Disk';
  if (isDisk && member.claim === undefined) {
    const create = createClaim(view, member);
    if (create.length === 0 || !isFirst(view, member)) return create;
    // Without a member list, the volume of a dropped seed would be mistaken for one with data.
    return isBeingRecorded ? [] : [fence(view, member), ...create];
  }
  // Recorded first: see member-records.ts.
  if (isDisk && member.object.status?.volumeUID === undefined) return [];
  // The fence below would fail on our own write.
  if (isBeingRecorded && !member.isBooted) return [];
  if (member.claim?.metadata.deletionTimestamp !== undefined) return [];
  const initialCluster = initialClusterOf(view, member);
  if (initialCluster === undefined) return [];
  const { place, name } = member;
  const fallback = fallbackContext(view);
  if (fallback === undefined && isWorthChecking(view, member)) return [checkPod(view, member)];
  const refusal = fallback === undefined ? lastingRefusal(view, member) : undefined;
  const former = refusal === undefined ? undefined : formerContext(view);
  const built = buildPod(fallback ?? former ?? view.context, {
    marks: former && {
      [ANNOTATION_REFUSED_VERSION]: view.podVersion,
      [ANNOTATION_REFUSAL]: refusal ?? '',
    },
    outgoing: view.members.filter((it) => needsNewMember(view, it)).map((it) => it.name),
    place,
    role: roleOf(view, member) ?? 'none',
    initialCluster,
    authorities: authoritiesMark(view),
    image: heldImage(view, member),
  });
  const pod = withPreparedVolume(view, member, built);
  const create: Action = {
    kind: 'createPod',
    pod,
    event: normal('PodCreated', `started ${name}`),
    refusal: warning('PodNotCreated', `${name} was not started`),
  };
  return member.isBooted ? [create] : [fence(view, member), create];
}

function withPreparedVolume(view: ClusterView, member: MemberView, pod: Pod): Pod {
  const restoring = fromBackup(view, member, pod);
  if (restoring !== pod || member.claim === undefined || member.isBooted) return restoring;
  // Other volumes have no record of their owner, and may hold the member's own data.
  const isChecked = member.claim.metadata.annotations?.[ANNOTATION_EXPECT_EMPTY] !== undefined;
  return isChecked ? withVolumeCheck(pod) : pod;
}

/** True if the Pod was refused after a spec change. A dry run then decides whether to fall back. */
function isWorthChecking(view: ClusterView, { name, pod }: MemberView): boolean {
  const refusal = podOutcome(view.observed.outcomes, view.podVersion, name)?.refusal;
  if (refusal?.isFinal !== true) return false;
  if (evaluateDryRun(view, pod).kind !== 'unknown' && !isDryRunOutdated(view)) return false;
  return exceededQuota(refusal.message) === undefined && formerContext(view) !== undefined;
}

/**
 * Returns the repeated refusal of the member's Pod if the former spec should be tried next. The two
 * specs alternate, so that the new one is tried first when a quota has room again.
 */
function lastingRefusal(view: ClusterView, { name }: MemberView): string | undefined {
  const { outcomes } = view.observed;
  const outcome = podOutcome(outcomes, view.podVersion, name);
  if (outcome === undefined || dueAtMs(outcome) <= view.nowMs) return undefined;
  const { refusal, attempts, atMs } = outcome;
  if (refusal?.isFinal !== true || attempts < REFUSALS_BEFORE_FALLBACK) return undefined;
  return (fallbackOutcome(outcomes, name)?.atMs ?? 0) < atMs ? refusal.message : undefined;
}

/**
 * A write that fails if the cached EtcdMember is stale. Without it, an operator that has not yet
 * seen a member boot could start it unsealed, allowing it to join or to form a new cluster on a
 * blank volume.
 */
export function fence(view: ClusterView, member: MemberView): Action {
  const event = normal('PhaseChanged', `${member.name} is about to be started`);
  return { ...changePhase(view, member, { phase: member.phase }, event), isFence: true };
}

/** Only for a member that never had a volume. A booted member must not get an empty one. */
function createClaim(view: ClusterView, member: MemberView): readonly Action[] {
  if (member.isBooted || member.phase === 'Voter') return [];
  const built = buildClaim(view.context, member.name);
  // A restore checks the volume itself.
  const isRestored = isFirst(view, member) && sourceOf(view) !== undefined;
  const isChecked = !isRestored && isCurrentImage(heldImage(view, member) ?? view.wantedImage);
  // bootstrap.ts uses the hash to detect settings that were corrected during the bootstrap.
  const annotations = {
    ...built.metadata.annotations,
    [ANNOTATION_APPLIED_HASH]: fingerprint(built.spec),
    ...view.context.defaultMarks,
    ...(isChecked && { [ANNOTATION_EXPECT_EMPTY]: 'true' }),
  };
  const claim = { ...built, metadata: { ...built.metadata, annotations } };
  const event = normal('VolumeCreated', `created the volume ${claim.metadata.name}`);
  const refusal = warning('VolumeNotCreated', `${claim.metadata.name} was not created`);
  return [{ kind: 'createClaim', claim, event, refusal }];
}

/** See initial-cluster.ts. Undefined while the member list for a joining member is unknown. */
function initialClusterOf(view: ClusterView, member: MemberView): StringMap | undefined {
  if (member.isBooted) return sealedCluster(member.place);
  if (isFirst(view, member)) return seedCluster(member.place);
  if (member.listed?.isLearner === true && view.list !== undefined) {
    return joiningCluster(member.place, view.list);
  }
  // A voter that was never seen to boot was promoted externally, or lost its record. It starts only
  // if it has data.
  return member.listed === undefined ? undefined : sealedCluster(member.place);
}

/** Undefined if the role is currently unknown, in which case the label is left unchanged. */
function roleOf(view: ClusterView, { listed, isForeign }: MemberView): MemberRole | undefined {
  if (isForeign) return 'none';
  if (view.list === undefined || view.clusterId === undefined) return undefined;
  if (listed === undefined) return 'none';
  if (listed.isLearner) return 'learner';
  return isAwaitingUsers(view) ? 'none' : 'voter';
}

function updatePod(view: ClusterView, member: MemberView, pod: Pod): readonly Action[] {
  const role = roleOf(view, member);
  const wanted = initialClusterOf(view, member) ?? {};
  const annotations = pod.metadata.annotations ?? {};
  const changed = [ANNOTATION_INITIAL_CLUSTER, ANNOTATION_INITIAL_CLUSTER_STATE].some(
    (key) => wanted[key] !== undefined && wanted[key] !== annotations[key],
  );
  const newRole = role !== undefined && role !== pod.metadata.labels?.[LABEL_ROLE];
  // Services select on some of these labels. Labels from the spec are applied by a roll instead.
  const marks = {
    ...clusterLabels(view.context.name, 'member'),
    [LABEL_MEMBER]: member.name,
    [LABEL_CLUSTER_UID]: view.context.uid,
  };
  const lost = lostLabels({ name: member.name, labels: marks }, pod.metadata);
  const isMarked = Object.keys(lost).length === 0;
  if (!changed && !newRole && isMarked) return [];
  const details = [
    isMarked ? '' : 'labels restored',
    newRole ? `role ${role}` : '',
    changed ? (member.isBooted ? 'sealed' : 'new initial cluster') : '',
  ];
  return [
    {
      kind: 'patchPod',
      name: member.name,
      uid: pod.metadata.uid ?? '',
      labels: { ...lost, ...(newRole ? { [LABEL_ROLE]: role } : {}) },
      annotations: changed ? wanted : {},
      event: normal(
        'PodUpdated',
        `${member.name}: ${details.filter((text) => text !== '').join(', ')}`,
      ),
    },
  ];
}

/** Pass `normal` as `level` if the user requested the change. */
export function deletePod(
  { metadata }: Pod,
  why: string,
  level: typeof warning = warning,
): Action & { readonly kind: 'deletePod' } {
  return {
    kind: 'deletePod',
    name: metadata.name,
    uid: metadata.uid ?? '',
    event: level('PodDeleted', `deleted ${metadata.name}: ${why}`),
  };
}
