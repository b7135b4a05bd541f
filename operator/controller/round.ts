// Runs one round for one cluster: observe, plan, execute, write the status. It makes no decisions.
// The status is written even if an action failed.

import { messageOf } from '../../lib/base/message-of.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { type EtcdMember, isLeavingPhase } from '../api/etcd-member.ts';
import { clientUrl } from '../api/names.ts';
import { callerSecretOf, encryptionOf, isChangingEncryption } from '../api/tls.ts';
import { warning } from '../model/action.ts';
import type { LoadedCertificates } from '../model/loaded.ts';
import type {
  Alarm,
  ClusterKey,
  MemberEndpoint,
  Observed,
  ObservedObjects,
  StatusResult,
} from '../model/observed.ts';
import { withCompleteSpec } from '../reconcile/lifecycle/complete-spec.ts';
import type { Plan } from '../reconcile/plan.ts';
import { unobservedStatus } from '../reconcile/status/waits.ts';
import { startsFromEarlierData } from '../reconcile/users/former-users.ts';
import { type Within, withDeadlines } from './deadlines.ts';
import { execute, type RoundPorts, type RoundSignals } from './execution.ts';
import type { Journal } from './journal.ts';
import {
  KUBE_READ_DEADLINE_MS,
  MEMBER_LIST_DEADLINE_MS,
  STATUS_DEADLINE_MS,
  STATUS_WRITE_DEADLINE_MS,
} from './limits.ts';
import { observeArchive } from './observe-archive.ts';
import { loginOf, observeAuth } from './observe-auth.ts';
import { observeCompaction } from './observe-compaction.ts';
import { observeJoinObstacle } from './observe-joining.ts';
import { answeringSource, observeSource, sourceEndpoints } from './observe-source.ts';
import type { MemberPort } from './ports.ts';
import { observeRestored } from './restored.ts';
import type { RollSlots } from './roll-slots.ts';
import { seedIdOf } from './seed-id.ts';

export type RoundResult =
  | { readonly kind: 'gone' }
  /** Interrupted because the controller is stopping. The next operator continues. */
  | { readonly kind: 'stopped'; readonly acts: number }
  | { readonly kind: 'done'; readonly requeueAfterMs: number; readonly acts: number }
  | {
      readonly kind: 'failed';
      readonly acts: number;
      readonly action: string;
      readonly cause: unknown;
    };

/** The cluster of a round, and what the process remembers between rounds. */
interface Subject {
  readonly key: ClusterKey;
  readonly journal: Journal;
  readonly slots: RollSlots;
}

export async function runRound(
  ports: RoundPorts,
  { key, journal, slots }: Subject,
  signals: RoundSignals,
): Promise<RoundResult> {
  const cached = ports.kube.observe(key);
  if (cached === undefined) {
    journal.forget(key);
    slots.forget(key);
    ports.member.forget(key);
    return { kind: 'gone' };
  }
  const objects = await withDeadlines(ports.clock, signals.stopping, (within) =>
    ports.kube.complete(withCompleteSpec(cached), within(KUBE_READ_DEADLINE_MS)),
  ).catch(async (cause: unknown) => {
    if (!signals.stopping.aborted) await reportUnread(ports, cached.cluster, cause, signals.ending);
    throw cause;
  });
  if (signals.stopping.aborted) return { kind: 'stopped', acts: 0 };
  const { cluster } = objects;
  const { uid = '' } = cluster.metadata;
  const before = journal.read(key, uid);
  const own = endpointsOf(objects);
  const urls = [...own, ...sourceEndpoints(cluster)].map(({ url }) => url);
  ports.member.keepOnly(key, urls);
  const members = await signals.awaitMembers(
    withDeadlines(ports.clock, signals.stopping, (within) =>
      observeMembers(ports.member, objects, within),
    ),
  );
  const restored = await signals.awaitMembers(
    observeRestored(ports, objects, own[0], signals.stopping),
  );
  const observed = { ...members, ...restored, ...seedIdOf(objects), outcomes: before };
  // Requests canceled by the shutdown must not count as unresponsive members.
  if (signals.stopping.aborted) return { kind: 'stopped', acts: 0 };
  const result = slots.plan(key, observed, ports.clock.nowMs());
  const endpoints = [...own, ...answeringSource(observed)];
  const work = { cluster, endpoints, actions: result.actions, outcomes: before, signals };
  const { acts, outcomes, failure } = await execute(ports, work);
  journal.write(key, uid, outcomes);
  if (signals.stopping.aborted) return { kind: 'stopped', acts };
  try {
    await writeStatus(ports, cluster, result, signals.ending);
  } catch (cause) {
    // Use an event, since no condition can be written.
    const message = `the status was not written: ${messageOf(cause)}`;
    ports.kube.recordEvent(cluster, warning('WriteRefused', message));
    return { kind: 'failed', acts, action: 'writeStatus', cause: failure?.cause ?? cause };
  }
  if (failure !== undefined) return { kind: 'failed', acts, ...failure };
  return { kind: 'done', requeueAfterMs: result.requeueAfterMs, acts };
}

