// Bootstraps a cluster: starts one seed member once as a new cluster, and records the cluster ID.
// Until then no Pod is labelled a voter, so no client can have written anything, and a seed that
// loses its volume, or is deleted, can be thrown away and recreated.
import { fingerprint } from '../../api/hash.ts';
import { ANNOTATION_APPLIED_HASH, LABEL_RELEASED, RELEASED_FOR_RESTORE } from '../../api/labels.ts';
import { claimName, memberName } from '../../api/names.ts';
import { parseQuantity } from '../../api/quantity.ts';
import { normal, warning } from '../../model/action.ts';
import { buildMember } from '../../specs/member.ts';
import { buildClaim } from '../../specs/pvc.ts';
import { awaitBackup, awaitRestored, noteRestored } from '../backups/restore.ts';
import { membersOfClaims } from '../objects/adopt.ts';
import { awaitCertificates } from '../tls/certificates.ts';
import { awaitLogin, awaitRoot } from '../users/auth.ts';
import { removeFormerUsers, startsFromEarlierData } from '../users/former-users.ts';
import { originsOf } from '../view/identity.ts';
import { hasUsedVolume, withSymptom } from '../view/pod-problems.ts';
import { changePhase, type Step } from '../view/step.ts';
import { type ClusterView, isLeaving, type MemberView } from '../view/view.ts';
import { adoptSecrets, adoptVolumes, awaitAdopted, dropKeptSecrets } from './kept-volumes.ts';
import { asksData } from './running-schemes.ts';

export function bootstrapCluster(view: ClusterView): Step | undefined {
  if (view.clusterId !== undefined) return undefined;
  return (
    // A cluster with an ID adopts nothing, and a majority of the volumes may serve already.
    adoptVolumes(view) ??
    latchClusterId(view) ??
    awaitSecrets(view) ??
    awaitBackup(view) ??
    createSeed(view) ??
    dropLostSeed(view) ??
    reportUsedVolume(view) ??
    awaitLogin(view) ??
    awaitRestored(view) ??
    awaitAdopted(view) ??
    waitForSeed(view)
  );
}

/** A backup tool may have restored the cluster's Secrets without their owner, and no volume. */
function awaitSecrets(view: ClusterView): Step | undefined {
  if (dropKeptSecrets(view).length > 0)
    return {
      actions: [],
      reason: 'Creating',
      message: 'deleting the Secrets of an earlier cluster',
    };
  const step = awaitCertificates(view) ?? awaitRoot(view);
  const all = [...view.observed.secrets.values(), ...view.observed.logins.values()];
  const hasOrphans = all.some((seen) => seen.kind === 'present' && seen.isOrphan === true);
  return step?.reason === 'NameTaken' && hasOrphans
    ? { ...step, actions: adoptSecrets(view) }
    : step;
}

function latchClusterId(view: ClusterView): Step | undefined {
  const { list = [], listClusterId } = view;
  if (listClusterId === undefined || list.length === 0) return undefined;
  // Wait until the member is recorded as booted, so that it never starts a new cluster again, even
  // if the cluster's status is lost.
  if (!view.members.some((member) => member.listed !== undefined && member.isBooted))
    return undefined;
  // Unknown members in the list mean that a different cluster responded. Adopted data may rightly
  // have some, which Degraded then reports.
  if (view.unknownMembers.length > 0 && originsOf(view.observed).size === 0) return undefined;
  const unready = awaitRestored(view) ?? removeFormerUsers(view);
  if (unready !== undefined) return unready;
  const isUnasked = asksData(view.cluster) && view.observed.auth?.kind !== 'known';
  if (isUnasked && startsFromEarlierData(view.observed))
    return { actions: [], reason: 'Creating', message: 'asking whether the data has users' };
  const { actions, latches } = noteRestored(view);
  return {
    actions,
    reason: 'Creating',
    message: `the cluster ID is ${listClusterId}`,
    latches: { ...latches, clusterID: listClusterId },
  };
}

