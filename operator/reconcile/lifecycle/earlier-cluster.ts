// Handles Pods and EtcdMembers of an earlier cluster of the same name. Backup tools such as Velero
// restore objects without UID, status and owner, so the EtcdCluster looks new beside its own
// members. No cluster is bootstrapped while there are any:
//
//    without an owner, on the volumes of one cluster  -> adopted as they run; adopt.ts records them
//    anything else, before the cluster has started    -> nothing is touched, a condition says why
//    anything else, later                             -> reported; the Services do not select them

import type { EtcdMember } from '../../api/etcd-member.ts';
import type { PersistentVolumeClaim, Pod } from '../../api/kube-objects.ts';
import { clusterLabels, LABEL_CLUSTER, LABEL_CLUSTER_UID, LABEL_MEMBER } from '../../api/labels.ts';
import { claimName, headlessServiceName, memberOfClaim } from '../../api/names.ts';
import { type Action, inChain, normal } from '../../model/action.ts';
import type { Observed } from '../../model/observed.ts';
import { buildMember } from '../../specs/member.ts';
import { isOfCluster, isVouched } from '../view/identity.ts';
import { hasOwner, isStaying } from '../view/ownership.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';
import { adoptSecrets, adoptVolume, clusterOf, keptVolumes } from './kept-volumes.ts';

/** Velero puts the name of the restore on everything it creates. */
export const LABEL_RESTORE = 'velero.io/restore-name';
const TOKEN_FLAG = '--initial-cluster-token=';

interface Found {
  readonly pods: readonly Pod[];
  readonly members: readonly EtcdMember[];
}

/**
 * An EtcdMember without an owner belongs to this cluster only if its status matches, which means
 * that just the owner reference was removed. A restored EtcdMember has lost its status, and a
 * restored seed would start a new cluster.
 */
export function withoutRestoredMembers(observed: Observed): Observed {
  const { cluster, claims, members, strayMembers = [] } = observed;
  const isRestored = ({ metadata, status }: EtcdMember): boolean => {
    if (hasOwner(metadata)) return false;
    if (status === undefined || cluster.status?.clusterID === undefined) return true;
    const claim = claims.find((each) => each.metadata.name === claimName(metadata.name));
    if (claim === undefined || status.volumeUID === undefined) return false;
    const uid = claim.metadata.labels?.[LABEL_CLUSTER_UID] ?? cluster.metadata.uid;
    const isSame = claim.metadata.uid === status.volumeUID || isVouched(status, claim);
    return !isSame || uid !== cluster.metadata.uid;
  };
  if (!members.some(isRestored)) return observed;
  return {
    ...observed,
    members: members.filter((member) => !isRestored(member)),
    strayMembers: [...strayMembers, ...members.filter(isRestored)],
  };
}

/** A step that is taken alone, before anything else is written. */
export function settleEarlier(view: ClusterView): Step | undefined {
  const { strayPods: pods = [], strayMembers: members = [] } = view.observed;
  const found = { pods, members };
  if (hasStarted(view)) {
    return view.clusterId === undefined ? reportEarlier(view) : undefined;
  }
  const volumes = volumesOf(view, found);
  if (pods.length + members.length + volumes.length === 0) return recordPods(view);
  const obstacle = obstacleTo(view, found, volumes);
  return obstacle === undefined ? adopt(view, found, volumes) : stop(found, obstacle);
}

/** Runs last: a running cluster is repaired as usual, but is not Ready while another one exists. */
export function reportEarlier(view: ClusterView): Step | undefined {
  const { strayPods = [], strayMembers = [] } = view.observed;
  const isOther = (each: Pod | EtcdMember): boolean => isStaying(each) && !isKnown(view, each);
  const found = { pods: strayPods.filter(isOther), members: strayMembers.filter(isOther) };
  return found.pods.length + found.members.length === 0 ? undefined : stop(found, CHOOSE);
}

const CHOOSE =
  'this cluster was started without them, and its Services do not select them. Delete them; ' +
  'or, to keep their data instead, delete this EtcdCluster and create it again';

/** True if the cluster has its own history, which must not be mixed with another's. */
function hasStarted({ members, clusterId, list }: ClusterView): boolean {
  if (list !== undefined || members.some(({ object }) => object.spec.adopted !== true)) return true;
  return clusterId !== undefined && members.length > 0;
}

/** The kept volumes of the clusters that these objects, or this restored EtcdCluster, came from. */
function volumesOf(view: ClusterView, { pods, members }: Found): readonly PersistentVolumeClaim[] {
  const names = new Set([...pods, ...members].map(({ metadata }) => claimName(metadata.name)));
  const restore = view.cluster.metadata.labels?.[LABEL_RESTORE];
  const kept = keptVolumes(view.observed);
  const named = kept.filter(({ metadata }) => names.has(metadata.name));
  const restored = kept.filter(
    ({ metadata }) => restore !== undefined && metadata.labels?.[LABEL_RESTORE] === restore,
  );
  const isFirst = view.members.length === 0 && view.cluster.status?.restoring === undefined;
  const clusters = new Set((names.size === 0 && isFirst ? restored : named).map(clusterOf));
  const removed = members.filter(({ status }) => status?.removed === true);
  return kept.filter(
    (claim) =>
      clusters.has(clusterOf(claim)) &&
      !removed.some(({ metadata }) => claimName(metadata.name) === claim.metadata.name),
  );
}

