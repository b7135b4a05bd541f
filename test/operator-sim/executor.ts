// The carrying out of plans on the model, as the controller would: in order, a chain ended by
// its first failure, all ended by the operator's death. The rules that concern one act are checked
// here, before it, against the true state of the world.
import type { EtcdCluster } from '../../operator/api/etcd-cluster.ts';
import type { EtcdMember } from '../../operator/api/etcd-member.ts';
import type { Pod } from '../../operator/api/kube-objects.ts';
import { ANNOTATION_INITIAL_CLUSTER_STATE, LABEL_MEMBER } from '../../operator/api/labels.ts';
import type { StringMap } from '../../operator/api/meta.ts';
import { CLUSTER_FINALIZER } from '../../operator/api/names.ts';
import { checkSchema } from '../../operator/api/schema.ts';
import { STATUS_SCHEMA } from '../../operator/api/status-schema.ts';
import { changeUsernames } from '../../operator/api/usernames.ts';
import { problemsText } from '../../operator/api/validation.ts';
import type { Action } from '../../operator/model/action.ts';
import type { MaintenanceWork } from '../../operator/model/maintenance.ts';
import type { Alarm } from '../../operator/model/observed.ts';
import type { Refusal } from '../../operator/model/outcome.ts';
import type { Plan } from '../../operator/reconcile/plan.ts';
import { withAttempt } from '../../operator/reconcile/view/failures.ts';
import { withOutcome } from '../../operator/reconcile/view/outcomes.ts';
import { applied } from '../support/managed-fields.ts';
import { memberOf, type Process, Violation } from './etcd-model.ts';
import { isForeign } from './meddling.ts';
import { adoptObject } from './restored-objects.ts';
import { issue } from './secrets.ts';
import { changeAuth } from './users.ts';
import { BAD_TAG, type World } from './world.ts';

export interface Interference {
  /** Acts that are done before the operator dies; all, when undefined. */
  readonly diesAfter?: number;
  /** Chance that an act fails. */
  readonly failureChance: number;
}

export interface Execution {
  /** What was done, in one line for each act. */
  readonly trace: readonly string[];
  /** All acts were done, and the operator lived. */
  readonly isWhole: boolean;
}

export function execute(
  world: World,
  { plan, seen }: { readonly plan: Plan; readonly seen: EtcdCluster },
  interference: Interference,
): Execution {
  const trace: string[] = [];
  let isWhole = true;
  const ended = new Set<string>();
  for (const [index, action] of plan.actions.entries()) {
    if (index === interference.diesAfter) return died(world, trace);
    const { chain, kind, event } = action;
    if (chain !== undefined && ended.has(chain)) continue;
    // As in controller/execution.ts.
    const isOutdated =
      action.change?.call === 'enable' &&
      world.api.cluster?.metadata.resourceVersion !== seen.metadata.resourceVersion;
    const problem = isOutdated ? 'conflict' : attempt(world, action, interference.failureChance);
    trace.push(`${kind}: ${event.message}${problem === undefined ? '' : ` (${problem})`}`);
    const refusal = problem === undefined ? undefined : refusalOf(problem);
    world.outcomes = withAttempt(world.outcomes, action, {
      nowMs: world.operatorMs,
      error: problem,
    });
    if (problem === undefined) world.events.push({ ...event, atMs: world.nowMs });
    if (problem === undefined || refusal !== undefined) {
      world.outcomes = withOutcome(world.outcomes, action, { nowMs: world.operatorMs, refusal });
    }
    if (problem === undefined) continue;
    isWhole = false;
    if (chain === undefined) break;
    ended.add(chain);
  }
  if (interference.diesAfter === plan.actions.length) return died(world, trace);
  writeStatus(world, plan, seen);
  return { trace, isWhole };
}

function attempt(world: World, action: Action, failureChance: number): string | undefined {
  if (world.prng.chance(failureChance)) return 'failed';
  checkAct(world, action);
  return world.refused.has(action.kind)
    ? 'forbidden'
    : (world.intercept(action) ?? perform(world, action));
}

/** As the edge to Kubernetes tells it: a conflict is none. */
function refusalOf(problem: string): Refusal | undefined {
  if (problem === 'conflict') return undefined;
  const isForeign = problem === 'foreign';
  return { message: problem, isForeign, isFinal: problem !== 'failed' };
}

/** What it knew of its writes goes with it. */
function died(world: World, trace: readonly string[]): Execution {
  world.outcomes = new Map();
  return { trace: [...trace, 'operator died'], isWhole: false };
}

