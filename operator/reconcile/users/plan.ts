// Plans an EtcdUser: takes the observed state and the time, and returns actions and the status.
//
//    finalizer -> name recorded -> mark -> Secret -> role with its permissions -> user with the role
//
// judgeUser checks the cached objects first, so that etcd is queried only for valid users.

import { issuesJwts, userMarkOf, wantsAuth } from '../../api/auth.ts';
import { findCondition, mergeConditions } from '../../api/conditions.ts';
import {
  type EtcdUser,
  USER_FINALIZER,
  usernameOf,
  userSecretName,
  validateUser,
} from '../../api/etcd-user.ts';
import type { EtcdUserStatus } from '../../api/gen/etcd-user.ts';
import { isTakingOver } from '../../api/takeover.ts';
import { formatTime, parseTime } from '../../api/time.ts';
import type { UserReason } from '../../api/user-reasons.ts';
import { problemsText } from '../../api/validation.ts';
import { normal } from '../../model/action.ts';
import type { AuthCall } from '../../model/auth.ts';
import type { KnownUser, ObservedUser, UserAct, UserStep } from '../../model/users.ts';
import { CONDITION_AGE_MS_MAX } from '../view/limits.ts';
import { callsForTenant, textOf, type WantedAccount } from './accounts.ts';
import { credentialsOf, keepSecret } from './credentials.ts';
import { keepExtras, problemWithExtras } from './extra-keys.ts';
import { callsToRemove } from './former-users.ts';
import { overlap, permissionsOf } from './permissions.ts';
import { hasTenancy, planTenancy, releaseQuotas } from './tenancy.ts';

interface Verdict {
  readonly reason: UserReason;
  readonly message: string;
  /** True if a read failed, which does not show that anything is wrong with the user. */
  readonly isUnread?: boolean;
}

const PENDING: Verdict = { reason: 'UserPending', message: 'about to be created' };

/** Plans from cached objects alone. Returns undefined if etcd has to be queried. */
export function judgeUser(known: KnownUser, nowMs: number): UserStep | undefined {
  const { user } = known;
  const { metadata } = user;
  if (metadata.deletionTimestamp !== undefined) return leave(known);
  const trouble = problemWith(known, nowMs);
  if (trouble !== undefined) return { acts: [], status: statusOf(user, trouble, nowMs) };
  if (metadata.finalizers?.includes(USER_FINALIZER) === true) return undefined;
  const event = normal('FinalizerAdded', `operator now manages the user ${usernameOf(user)}`);
  return { acts: [{ kind: 'addUserFinalizer', event }], status: statusOf(user, PENDING, nowMs) };
}

export function planUser(seen: ObservedUser, nowMs: number): UserStep {
  const { user } = seen;
  const trouble = problemWithSecret(seen);
  if (trouble !== undefined) return { acts: [], status: statusOf(user, trouble, nowMs) };
  const username = usernameOf(user);
  // Recorded just before the first change, so that an EtcdUser deletes only the user created for
  // it.
  if (user.status?.username !== username) {
    const recorded = { username, secretName: userSecretName(user) };
    return { acts: [], status: { ...statusOf(user, PENDING, nowMs), ...recorded } };
  }
  const wanted = permissionsOf(user.spec.permissions ?? []);
  const tenancy = planTenancy(seen);
  const changes = callsForTenant(accountOf(seen), wanted, seen.account);
  const calls = [...changes, ...tenancy.calls];
  const secret = keepSecret(seen, nowMs);
  // Last, because writing them drops the cached password, which the calls need.
  const extras = secret.length === 0 ? keepExtras(seen) : [];
  const acts = [...secret, ...calls.map(actOf), ...extras];
  const [next] = acts;
  const verdict: Verdict =
    next === undefined
      ? verdictAtRest(seen, tenancy.isRecorded)
      : { reason: 'UserPending', message: next.event.message };
  const expires =
    seen.certificate?.kind === 'present' ? seen.certificate.certificate?.notAfterMs : undefined;
  const status = { ...statusOf(user, verdict, nowMs), ...tenancy.status };
  return {
    acts: [...markUser(seen, changes).map(actOf), ...acts],
    status: { ...status, ...(expires && { expires: formatTime(expires) }) },
  };
}