function createSeed(view: ClusterView): Step | undefined {
  const { members, context, spec, cluster } = view;
  if (members.length > 0) return undefined;
  if (spec.replicas === 0) {
    return { actions: [], reason: 'Converged', message: 'spec.replicas is 0', isMoving: false };
  }
  // If the cluster has volumes but no ID, its status was lost. adopt.ts recreates the EtcdMembers
  // from the volumes or the member list.
  if (membersOfClaims(view).length > 0 || view.list !== undefined) {
    return { actions: [], reason: 'Creating', message: 'discovering existing members' };
  }
  const name = seedName(view, cluster.status?.seedsLost ?? 0);
  const member = buildMember(context, name, { seed: true });
  const event = normal('MemberCreated', `${name} is the first member`);
  return {
    actions: [{ kind: 'createMember', member, event }],
    reason: 'Creating',
    message: `creating the first member, ${name}`,
  };
}

/** The count of lost seeds may have missed a write, so a name with a kept volume is skipped. */
function seedName(view: ClusterView, seedsLost: number): string {
  const { context, observed } = view;
  const name = memberName(context.name, `${context.uid}/seed/${seedsLost}`);
  const claim = observed.claims.find(({ metadata }) => metadata.name === claimName(name));
  const released = claim?.metadata.labels?.[LABEL_RELEASED];
  // A restore in place has filled and verified its volume under this name.
  const isKept = released !== undefined && released !== RELEASED_FOR_RESTORE;
  return isKept ? seedName(view, seedsLost + 1) : name;
}

function dropLostSeed(view: ClusterView): Step | undefined {
  const lost = view.members.find(
    (member) =>
      member.object.spec.seed &&
      member.object.status?.removed !== true &&
      (member.isVolumeLost || isAbandoned(member) || hasOldStorage(view, member)),
  );
  if (lost === undefined) return undefined;
  const isCorrected = !lost.isVolumeLost && !isAbandoned(lost);
  const why = isCorrected
    ? 'is replaced for the corrected storage settings'
    : lost.isVolumeLost
      ? 'lost its volume'
      : 'was deleted';
  const event = warning('PhaseChanged', `${lost.name} ${why} during bootstrap`);
  // Keep a volume that may hold data: its member may have booted unobserved.
  const isBlank = lost.isVolumeLost || (isCorrected && lost.claim?.status?.phase !== 'Bound');
  const leaveReason = isBlank ? 'JoinFailed' : 'Removed';
  const change = { phase: 'Leaving', leaveReason, removed: true } as const;
  return {
    actions: [changePhase(view, lost, change, event)],
    reason: 'Creating',
    message: `starting over: ${lost.name} ${why}`,
    latches: { seedsLost: (view.cluster.status?.seedsLost ?? 0) + 1 },
  };
}

/**
 * True if the seed's EtcdMember was deleted before it booted. The seed is then dropped, and its Pod
 * is gone before another is created. A seed that has booted or appears in a member list is already
 * a cluster: its ID is latched, and it is treated like any other member.
 */
function isAbandoned(member: MemberView): boolean {
  return isLeaving(member) && !member.isBooted && member.listed === undefined;
}

function reportUsedVolume(view: ClusterView): Step | undefined {
  const seed = view.members.find((member) => hasUsedVolume(member) && !isLeaving(member));
  if (seed === undefined) return undefined;
  const message = `${withSymptom(view, seed)}; to claim another volume: kubectl delete etcdmember ${seed.name}`;
  return { actions: [], reason: 'VolumeNotEmpty', message, isMoving: false };
}

function waitForSeed(view: ClusterView): Step {
  const [seed] = view.members;
  const name = seed === undefined ? 'a member' : withSymptom(view, seed);
  return { actions: [], reason: 'Creating', message: `waiting for ${name}` };
}

/**
 * True if the volume was created from storage settings that have since changed. A bound volume that
 * only needs to be larger is expanded instead.
 */
function hasOldStorage(view: ClusterView, { claim, name, isBooted }: MemberView): boolean {
  const built = claim?.metadata.annotations?.[ANNOTATION_APPLIED_HASH];
  if (claim === undefined || built === undefined || isBooted) return false;
  const wanted = buildClaim(view.context, name).spec;
  if (built === fingerprint(wanted)) return false;
  const isSameClass =
    wanted.storageClassName === undefined ||
    wanted.storageClassName === claim.spec.storageClassName;
  const sizeOf = ({ resources }: typeof wanted): number =>
    parseQuantity(resources.requests.storage) ?? 0;
  const grows = claim.status?.phase === 'Bound' && sizeOf(wanted) >= sizeOf(claim.spec);
  return !(grows && isSameClass);
}