/** A status is written only over the object it was made from: a stale one must not undo a latch. */
function writeStatus({ api }: World, plan: Plan, seen: EtcdCluster): void {
  if (!plan.isStatusChanged || api.cluster === undefined) return;
  const current = api.cluster.metadata.resourceVersion;
  if (current !== seen.metadata.resourceVersion) return;
  const latched = api.cluster.status?.clusterID;
  // Of a cluster that starts again from a backup, when nothing of the old one is left.
  const isGivenUp =
    api.cluster.status?.restoring !== undefined && api.members.size === 0 && api.pods.size === 0;
  if (latched !== undefined && plan.status.clusterID !== latched && !isGivenUp) {
    throw new Violation(`the cluster ID goes from ${latched} to ${plan.status.clusterID}`);
  }
  // The API server refuses a status that its schema does not allow, and all progress ends with it.
  const problems = checkSchema(STATUS_SCHEMA, plan.status, 'status');
  if (problems.length > 0) throw new Violation(problemsText(problems));
  api.cluster = api.touch({ ...api.cluster, status: plan.status });
}

export function perform(world: World, action: Action): string | undefined {
  const { api, etcd, nowMs } = world;
  switch (action.kind) {
    case 'recordUsernames': {
      const secret = api.secrets.get(action.name);
      const usernames = changeUsernames(secret?.usernames ?? [], action);
      if (secret !== undefined) api.secrets.set(action.name, { ...secret, usernames });
      return undefined;
    }
    case 'addFinalizer':
      return setFinalizers(world, [CLUSTER_FINALIZER]);
    case 'removeFinalizer':
      return removeFinalizer(world, CLUSTER_FINALIZER);
    case 'createMember':
      return api.create(api.members, action.member, nowMs) ? undefined : 'conflict';
    case 'patchMember':
      return patchMember(world, action);
    case 'releaseMember':
      return withUid(api.members, action, (member) => {
        const metadata = { ...member.metadata, finalizers: [] };
        if (action.isKept && !metadata.deletionTimestamp)
          api.update(api.members, { ...member, metadata });
        else api.members.delete(action.name);
      });
    case 'createClaim':
      return api.create(api.claims, action.claim, nowMs) ? undefined : 'conflict';
    case 'growClaim':
      return withUid(api.claims, action, (claim) => {
        if (claim.status?.phase !== 'Bound') return 'only bound claims grow';
        const resources = { requests: { storage: action.size } };
        api.update(api.claims, { ...claim, spec: { ...claim.spec, resources } });
        return undefined;
      });
    case 'labelClaim':
      return withUid(api.claims, action, (claim) => {
        const labels = patched(claim.metadata.labels, action.labels);
        const annotations = { ...claim.metadata.annotations, ...action.annotations };
        const metadata = { ...claim.metadata, labels, annotations };
        api.update(api.claims, { ...claim, metadata });
      });
    case 'deleteClaim':
      return withUid(api.claims, action, (claim) => {
        api.claims.delete(action.name);
        etcd.volumes.delete(claim.metadata.uid ?? '');
      });
    case 'createPod': {
      if (isRefusedPod(action.pod)) return 'forbidden';
      const pod = world.admit(action.pod, false);
      if (typeof pod === 'string') return pod;
      const status = { phase: 'Pending', ready: false } as const;
      if (!api.create(api.pods, { ...pod, status }, nowMs)) return markAgain(world, action.pod);
      world.versionsAtCreation.set(pod.metadata.name, world.answeredVersion);
      return undefined;
    }
    case 'patchPod':
      return withUid(api.pods, action, (pod) => {
        const labels = { ...pod.metadata.labels, ...action.labels };
        const annotations = { ...pod.metadata.annotations, ...action.annotations };
        api.update(api.pods, { ...pod, metadata: { ...pod.metadata, labels, annotations } });
      });
    case 'deletePod':
      return withUid(api.pods, action, (pod) => {
        world.deletePod(pod);
        if (world.isNodeAlive(pod)) world.stopProcess(action.name);
      });
    default:
      return performOther(world, action);
  }
}

/** As a merge patch: null removes. */
export function patched(
  labels: StringMap | undefined,
  change: Readonly<Record<string, string | null>>,
): StringMap {
  const entries = Object.entries({ ...labels, ...change });
  return Object.fromEntries(
    entries.flatMap(([key, value]) => (value === null ? [] : [[key, value]])),
  );
}

/** As operator/kube does with a Pod that it did not see for want of a label. */
function markAgain({ api }: World, { metadata }: Pod): string | undefined {
  const pod = api.pods.get(metadata.name);
  if (pod === undefined || pod.metadata.labels?.[LABEL_MEMBER] !== undefined) return 'conflict';
  const labels = { ...pod.metadata.labels, ...metadata.labels };
  api.update(api.pods, { ...pod, metadata: { ...pod.metadata, labels } });
  return undefined;
}