/** Why they cannot be adopted, and what to do; undefined when they can. */
function obstacleTo(
  view: ClusterView,
  { pods, members }: Found,
  volumes: readonly PersistentVolumeClaim[],
): string | undefined {
  const { context, observed, spec } = view;
  if (!pods.every((pod) => isMemberPod(view, pod))) {
    return 'a Pod without the labels of a member uses a volume of that cluster. Delete the Pod';
  }
  if (![...pods, ...members].every((each) => isStaying(each) && !hasOwner(each.metadata))) {
    return 'waiting until they are gone. Delete those that stay, and the Node of a Pod whose node is lost';
  }
  const domain = `.${headlessServiceName(context.name)}.${context.namespace}.svc`;
  if (!pods.every((pod) => pod.spec.containers[0].args.some((arg) => arg.includes(domain)))) {
    return 'they come from another namespace, and would call the members there. Delete them, and restore an EtcdBackup';
  }
  if (new Set(volumes.map(clusterOf)).size > 1 || new Set(pods.map(tokenOf)).size > 1) {
    return 'they belong to several clusters. Delete the Pods, EtcdMembers and volumes of all but one';
  }
  if (spec.storage.medium !== 'Disk') {
    const isServing = observed.pods.length > 0 || pods.some(({ status }) => status?.ready);
    return isServing ? undefined : 'without volumes they have no data. Delete them to start empty';
  }
  const hasVolumes = volumes.length > 0 || observed.claims.some((it) => isOfCluster(it, context));
  return hasVolumes
    ? undefined
    : 'their volumes are missing. Restore the PersistentVolumeClaims, or delete them to start empty';
}

/**
 * Every action is idempotent and the EtcdMembers are deleted last, so that a restarted operator can
 * finish the adoption.
 */
function adopt(view: ClusterView, found: Found, volumes: readonly PersistentVolumeClaim[]): Step {
  const [token] = found.pods.map(tokenOf);
  // Stored first: with another token the Pods would count as outdated and be replaced, perhaps
  // while an init container still restores their data.
  if (token !== undefined && token !== view.cluster.status?.clusterToken) {
    return { ...adopting([]), latches: { clusterToken: token } };
  }
  return adopting([
    ...adoptSecrets(view),
    ...volumes.map((claim) => adoptVolume(view, claim)),
    ...found.pods.map(adoptPod),
    ...found.members.map(dropRecord),
  ]);
}

/** Adopts objects of known members that the backup tool restored later than the others. */
export function adoptLate(view: ClusterView): readonly Action[] {
  const { strayPods = [], strayMembers = [] } = view.observed;
  const pods = strayPods.filter((pod) => isStaying(pod) && isMemberPod(view, pod));
  const volumes = keptVolumes(view.observed).filter(({ metadata }) =>
    view.members.some(
      ({ name, object: { spec, status } }) =>
        name === memberOfClaim(metadata) && spec.adopted && status?.volumeUID === undefined,
    ),
  );
  return inChain('adoption', [
    ...volumes.map((claim) => adoptVolume(view, claim)),
    ...pods.filter((pod) => isKnown(view, pod)).map(adoptPod),
    ...strayMembers.filter((member) => isKnown(view, member)).map(dropRecord),
  ]);
}

function isKnown({ listedNames, members }: ClusterView, { metadata }: Pod | EtcdMember): boolean {
  const isMember =
    listedNames.has(metadata.name) || members.some((it) => it.name === metadata.name);
  return isMember && !hasOwner(metadata);
}

/** Creates EtcdMembers for adopted Pods without volumes, which adopt.ts cannot find. */
function recordPods({ members, observed, context, spec }: ClusterView): Step | undefined {
  const isAdopted = observed.cluster.status?.clusterToken !== undefined;
  if (!isAdopted || spec.storage.medium === 'Disk' || members.length > 0) return undefined;
  const actions = observed.pods.filter(isStaying).map(({ metadata: { name } }): Action => {
    const member = buildMember(context, name, { seed: false, adopted: true });
    return { kind: 'createMember', member, event: normal('MemberAdopted', `recorded ${name}`) };
  });
  return actions.length === 0 ? undefined : adopting(actions);
}

function adoptPod({ metadata: { name } }: Pod): Action {
  const event = normal('ObjectAdopted', `took over Pod ${name}, which had no owner`);
  return { kind: 'adoptObject', objectKind: 'Pod', name, event };
}

/** Its spec is immutable and may say "seed", so it is created again, as adopted. */
function dropRecord({ metadata: { name, uid = '' } }: EtcdMember): Action {
  const event = normal(
    'MemberDeleted',
    `deleted the restored EtcdMember ${name}, to record it anew`,
  );
  return { kind: 'releaseMember', name, uid, event };
}

function adopting(actions: readonly Action[]): Step {
  return { actions, reason: 'Adopting', message: 'taking over the members of an earlier cluster' };
}

function stop({ pods, members }: Found, advice: string): Step {
  const names = [...pods, ...members].map(({ kind, metadata }) => `${kind} ${metadata.name}`);
  const what = names.length === 0 ? 'volumes' : names.join(', ');
  const message = `found ${what} of an earlier cluster of this name: ${advice}`;
  return { actions: [], reason: 'EarlierClusterFound', message, isMoving: false };
}

function isMemberPod({ context }: ClusterView, { metadata: { name, labels } }: Pod): boolean {
  const marks = { ...clusterLabels(context.name, 'member'), [LABEL_MEMBER]: name };
  const keys = [LABEL_CLUSTER, LABEL_MEMBER, 'app.kubernetes.io/managed-by'] as const;
  return keys.every((key) => labels?.[key] === Reflect.get(marks, key));
}

function tokenOf({ spec }: Pod): string | undefined {
  return spec.containers[0].args
    .find((arg) => arg.startsWith(TOKEN_FLAG))
    ?.slice(TOKEN_FLAG.length);
}