/** Reports that objects could not be read, so that the stale status does not look healthy. */
async function reportUnread(
  { kube, clock }: RoundPorts,
  cluster: EtcdCluster,
  cause: unknown,
  ending: AbortSignal,
): Promise<void> {
  const message = messageOf(cause);
  kube.recordEvent(cluster, warning('ReadFailed', message));
  const signal = AbortSignal.any([ending, clock.deadline(STATUS_WRITE_DEADLINE_MS)]);
  const status = unobservedStatus(cluster, message, clock.nowMs());
  // The round fails anyway, with the first error.
  await kube.writeStatus(cluster, status, signal).catch(() => undefined);
}

/** Queries all members concurrently, each with its own deadline. */
async function observeMembers(
  member: MemberPort,
  objects: ObservedObjects,
  within: Within,
): Promise<Omit<Observed, 'outcomes'>> {
  const endpoints = endpointsOf(objects);
  const clusterId = objects.cluster.status?.clusterID;
  const [source, loaded, memberList, ...answers] = await Promise.all([
    observeSource(member, { cluster: objects.cluster, own: endpoints }, within),
    observeLoaded(endpoints, objects, (endpoint) =>
      member.loaded(endpoint, within(STATUS_DEADLINE_MS)),
    ),
    endpoints.length > 0
      ? member.memberList(endpoints, clusterId, within(MEMBER_LIST_DEADLINE_MS)).catch(unknownList)
      : unknownList(new Error('no Pod to ask')),
    ...endpoints.map(async (endpoint) => {
      const status = await member
        .status(endpoint, within(STATUS_DEADLINE_MS))
        .catch((cause: unknown) => askFurther(member, { objects, endpoint, cause }, within));
      return [endpoint.name, status] as const;
    }),
  ]);
  const statuses = new Map(answers);
  const joined = { ...objects, ...(source && { source }) };
  const all = { clusterId, statuses: new Map([...statuses, ...(source?.statuses ?? [])]) };
  const alarms = await observeAlarms([...endpoints, ...answeringSource(joined)], all, (asked) =>
    member.alarms(asked, within(MEMBER_LIST_DEADLINE_MS)),
  );
  const archive = await observeArchive({ ...objects, statuses }, endpoints, (leader) =>
    member.archive(leader, within(STATUS_DEADLINE_MS)),
  );
  const compaction = await observeCompaction({ ...objects, statuses }, endpoints, (leader) =>
    member.isCompacted(leader, within(STATUS_DEADLINE_MS)),
  );
  const auth = await observeAuth({ ...objects, memberList, statuses }, (accounts) =>
    member.auth(endpoints, accounts, within(MEMBER_LIST_DEADLINE_MS)),
  );
  const markedUsers =
    memberList.kind === 'known' && startsFromEarlierData(objects)
      ? await member.markedUsers(endpoints, within(MEMBER_LIST_DEADLINE_MS))
      : undefined;
  const joinObstacle = await observeJoinObstacle(
    member,
    { ...objects, statuses, endpoints },
    within,
  );
  return {
    ...joined,
    ...(joinObstacle === undefined ? {} : { joinObstacle }),
    memberList,
    statuses,
    loaded,
    ...compaction,
    ...(alarms === undefined ? {} : { alarms }),
    ...(archive === undefined ? {} : { archive }),
    ...(auth === undefined ? {} : { auth }),
    ...(markedUsers === undefined ? {} : { markedUsers }),
  };
}

interface Silence {
  readonly objects: ObservedObjects;
  readonly endpoint: MemberEndpoint;
  readonly cause: unknown;
}