function performOther(world: World, action: Action): string | undefined {
  const { api, etcd } = world;
  switch (action.kind) {
    case 'checkPod':
      return world.refused.has('createPod') || isRefusedPod(action.pod)
        ? 'forbidden'
        : dryRun(world, action.pod);
    case 'applyService': {
      const seen = api.services.get(action.service.metadata.name);
      if (seen !== undefined && isForeign(seen)) return 'foreign';
      api.update(api.services, applied(action.service, seen));
      return undefined;
    }
    case 'adoptObject':
      return adoptObject(world, action);
    case 'deleteSecret':
      api.secrets.delete(action.name);
      world.users.secrets.delete(action.name);
      return undefined;
    case 'deleteService':
      // Services have no UID in this model.
      api.services.delete(action.name);
      return undefined;
    case 'applyBudget':
      api.budget = api.touch(applied(action.budget, api.budget));
      return undefined;
    case 'issueCertificate':
      return issue(world, action);
    case 'deleteBudget':
      api.budget = undefined;
      return undefined;
    case 'createAgent':
      return api.create(api.agents, action.pod, world.nowMs) ? undefined : 'conflict';
    case 'deleteAgent':
      return withUid(api.agents, action, () => api.agents.delete(action.name));
    case 'createBackup':
      world.backups.set(action.backup.metadata.name, action.backup);
      return undefined;
    case 'createLogin':
      world.users.secrets.set(action.metadata.name, `made-${api.writes}`);
      world.users.owners = { owner: api.cluster?.metadata.uid };
      return undefined;
    case 'changeAuth':
      return etcd.hasQuorum() ? changeAuth(world, action.change) : 'no leader';
    case 'answerRequest':
      return answerRequest(world, action.annotation);
    case 'memberAdd':
      return etcd.memberAdd(action.peerUrl);
    case 'memberPromote':
      return isLeaderNeeded(world) ? 'not leader' : etcd.memberPromote(action.memberId);
    case 'memberRemove':
      return etcd.memberRemove(action.memberId);
    case 'memberUpdate':
      return etcd.memberUpdate(action.memberId, action.peerUrl);
    case 'moveLeader':
      // Asked of the leader alone.
      return etcd.connected().some(isLeader(world, action.leaderId))
        ? etcd.moveLeader(action.leaderId, action.targetId)
        : 'no contact';
    case 'disarmAlarm':
      return disarm(world, action.alarm);
    case 'maintain':
      return maintain(world, action.work);
    default:
      return undefined;
  }
}

/** Only a follower answers, and it cannot forward the call. */
function isLeaderNeeded(world: World): boolean {
  const { etcd, doFollowersRefuse } = world;
  return doFollowersRefuse && !etcd.connected().some(isLeader(world, etcd.leaderId ?? ''));
}

function dryRun(world: World, pod: Pod): string | undefined {
  const admitted = world.admit(pod, true);
  return typeof admitted === 'string' ? admitted : undefined;
}

/** No such PriorityClass. */
function isRefusedPod({ spec }: Pod): boolean {
  return spec.priorityClassName === BAD_TAG;
}

function isLeader(world: World, leaderId: string): (process: Process) => boolean {
  return ({ name, data }) => data.memberId === leaderId && world.isReached(name);
}

/** IDs of the members that the operator can talk to. */
function reachedIds(world: World): readonly string[] {
  const reached = world.etcd.connected().filter(({ name }) => world.isCalled(name));
  return reached.map(({ data }) => data.memberId);
}

function disarm(world: World, { memberId, type }: Alarm): string | undefined {
  if (type === 'CORRUPT') world.etcd.alarms.delete(memberId);
  else world.space.disarm(memberId, reachedIds(world).includes(memberId));
  return undefined;
}

function maintain(world: World, work: MaintenanceWork): string | undefined {
  const { etcd, space } = world;
  if (!etcd.hasQuorum()) return 'no leader';
  if (work.kind === 'downgrade') etcd.downgradeTarget = work.version;
  if (work.kind === 'compact') space.compact(etcd);
  if (work.kind === 'defragment') {
    const ids = reachedIds(world);
    if (!ids.includes(work.memberId)) return 'no contact';
    space.defragment(work.memberId, etcd.leaderId, ids);
  }
  return undefined;
}

function answerRequest({ api }: World, annotation: string): undefined {
  if (api.cluster === undefined) return;
  const { metadata } = api.cluster;
  const { [annotation]: _, ...annotations } = metadata.annotations ?? {};
  api.cluster = api.touch({ ...api.cluster, metadata: { ...metadata, annotations } });
}

