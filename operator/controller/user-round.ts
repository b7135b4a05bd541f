// Runs one round for a cluster's EtcdUsers. Each is checked against the caches, and queried in etcd
// if it is new, changed or not recently checked. A failure for one user does not block the others.

import { assert } from '../../lib/base/assert.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { findCondition } from '../api/conditions.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { type EtcdUser, usernameOf } from '../api/etcd-user.ts';
import { canonicalJson } from '../api/hash.ts';
import { parseTime } from '../api/time.ts';
import { entryOf } from '../api/usernames.ts';
import { type EventText, normal, warning } from '../model/action.ts';
import type { ClusterKey, MemberEndpoint } from '../model/observed.ts';
import type { KnownUser, UserAct, UserSecrets, UserStep } from '../model/users.ts';
import { withCompleteSpec } from '../reconcile/lifecycle/complete-spec.ts';
import { hasPassword, keepSecret } from '../reconcile/users/credentials.ts';
import { accountOf, judgeUser, planUser, unavailable } from '../reconcile/users/plan.ts';
import { hasTenancy } from '../reconcile/users/tenancy.ts';
import { hasIssuerChanged, problemWithTls } from '../reconcile/users/user-certificate.ts';
import type { RoundSignals } from './execution.ts';
import {
  KUBE_ACTION_DEADLINE_MS,
  KUBE_READ_DEADLINE_MS,
  LIMITED_USER_POLL_MS,
  MEMBERSHIP_CHANGE_DEADLINE_MS,
  STATUS_WRITE_DEADLINE_MS,
  USER_POLL_MS,
  USER_RETRY_MS,
  USER_ROUND_MS,
  USER_WAIT_MS,
} from './limits.ts';
import type { ControllerClock, KubePort, MemberPort } from './ports.ts';
import { refusalOf } from './refusal.ts';
import { endpointsOf, type RoundResult } from './round.ts';

/** For so long, somebody may be setting a program up, and watching the user's denied range. */
const NEW_USER_MS = 3_600_000;

/** The Kubernetes operations for users, implemented in operator/kube. */
export interface UserPort {
  observe(key: ClusterKey): { readonly cluster?: EtcdCluster; readonly users: readonly EtcdUser[] };
  secretsOf(user: EtcdUser, cluster: EtcdCluster, signal: AbortSignal): Promise<UserSecrets>;
  perform(
    user: EtcdUser,
    act: Exclude<UserAct, { readonly kind: 'changeAuth' }>,
    signal: AbortSignal,
  ): Promise<void>;
  /** Writes the status, unless the object has changed since it was observed. */
  writeStatus(user: EtcdUser, signal: AbortSignal): Promise<void>;
  recordEvent(subject: EtcdUser, event: EventText): void;
}

export interface UserRoundPorts {
  readonly users: UserPort;
  readonly kube: Pick<KubePort, 'observe'>;
  readonly member: Pick<MemberPort, 'account' | 'perform'>;
  readonly clock: ControllerClock;
  /** When each user last matched its spec, by UID. */
  readonly looked: Map<string, Look>;
}

export interface Look {
  readonly atMs: number;
  /** See `stateOf`. */
  readonly state: string;
}

interface Work {
  readonly known: KnownUser;
  readonly endpoints: readonly MemberEndpoint[];
  readonly signals: RoundSignals;
  /** Set once the round has found that the user differs from its spec. */
  hasChanges?: boolean;
}

export async function runUserRound(
  ports: UserRoundPorts,
  key: ClusterKey,
  signals: RoundSignals,
): Promise<RoundResult> {
  const { users: all, ...seen } = ports.users.observe(key);
  if (all.length === 0) return { kind: 'gone' };
  const stored = ports.kube.observe(key);
  const objects = stored && withCompleteSpec(stored);
  const endpoints = objects === undefined ? [] : endpointsOf(objects);
  let acts = 0;
  const authenticated = findCondition(seen.cluster?.status?.conditions, 'Authenticated');
  let waitMs = authenticated?.status === 'Unknown' ? USER_WAIT_MS : USER_ROUND_MS;
  let failure: { readonly action: string; readonly cause: unknown } | undefined;
  for (const user of all) {
    if (signals.stopping.aborted) return { kind: 'stopped', acts };
    const work = {
      known: { ...seen, ...(objects && { cluster: objects.cluster }), user, all },
      endpoints,
      signals,
    };
    try {
      const done = await reconcileUser(ports, work);
      acts += done;
      waitMs = Math.min(
        waitMs,
        done > 0 ? USER_RETRY_MS : isReady(user) ? USER_ROUND_MS : USER_WAIT_MS,
      );
    } catch (cause) {
      failure ??= { action: `user ${user.metadata.name}`, cause };
      await tellFailure(ports, work, cause);
    }
  }
  if (failure !== undefined) return { kind: 'failed', acts, ...failure };
  return { kind: 'done', acts, requeueAfterMs: waitMs };
}

/** Resolves with the number of actions, counting a status write as one. */
async function reconcileUser(ports: UserRoundPorts, work: Work): Promise<number> {
  const step = judgeUser(work.known, ports.clock.nowMs());
  if (step === undefined) return await checkUser(ports, work);
  ports.looked.delete(work.known.user.metadata.uid ?? '');
  return await carryOut(ports, work, step);
}