/** A member that runs but does not serve may be replaying its log, or have a bad disk. */
async function askFurther(
  member: MemberPort,
  { objects, endpoint, cause }: Silence,
  within: Within,
): Promise<StatusResult> {
  const failed = { kind: 'failed', message: messageOf(cause) } as const;
  const pod = objects.pods.find(({ metadata }) => metadata.name === endpoint.name);
  const { ready = false, phase, container } = pod?.status ?? {};
  if (ready || phase !== 'Running' || container?.waitingReason !== undefined) return failed;
  const asked = member.silentReport(endpoint, within(STATUS_DEADLINE_MS));
  return { ...failed, ...(await asked.catch(() => undefined)) };
}

/** Queried only during a CA rotation or a TLS switch. */
async function observeLoaded(
  endpoints: readonly MemberEndpoint[],
  { cluster }: ObservedObjects,
  ask: (endpoint: MemberEndpoint) => Promise<LoadedCertificates>,
): Promise<ReadonlyMap<string, LoadedCertificates>> {
  const isAsked = cluster.status?.caRotation !== undefined || isChangingEncryption(cluster);
  if (!isAsked) return new Map();
  const answers = await Promise.allSettled(
    endpoints.map(async (endpoint) => [endpoint.name, await ask(endpoint)] as const),
  );
  return new Map(answers.filter((each) => each.status === 'fulfilled').map(({ value }) => value));
}

/**
 * Listing alarms costs a log entry, like a write. A member's status shows for free whether there
 * are any, so they are listed only then.
 */
async function observeAlarms(
  endpoints: readonly MemberEndpoint[],
  seen: { readonly clusterId: string | undefined; readonly statuses: Observed['statuses'] },
  ask: (endpoints: readonly MemberEndpoint[]) => Promise<readonly Alarm[] | undefined>,
): Promise<readonly Alarm[] | undefined> {
  const { clusterId, statuses } = seen;
  const known = endpoints.flatMap((endpoint) => {
    const status = statuses.get(endpoint.name);
    if (status?.kind !== 'answered' || status.leaderId === undefined) return [];
    const isOurs = clusterId === undefined || status.clusterId === clusterId;
    return isOurs ? [{ endpoint, hasAlarms: status.hasAlarms }] : [];
  });
  if (known.length === 0) return undefined;
  if (!known.some(({ hasAlarms }) => hasAlarms)) return [];
  return await ask(known.map(({ endpoint }) => endpoint)).catch(() => undefined);
}

/**
 * The members that have a Pod. Excludes a leaving member whose Pod is terminating: on a dead node
 * that Pod remains, and every round of the replacement would wait for it.
 */
export function endpointsOf(objects: ObservedObjects): readonly MemberEndpoint[] {
  const { cluster, members, pods } = objects;
  const isAsked = ({ metadata, status }: EtcdMember): boolean => {
    const pod = pods.find((each) => each.metadata.name === metadata.name);
    const isLeaving = isLeavingPhase(status?.phase);
    return pod !== undefined && !(isLeaving && pod.metadata.deletionTimestamp !== undefined);
  };
  const { name: clusterName, namespace = 'default' } = cluster.metadata;
  const encrypted = encryptionOf(cluster);
  const caller = callerSecretOf(cluster);
  const login = loginOf(objects);
  return members
    .filter(isAsked)
    .map(({ metadata }) => metadata.name)
    .map((member) => ({
      name: member,
      url: clientUrl({ cluster: clusterName, namespace, member, encrypted }),
      ...(caller === undefined ? {} : { secret: `${namespace}/${caller}` }),
      login,
    }));
}

function unknownList(cause: unknown): Observed['memberList'] {
  return { kind: 'unknown', message: messageOf(cause) };
}

async function writeStatus(
  { kube, clock }: RoundPorts,
  cluster: EtcdCluster,
  result: Plan,
  ending: AbortSignal,
): Promise<void> {
  if (!result.isStatusChanged) return;
  const isReleased = result.actions.some((action) => action.kind === 'removeFinalizer');
  // Removing the finalizer may have deleted the object.
  if (isReleased) return;
  const signal = AbortSignal.any([ending, clock.deadline(STATUS_WRITE_DEADLINE_MS)]);
  await kube.writeStatus(cluster, result.status, signal);
}
