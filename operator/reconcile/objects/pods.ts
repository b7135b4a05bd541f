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
  ANNOTATION_SWAP_BACK,
  clusterLabels,
  LABEL_CLUSTER_UID,
  LABEL_MEMBER,
  LABEL_ROLE,
  type MemberRole,
} from '../../api/labels.ts';
import type { ObjectMeta, StringMap } from '../../api/meta.ts';
import { type Action, inChain, normal, warning } from '../../model/action.ts';
import { joiningCluster, sealedCluster, seedCluster } from '../../specs/initial-cluster.ts';
import { buildPod } from '../../specs/pod.ts';
import { buildClaim } from '../../specs/pvc.ts';
import { canCheckVolume, withSwapBack, withVolumeCheck } from '../../specs/volume-container.ts';
import { fromBackup, sourceOf } from '../backups/restore.ts';
import { heldImage } from '../backups/upgrade-backup.ts';
import { fallbackContext, formerContext } from '../last-valid.ts';
import { needsNewMember } from '../members/surge.ts';
import { authoritiesMark } from '../tls/ca-rotation.ts';
import { isFenced } from '../view/fencing.ts';
import { dueAtMs, podOutcome, podVersion } from '../view/outcomes.ts';
import { checkPod, evaluateDryRun } from '../view/pod-dry-run.ts';
import { changePhase } from '../view/step.ts';
import { type ClusterView, isLeaving, type MemberView } from '../view/view.ts';

/** What is done about Pods that are there. */
export function reconcilePods(view: ClusterView): readonly Action[] {
  return view.members.flatMap((member) => inChain(member.name, reconcilePod(view, member)));
}

function lostLabels(wanted: ObjectMeta, seen: ObjectMeta): StringMap {
  const lost = Object.entries(wanted.labels ?? {}).filter(
    ([key, value]) => seen.labels?.[key] !== value,
  );
  return Object.fromEntries(lost);
}

/** Members about which something is written in this round. */
export interface Written {
  /** What is known of them: those that have not booted are first started in the next. */
  readonly recorded: ReadonlySet<string>;
  /** Where they stand: all that is decided about them waits for the next. */
  readonly moved: ReadonlySet<string>;
}

/**
 * What is missing is made, after all that was decided: the API server may refuse it, for as long as
 * a quota is used up.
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
 * One that ends at once, again and again, is left as it is for longer each time: it shows what it
 * suffers from.
 */
function recreateEndedPod(view: ClusterView, member: MemberView, pod: Pod): readonly Action[] {
  const version =
    heldImage(view, member) === undefined ? view.podVersion : podVersion(pod.metadata);
  const last = podOutcome(view.observed.outcomes, version, member.name);
  if (last !== undefined && dueAtMs(last) > view.nowMs) return [];
  const isSure = fallbackContext(view) !== undefined;
  const verdict = isSure ? undefined : evaluateDryRun(view, pod);
  if (verdict?.kind === 'unknown') return [checkPod(view, member)];
  if (verdict?.kind === 'refused') return [];
  return [deletePod(pod, `it ended (${pod.status?.phase}) and will be recreated`)];
}

export function isAwake(view: ClusterView, { phase }: MemberView): boolean {
  return phase !== 'Dormant' && !isHibernating(view);
}

/**
 * A member runs from the time it is in the list until it is out of it. Without a list: if it was in
 * it when last seen, and not known to be out. A member that is to leave runs too, as long as its
 * vote is counted.
 */
export function shallRun(view: ClusterView, member: MemberView): boolean {
  if (member.isVolumeLost || isFenced(view, member)) return false;
  if (isFirst(view, member)) return !isLeaving(member);
  if (view.list !== undefined) return member.listed !== undefined;
  const { status, spec } = member.object;
  if (status?.removed === true) return false;
  return status?.memberID !== undefined || spec.adopted === true;
}

