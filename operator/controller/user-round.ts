// Runs one round for a cluster's EtcdUsers. Each is checked against the caches, and queried in etcd
// if it is new, changed or not recently checked. A failure for one user does not block the others.

import { messageOf } from '../../lib/base/message-of.ts';
import { anySignal } from '../../lib/process/any-signal.ts';
import { findCondition } from '../api/conditions.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import type { EtcdUser } from '../api/etcd-user.ts';
import { canonicalJson } from '../api/hash.ts';
import { type EventText, normal, warning } from '../model/action.ts';
import type { ClusterKey, MemberEndpoint } from '../model/observed.ts';
import type { KnownUser, ObservedUser, UserAct, UserStep } from '../model/users.ts';
import { credentialsOf } from '../reconcile/users/credentials.ts';
import { accountOf, judgeUser, planUser, unavailable } from '../reconcile/users/plan.ts';
import { hasTenancy } from '../reconcile/users/tenancy.ts';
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

/** The Kubernetes operations for users, implemented in operator/kube. */
export interface UserPort {
  observe(key: ClusterKey): { readonly cluster?: EtcdCluster; readonly users: readonly EtcdUser[] };
  /** Reads the user's Secret for the given kind of credentials. */
  secretsOf(
    user: EtcdUser,
    credentials: 'certificate' | 'password',
    signal: AbortSignal,
  ): Promise<Pick<ObservedUser, 'login' | 'certificate' | 'example'>>;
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
  const objects = ports.kube.observe(key);
  const endpoints = objects === undefined ? [] : endpointsOf(objects);
  let acts = 0;
  const authenticated = findCondition(seen.cluster?.status?.conditions, 'Authenticated');
  let waitMs = authenticated?.status === 'Unknown' ? USER_WAIT_MS : USER_ROUND_MS;
  let failure: { readonly action: string; readonly cause: unknown } | undefined;
  for (const user of all) {
    if (signals.stopping.aborted) return { kind: 'stopped', acts };
    const work = { known: { ...seen, user, all }, endpoints, signals };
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
  const { clock, looked } = ports;
  const { known, signals } = work;
  const { uid = '' } = known.user.metadata;
  const judged = judgeUser(known, clock.nowMs());
  const state = judged === undefined ? await stateOf(ports, work) : '';
  const last = looked.get(uid);
  // A look that cannot wait for the next round is due now.
  const freshMs = lookMsOf(known.user) - USER_ROUND_MS;
  const isFresh = last?.state === state && Math.abs(clock.nowMs() - last.atMs) < freshMs;
  if (judged === undefined && isReady(known.user) && isFresh) return 0;
  const step = judged ?? planUser(await ask(ports, work), clock.nowMs());
  work.hasChanges = step.acts.length > 0;
  for (const act of step.acts) {
    if (signals.stopping.aborted) return 0;
    await perform(ports, work, act);
    ports.users.recordEvent(known.user, act.event);
  }
  if (judged === undefined && step.acts.length === 0) {
    looked.set(uid, { atMs: clock.nowMs(), state });
  } else {
    looked.delete(uid);
  }
  const isWritten = await writeStatus(ports, work, step);
  return step.acts.length + (isWritten ? 1 : 0);
}

/**
 * A user is checked at once when this changes: its Secret follows the scheme and each step of a CA
 * rotation, its password follows the Secret, and a restore brings back an earlier account.
 */
async function stateOf({ users, clock }: UserRoundPorts, work: Work): Promise<string> {
  const { user, cluster } = work.known;
  const { caRotation, encrypted, clusterID } = cluster?.status ?? {};
  const hasPassword = cluster !== undefined && credentialsOf(cluster) === 'password';
  const signal = anySignal([work.signals.stopping, clock.deadline(KUBE_READ_DEADLINE_MS)]);
  const { login } = hasPassword ? await users.secretsOf(user, 'password', signal) : {};
  return JSON.stringify([caRotation?.phase, encrypted, clusterID, login]);
}

async function ask({ users, member, clock }: UserRoundPorts, work: Work): Promise<ObservedUser> {
  const { known, endpoints, signals } = work;
  const deadline = clock.deadline(MEMBERSHIP_CHANGE_DEADLINE_MS);
  const signal = anySignal([signals.stopping, deadline]);
  const credentials = known.cluster === undefined ? 'brought' : credentialsOf(known.cluster);
  const secrets =
    credentials === 'brought' ? {} : await users.secretsOf(known.user, credentials, signal);
  const account = await signals.awaitMembers(member.account(endpoints, accountOf(known), signal));
  return { ...known, ...secrets, account };
}

async function perform(ports: UserRoundPorts, work: Work, act: UserAct): Promise<void> {
  const limitMs =
    act.kind === 'changeAuth' ? MEMBERSHIP_CHANGE_DEADLINE_MS : KUBE_ACTION_DEADLINE_MS;
  const signal = anySignal([work.signals.ending, ports.clock.deadline(limitMs)]);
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
  const signal = anySignal([signals.ending, clock.deadline(STATUS_WRITE_DEADLINE_MS)]);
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

function lookMsOf(user: EtcdUser): number {
  return hasTenancy(user) ? LIMITED_USER_POLL_MS : USER_POLL_MS;
}

function isReady({ metadata, status }: EtcdUser): boolean {
  const isCurrent = status?.observedGeneration === metadata.generation;
  return isCurrent && findCondition(status?.conditions, 'Ready')?.status === 'True';
}