/** Comes first, so that no backup has the user unmarked. Alone, it is not worth ending all JWTs. */
function markUser(
  { user, cluster, account }: ObservedUser,
  changes: readonly AuthCall[],
): readonly AuthCall[] {
  const endsTokens = changes.length === 0 && cluster !== undefined && issuesJwts(cluster);
  if (account.isMarked !== false || endsTokens) return [];
  return [{ call: 'roleAdd', role: userMarkOf(usernameOf(user)) }];
}

/** The status to report when a request failed. */
export function unavailable(
  user: EtcdUser,
  failure: Omit<Verdict, 'reason'>,
  nowMs: number,
): EtcdUserStatus {
  return statusOf(user, { reason: 'ClusterUnavailable', ...failure }, nowMs);
}

/** The etcd account of an EtcdUser. */
export function accountOf({ user, cluster }: KnownUser): WantedAccount {
  const { namespace = 'default' } = user.metadata;
  const username = usernameOf(user);
  const hasPassword = cluster !== undefined && credentialsOf(cluster) === 'password';
  const secret = hasPassword ? { secret: `${namespace}/${userSecretName(user)}` } : {};
  return { user: username, role: username, ...secret };
}

function problemWith({ user, cluster, all }: KnownUser, nowMs: number): Verdict | undefined {
  const problems = validateUser(user);
  if (problems.length > 0) return { reason: 'InvalidSpec', message: problemsText(problems) };
  const name = user.spec.clusterName;
  if (cluster === undefined || cluster.metadata.deletionTimestamp !== undefined) {
    return { reason: 'ClusterMissing', message: `there is no EtcdCluster ${name}` };
  }
  if (isTakingOver(cluster)) {
    return {
      reason: 'ClusterTakingOver',
      message: `users and quotas wait until the takeover by ${name} is done`,
    };
  }
  const holder = holderOf(user, all);
  if (holder !== user.metadata.name) {
    const message = `${usernameOf(user)} is the user of EtcdUser ${holder}`;
    return { reason: 'UsernameTaken', message };
  }
  if (!wantsAuth(cluster)) {
    return { reason: 'AuthNotEnabled', message: `EtcdCluster ${name} has authentication disabled` };
  }
  const authenticated = findCondition(cluster.status?.conditions, 'Authenticated');
  if (authenticated?.status === 'True' || authenticated?.reason === 'ReadFailed') return undefined;
  const isUnread = authenticated?.reason === 'NoContact';
  const ageMs = nowMs - (parseTime(authenticated?.lastTransitionTime) ?? 0);
  if (isUnread && ageMs < CONDITION_AGE_MS_MAX) return undefined;
  const message = authenticated?.message ?? 'it has not started';
  return { reason: 'ClusterUnavailable', message: `EtcdCluster ${name}: ${message}`, isUnread };
}

/** The EtcdUser that holds the username keeps it. If none does, the oldest gets it. */
function holderOf(user: EtcdUser, all: readonly EtcdUser[]): string {
  const username = usernameOf(user);
  const rank = ({ metadata, status }: EtcdUser): string =>
    `${status?.username === username ? 0 : 1} ${metadata.creationTimestamp} ${metadata.name}`;
  const [first = user] = all
    .filter((each) => usernameOf(each) === username)
    .sort((a, b) => (rank(a) < rank(b) ? -1 : 1));
  return first.metadata.name;
}