/**
 * All voters hibernate: whoever else there was (a learner that could not be removed in time) has
 * nobody to talk to.
 */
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
    // Without a member list, the volume of a seed that is gone would pass for one with data.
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
  const built = buildPod(fallback ?? view.context, {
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
  if (restoring !== pod || member.claim === undefined) return restoring;
  if (member.isBooted) {
    const tag = view.cluster.metadata.annotations?.[ANNOTATION_SWAP_BACK];
    return tag === undefined ? pod : withSwapBack(pod, tag);
  }
  // Other volumes have no record of their owner, and may hold the member's own data.
  const isChecked = member.claim.metadata.annotations?.[ANNOTATION_EXPECT_EMPTY] !== undefined;
  return isChecked ? withVolumeCheck(pod) : pod;
}

/** Its Pod was refused since spec changed: a dry run tells whether the former one is needed. */
function isWorthChecking(view: ClusterView, { name, pod }: MemberView): boolean {
  const refusal = podOutcome(view.observed.outcomes, view.podVersion, name)?.refusal;
  if (refusal?.isFinal !== true || evaluateDryRun(view, pod).kind !== 'unknown') return false;
  return formerContext(view) !== undefined;
}

/**
 * A write that fails when what was seen of the member is old. Without it, an operator whose cache
 * has not heard yet that a member has booted could start it as one that has not, open to joining,
 * or to a new cluster, on a blank volume.
 */
function fence(view: ClusterView, member: MemberView): Action {
  const event = normal('PhaseChanged', `${member.name} is about to be started`);
  return { ...changePhase(view, member, { phase: member.phase }, event), isFence: true };
}

/**
 * Only for a member that never had one: a volume made for a member that has booted would be an
 * empty one.
 */
function createClaim(view: ClusterView, member: MemberView): readonly Action[] {
  if (member.isBooted || member.phase === 'Voter') return [];
  const built = buildClaim(view.context, member.name);
  // A restore makes a check of its own.
  const isRestored = isFirst(view, member) && sourceOf(view) !== undefined;
  const isChecked = !isRestored && canCheckVolume(heldImage(view, member) ?? view.wantedImage);
  // Before the bootstrap the settings may be corrected: bootstrap.ts compares.
  const annotations = {
    ...built.metadata.annotations,
    [ANNOTATION_APPLIED_HASH]: fingerprint(built.spec),
    ...(isChecked && { [ANNOTATION_EXPECT_EMPTY]: 'true' }),
  };
  const claim = { ...built, metadata: { ...built.metadata, annotations } };
  const event = normal('VolumeCreated', `created the volume ${claim.metadata.name}`);
  const refusal = warning('VolumeNotCreated', `${claim.metadata.name} was not created`);
  return [{ kind: 'createClaim', claim, event, refusal }];
}

/** What initial-cluster.ts explains. Undefined while a joining member's list cannot be told. */
function initialClusterOf(view: ClusterView, member: MemberView): StringMap | undefined {
  if (member.isBooted) return sealedCluster(member.place);
  if (isFirst(view, member)) return seedCluster(member.place);
  if (member.listed?.isLearner === true && view.list !== undefined) {
    return joiningCluster(member.place, view.list);
  }
  // A voter that was never seen to boot: promoted by somebody else, or its record was lost. It
  // starts if it has data.
  return member.listed === undefined ? undefined : sealedCluster(member.place);
}

/** Undefined when it cannot be told now; a label is left as it is then. */
function roleOf(view: ClusterView, { listed, isForeign }: MemberView): MemberRole | undefined {
  if (isForeign) return 'none';
  if (view.list === undefined || view.clusterId === undefined) return undefined;
  if (listed === undefined) return 'none';
  return listed.isLearner ? 'learner' : 'voter';
}

function updatePod(view: ClusterView, member: MemberView, pod: Pod): readonly Action[] {
  const role = roleOf(view, member);
  const wanted = initialClusterOf(view, member) ?? {};
  const annotations = pod.metadata.annotations ?? {};
  const changed = [ANNOTATION_INITIAL_CLUSTER, ANNOTATION_INITIAL_CLUSTER_STATE].some(
    (key) => wanted[key] !== undefined && wanted[key] !== annotations[key],
  );
  const newRole = role !== undefined && role !== pod.metadata.labels?.[LABEL_ROLE];
  // Services select by some of these. What the specification adds is part of what rolls Pods.
  const marks = {
    ...clusterLabels(view.context.name, 'member'),
    [LABEL_MEMBER]: member.name,
    [LABEL_CLUSTER_UID]: view.context.uid,
  };
  const lost = lostLabels({ name: member.name, labels: marks }, pod.metadata);
  const isMarked = Object.keys(lost).length === 0;
  if (!changed && !newRole && isMarked) return [];
  const told = [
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
        `${member.name}: ${told.filter((text) => text !== '').join(', ')}`,
      ),
    },
  ];
}

/** `level` is `normal` where the user has asked for it. */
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