export function removeFinalizer(world: World, name: string): undefined {
  const { finalizers = [] } = world.api.cluster?.metadata ?? {};
  return setFinalizers(
    world,
    finalizers.filter((each) => each !== name),
  );
}

function setFinalizers({ api }: World, finalizers: readonly string[]): undefined {
  if (api.cluster === undefined) return;
  const { metadata } = api.cluster;
  const isGone = metadata.deletionTimestamp !== undefined && finalizers.length === 0;
  api.cluster = isGone
    ? undefined
    : api.touch({ ...api.cluster, metadata: { ...metadata, finalizers } });
}

function patchMember(
  { api }: World,
  action: Action & { readonly kind: 'patchMember' },
): string | undefined {
  // As in operator/kube: the status of an object that is gone cannot be written.
  if (api.members.get(action.name)?.metadata.uid !== action.uid) return 'conflict';
  return withUid(api.members, action, (member: EtcdMember) => {
    if (member.metadata.resourceVersion !== action.resourceVersion) return 'conflict';
    api.update(api.members, { ...member, status: action.status });
    return undefined;
  });
}

/**
 * Acts on the object with this UID; one that is gone is no failure, one with another UID is left
 * alone.
 */
function withUid<T extends { readonly metadata: { readonly uid?: string } }>(
  map: ReadonlyMap<string, T>,
  { name, uid }: { readonly name: string; readonly uid: string },
  act: (object: T) => unknown,
): string | undefined {
  const object = map.get(name);
  if (object === undefined) return undefined;
  if (object.metadata.uid !== uid) return 'conflict';
  const problem = act(object);
  return typeof problem === 'string' ? problem : undefined;
}

function checkAct(world: World, action: Action): void {
  const { api, etcd } = world;
  const listedNames = new Set(etcd.list.map(memberOf));
  const isDeleting = api.cluster?.metadata.deletionTimestamp !== undefined;
  if (action.event.message === '') throw new Violation(`${action.kind} without an event`);
  if (action.kind === 'deleteClaim' && !isDeleting) {
    const member = api.claims.get(action.name)?.metadata.labels?.[LABEL_MEMBER] ?? '';
    const isSame = api.claims.get(action.name)?.metadata.uid === action.uid;
    if (isSame && listedNames.has(member))
      throw new Violation(`volume of ${member}, a live member`);
    if (isSame && api.pods.has(member)) throw new Violation(`volume of ${member} before its Pod`);
  }
  if (action.kind === 'createPod') checkCreate(world, action);
  if (action.kind === 'createClaim' && action.claim.metadata.ownerReferences !== undefined) {
    throw new Violation('a claim has an owner');
  }
  if (action.kind === 'memberRemove' && action.memberId === etcd.leaderId) {
    throw new Violation('the leader is removed while it leads');
  }
  if (action.kind === 'deletePod' && !isDeleting) checkStop(world, action);
  if (action.kind === 'memberRemove') {
    const entry = etcd.list.find(({ id }) => id === action.memberId);
    const staying = etcd.healthyVoters().filter(({ data }) => data.memberId !== action.memberId);
    const votersAfter = etcd.voters().length - (entry?.isLearner === false ? 1 : 0);
    if (entry !== undefined && staying.length < Math.floor(votersAfter / 2) + 1) {
      throw new Violation(`removing ${action.memberId} leaves ${staying.length} of ${votersAfter}`);
    }
  }
}

function checkCreate({ api }: World, action: Action & { readonly kind: 'createPod' }): void {
  const state = action.pod.metadata.annotations?.[ANNOTATION_INITIAL_CLUSTER_STATE];
  const isLatched = api.cluster?.status?.clusterID !== undefined;
  const isSeed = api.members.get(action.pod.metadata.name)?.spec.seed === true;
  if (state === 'new' && (!isSeed || isLatched)) {
    throw new Violation(`${action.pod.metadata.name} is started as a new cluster`);
  }
}

/**
 * Rule 2: never below the quorum by our hand. One or two voters cannot be rolled otherwise; sleep
 * is asked for.
 */
function checkStop({ api, etcd }: World, action: Action & { readonly kind: 'deletePod' }): void {
  const process = etcd.processes.get(action.name);
  if (process === undefined || api.pods.get(action.name)?.metadata.uid !== action.uid) return;
  if ([...api.members.values()].some(({ status }) => status?.phase === 'Dormant')) return;
  const healthy = etcd.healthyVoters();
  const isVoter = healthy.includes(process);
  const voters = etcd.voters().length;
  if (isVoter && etcd.hasQuorum() && voters > 2 && healthy.length - 1 < etcd.quorum()) {
    throw new Violation(`stopping ${action.name} leaves ${healthy.length - 1} of ${voters}`);
  }
}