function problemWithSecret({ user, login, certificate }: ObservedUser): Verdict | undefined {
  const secret = login ?? certificate;
  const name = userSecretName(user);
  if (secret?.kind === 'unknown') {
    return {
      reason: 'ClusterUnavailable',
      message: `Secret ${name}: ${secret.message}`,
      isUnread: true,
    };
  }
  if (secret?.kind === 'present' && !secret.isOwn) {
    return { reason: 'SecretTaken', message: `Secret ${name} does not belong to this EtcdUser` };
  }
  if (login?.kind !== 'present' || login.problem === undefined) return undefined;
  return { reason: 'SecretInvalid', message: `Secret ${name}: ${login.problem}` };
}

function verdictAtRest(seen: ObservedUser, isRecorded: boolean): Verdict {
  if (hasTenancy(seen.user) && seen.account.tenancy === undefined) {
    return { reason: 'LimitsUnsupported', message: 'the members enforce no limits or quotas' };
  }
  if (!isRecorded) return { reason: 'UserPending', message: 'quotas are about to be set' };
  const lacking = problemWithExtras(seen);
  if (lacking !== undefined) return { reason: 'SecretKeyUnavailable', message: lacking };
  return { reason: 'UserReady', message: readyText(seen) };
}

function readyText({ user, cluster }: ObservedUser): string {
  const isBrought = cluster !== undefined && credentialsOf(cluster) === 'brought';
  return isBrought
    ? `programs need a certificate with the common name ${usernameOf(user)}`
    : `credentials are in the Secret ${userSecretName(user)}`;
}

/** Like Kamaji, deletes the user and its role first, then its keys, once they cannot be written. */
function leave({ user, cluster, all }: KnownUser): UserStep {
  const { metadata, spec, status = {} } = user;
  if (metadata.finalizers?.includes(USER_FINALIZER) !== true) return { acts: [], status };
  const isClusterGone = cluster === undefined || cluster.metadata.deletionTimestamp !== undefined;
  const username = status.username;
  const calls: AuthCall[] = [];
  if (username !== undefined && !isClusterGone) {
    calls.push(...callsToRemove(username));
    calls.push(...releaseQuotas({ user, all }));
    if (spec.whenDeleted === 'Delete') calls.push(...keysToDelete(user, all));
  }
  const text =
    username === undefined
      ? 'no user was created'
      : `the user ${username} is gone from the cluster`;
  const event = normal('FinalizerRemoved', text);
  return { acts: [...calls.map(actOf), { kind: 'removeUserFinalizer', event }], status };
}

function keysToDelete(user: EtcdUser, all: readonly EtcdUser[]): readonly AuthCall[] {
  const others = all
    .filter(({ metadata }) => metadata.uid !== user.metadata.uid)
    .flatMap(({ spec }) => permissionsOf(spec.permissions ?? []));
  return permissionsOf(user.spec.permissions ?? [])
    .filter(({ access }) => access !== 'read')
    .filter((own) => !others.some((other) => overlap(own, other)))
    .map((permission) => ({ call: 'keysDelete', permission }));
}

function actOf(change: AuthCall): UserAct {
  const reason = change.call === 'keysDelete' ? 'KeysDeleted' : 'UserChanged';
  return { kind: 'changeAuth', change, event: normal(reason, textOf(change)) };
}

function statusOf(
  user: EtcdUser,
  { reason, message, isUnread }: Verdict,
  nowMs: number,
): EtcdUserStatus {
  const { metadata, status = {} } = user;
  const generation = metadata.generation ?? 0;
  const isReady = reason === 'UserReady';
  const before = findCondition(status.conditions, 'Ready')?.status ?? 'False';
  const otherwise = isUnread && before !== 'False' ? 'Unknown' : 'False';
  const draft = { type: 'Ready', status: isReady ? 'True' : otherwise, reason, message } as const;
  return {
    ...status,
    observedGeneration: generation,
    conditions: mergeConditions(status.conditions, [draft], { generation, nowMs }),
  };
}