/** Reads the Secrets in every round, and the account when it is due or something has changed. */
async function checkUser(ports: UserRoundPorts, work: Work): Promise<number> {
  const { users, member, clock, looked } = ports;
  const { known, endpoints, signals } = work;
  const { user, cluster } = known;
  assert(cluster !== undefined, 'a user without a cluster has been judged');
  const within = (limitMs: number): AbortSignal =>
    AbortSignal.any([signals.stopping, clock.deadline(limitMs)]);
  const seen = {
    ...known,
    ...(await users.secretsOf(user, cluster, within(KUBE_READ_DEADLINE_MS))),
  };
  const state = stateOf(seen, clock.nowMs());
  const { uid = '' } = user.metadata;
  const last = looked.get(uid);
  // A look that cannot wait for the next round is due now.
  const freshMs = lookMsOf(user, clock.nowMs()) - USER_ROUND_MS;
  const isFresh = last?.state === state && Math.abs(clock.nowMs() - last.atMs) < freshMs;
  if (isReady(user) && isFresh) return 0;
  const asked = { ...accountOf(user, hasPassword(seen)), isProbed: seen.secret.kind === 'missing' };
  const account = await signals.awaitMembers(
    member.account(endpoints, asked, within(MEMBERSHIP_CHANGE_DEADLINE_MS)),
  );
  const step = planUser({ ...seen, account }, clock.nowMs());
  if (step.acts.length === 0) looked.set(uid, { atMs: clock.nowMs(), state });
  else looked.delete(uid);
  return await carryOut(ports, work, step);
}

async function carryOut(ports: UserRoundPorts, work: Work, step: UserStep): Promise<number> {
  const { known, signals } = work;
  work.hasChanges = step.acts.length > 0;
  for (const act of step.acts) {
    if (signals.stopping.aborted) return 0;
    await perform(ports, work, act);
    ports.users.recordEvent(known.user, act.event);
  }
  const isWritten = await writeStatus(ports, work, step);
  return step.acts.length + (isWritten ? 1 : 0);
}

/**
 * A user is checked at once when this changes: its password follows the Secret, the Secret has
 * work to be done or a problem to be reported, and a restore brings back an earlier account.
 */
function stateOf(seen: KnownUser & UserSecrets, nowMs: number): string {
  const { cluster, secret, given } = seen;
  const work = [
    keepSecret(seen, nowMs).length,
    problemWithTls(seen, nowMs),
    hasIssuerChanged(seen, nowMs),
  ];
  const isNamed = seen.usernames?.includes(entryOf(seen.user, usernameOf(seen.user)));
  return JSON.stringify([cluster?.status?.clusterID, secret, given, work, isNamed]);
}

async function perform(ports: UserRoundPorts, work: Work, act: UserAct): Promise<void> {
  const limitMs =
    act.kind === 'changeAuth' ? MEMBERSHIP_CHANGE_DEADLINE_MS : KUBE_ACTION_DEADLINE_MS;
  const signal = AbortSignal.any([work.signals.ending, ports.clock.deadline(limitMs)]);
  if (act.kind === 'changeAuth')
    await work.signals.awaitMembers(ports.member.perform(work.endpoints, act, signal));
  else await ports.users.perform(work.known.user, act, signal);
}

async function writeStatus(
  { users, clock }: UserRoundPorts,
  { known: { user }, signals }: Work,
  { acts, status }: UserStep,
): Promise<boolean> {
  const isGone = acts.some(({ kind }) => kind === 'removeUserFinalizer');
  if (isGone || canonicalJson(status) === canonicalJson(user.status ?? {})) return false;
  const signal = AbortSignal.any([signals.ending, clock.deadline(STATUS_WRITE_DEADLINE_MS)]);
  await users.writeStatus({ ...user, status }, signal);
  const [was, is] = [user.status, status].map((of) => findCondition(of?.conditions, 'Ready'));
  if (acts.length === 0 && is !== undefined && is.status !== 'True' && is.reason !== was?.reason) {
    users.recordEvent(user, normal('Waiting', `${is.reason}: ${is.message}`));
  }
  return true;
}

async function tellFailure(ports: UserRoundPorts, work: Work, cause: unknown): Promise<void> {
  const { user } = work.known;
  const refusal = refusalOf(cause);
  if (refusal?.isFinal === true) {
    ports.users.recordEvent(user, warning('WriteRefused', refusal.message));
  }
  const failure = { message: messageOf(cause), isUnread: work.hasChanges !== true };
  const status = unavailable(user, failure, ports.clock.nowMs());
  // If this write fails, the next round reports the failure.
  await writeStatus(ports, work, { acts: [], status }).catch(() => undefined);
}

function lookMsOf(user: EtcdUser, nowMs: number): number {
  const isNew = nowMs - (parseTime(user.metadata.creationTimestamp) ?? 0) < NEW_USER_MS;
  return hasTenancy(user) || isNew ? LIMITED_USER_POLL_MS : USER_POLL_MS;
}

function isReady({ metadata, status }: EtcdUser): boolean {
  const isCurrent = status?.observedGeneration === metadata.generation;
  return isCurrent && findCondition(status?.conditions, 'Ready')?.status === 'True';
}
