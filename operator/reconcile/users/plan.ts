// Plans an EtcdUser: takes the observed state and the time, and returns actions and the status.
//
//    finalizer -> name recorded -> mark -> role with its permissions -> Secret -> user with the role
//
// judgeUser checks the cached objects first, so that etcd is queried only for valid users.

import { issuesJwts, userMarkOf, usesCommonName, wantsAuth } from '../../api/auth.ts';
import { findCondition, mergeConditions } from '../../api/conditions.ts';
import type { EtcdCluster } from '../../api/etcd-cluster.ts';
import {
  commonNameOf,
  type EtcdUser,
  USER_FINALIZER,
  usernameOf,
  userSecretName,
  validateUser,
  wantedUsername,
} from '../../api/etcd-user.ts';
import type { EtcdUserStatus } from '../../api/gen/etcd-user.ts';
import { isTakingOver } from '../../api/takeover.ts';
import { formatTime, parseTime } from '../../api/time.ts';
import { changeUsernames, entryOf, nextUsername, usernamesSecretOf } from '../../api/usernames.ts';
import { problemsText } from '../../api/validation.ts';
import { normal } from '../../model/action.ts';
import type { AuthCall } from '../../model/auth.ts';
import type { KnownUser, ObservedUser, UserAct, UserStep } from '../../model/users.ts';
import { CERTIFICATE_LIFETIME_MS } from '../../specs/limits.ts';
import { CONDITION_AGE_MS_MAX, DELETED_TOGETHER_MS } from '../view/limits.ts';
import { callsForTenant, textOf, type WantedAccount } from './accounts.ts';
import { hasPassword, keepSecret, problemWithSecret, type Verdict } from './credentials.ts';
import { problemWithExtras } from './extra-keys.ts';
import { callsToRemove } from './former-users.ts';
import { overlap, permissionsOf } from './permissions.ts';
import { hasTenancy, planTenancy, releaseQuotas } from './tenancy.ts';
import { hasIssuerChanged, problemWithTls } from './user-certificate.ts';

/** The calls that change what a user may do, and need no password. */
const RIGHTS: readonly AuthCall['call'][] = [
  'roleAdd',
  'roleRevoke',
  'roleGrant',
  'userRevokeRole',
];
const PENDING: Verdict = { reason: 'UserPending', message: 'about to be created' };

/** Plans from cached objects alone. Returns undefined if etcd has to be queried. */
export function judgeUser(known: KnownUser, nowMs: number): UserStep | undefined {
  const { user } = known;
  const { metadata } = user;
  if (metadata.deletionTimestamp !== undefined) return leave(known, nowMs);
  const trouble = problemWith(known, nowMs);
  if (trouble !== undefined) return { acts: [], status: statusOf(user, trouble, nowMs) };
  if (metadata.finalizers?.includes(USER_FINALIZER) === true) return undefined;
  const event = normal('FinalizerAdded', `operator now manages the user ${usernameOf(user)}`);
  return { acts: [{ kind: 'addUserFinalizer', event }], status: statusOf(user, PENDING, nowMs) };
}

export function planUser(seen: ObservedUser, nowMs: number): UserStep {
  const { user, secret } = seen;
  const trouble = problemWithSecret(seen);
  const username = usernameOf(user);
  const isRecorded = user.status?.username === username;
  // The permissions of an existing user follow the spec whatever is wrong with a Secret.
  if (trouble !== undefined && (!isRecorded || secret.kind === 'unknown')) {
    return { acts: [], status: statusOf(user, trouble, nowMs) };
  }
  // Recorded just before the first change, so that an EtcdUser deletes only the user created for
  // it.
  if (!isRecorded) {
    const next = nextUsername(seen.usernames ?? [], user);
    const recorded = { username: next, secretName: userSecretName(user) };
    return { acts: [], status: { ...statusOf(user, PENDING, nowMs), ...recorded } };
  }
  const wanted = permissionsOf(user.spec.permissions ?? []);
  const tenancy = planTenancy(seen);
  const writes = keepSecret(seen, nowMs);
  const getsPassword = writes.some((act) => act.kind === 'writeUserSecret' && act.login);
  const account = accountOf(user, getsPassword || hasPassword(seen));
  // A user that is added without its password would have to be added again.
  const isEarly = secret.kind === 'missing' && !getsPassword && seen.account.roles === undefined;
  const changes = isEarly ? [] : callsForTenant(account, wanted, seen.account);
  const calls = isEarly ? [] : [...changes, ...tenancy.calls];
  // A Secret or Certificate that is refused must not hold up a change of permissions.
  const rights = calls.filter(({ call }) => RIGHTS.includes(call));
  const requests = writes.filter(({ kind }) => kind === 'applyCertificate');
  const acts = [
    ...rights.map(actOf),
    ...(secret.kind === 'present' || writes.length > 0 ? recordName(seen) : []),
    ...writes.filter((act) => !requests.includes(act)),
    ...calls.filter((call) => !rights.includes(call)).map(actOf),
    ...requests,
  ];
  const [next] = acts;
  const verdict: Verdict =
    next === undefined
      ? verdictAtRest(seen, tenancy.isRecorded, nowMs)
      : { reason: 'UserPending', message: next.event.message };
  const isUsed = secret.kind === 'present' && secret.isOwn && seen.server !== undefined;
  const expires = isUsed ? secret.certificate?.notAfterMs : undefined;
  const { expires: _, ...status } = statusOf(user, trouble ?? verdict, nowMs);
  return {
    acts: [...markUser(seen, changes).map(actOf), ...acts],
    status: { ...status, ...tenancy.status, ...(expires && { expires: formatTime(expires) }) },
  };
}

/** Comes before the first certificate, so that every name in one is in the record. */
function recordName({ user, cluster, usernames }: ObservedUser): readonly UserAct[] {
  if (!cluster || !usernames) return [];
  const entries = entriesOf(user, cluster);
  if (changeUsernames(usernames, { entries }).join() === usernames.join()) return [];
  const name = usernamesSecretOf(cluster);
  const event = normal('SecretUpdated', `${name}: recorded the user ${usernameOf(user)}`);
  return [{ kind: 'recordUsernames', name, entries, event }];
}

/** Empty unless the user's certificate names it. */
function entriesOf(user: EtcdUser, cluster: EtcdCluster): readonly string[] {
  const isNamed = usesCommonName(cluster) && commonNameOf(user) !== '';
  return isNamed ? [entryOf(user, usernameOf(user))] : [];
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
export function accountOf(user: EtcdUser, withPassword: boolean): WantedAccount {
  const { namespace = 'default' } = user.metadata;
  const username = usernameOf(user);
  const secret = withPassword ? { secret: `${namespace}/${userSecretName(user)}` } : {};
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
    return { reason: 'AuthNotEnabled', message: adviceFor(cluster) };
  }
  const authenticated = findCondition(cluster.status?.conditions, 'Authenticated');
  if (authenticated?.status === 'True') return undefined;
  const isUnread = authenticated?.reason === 'NoContact';
  const ageMs = nowMs - (parseTime(authenticated?.lastTransitionTime) ?? 0);
  const isPassing =
    authenticated?.reason === 'ReadFailed' || (isUnread && ageMs < CONDITION_AGE_MS_MAX);
  // A new user waits: its certificate has every right until authentication is on.
  if (isPassing && user.status?.username !== undefined) return undefined;
  const message = authenticated?.message ?? 'it has not started';
  return { reason: 'ClusterUnavailable', message: `EtcdCluster ${name}: ${message}`, isUnread };
}

/** Ends with the command that enables authentication, with a root password only if needed. */
function adviceFor(cluster: EtcdCluster): string {
  const { name, namespace = 'default' } = cluster.metadata;
  const hasRoot = cluster.spec.auth?.rootSecretRef !== undefined || usesCommonName(cluster);
  const secret = `${name}-root-password`;
  const auth = { enabled: true, ...(!hasRoot && { rootSecretRef: { name: secret } }) };
  const create = `kubectl create secret generic ${secret} -n ${namespace} --from-literal=password="$(openssl rand -hex 16)"; `;
  const patch = `kubectl patch etcdcluster ${name} -n ${namespace} --type merge -p '${JSON.stringify({ spec: { auth } })}'`;
  return `EtcdCluster ${name} has authentication disabled. To require a user of every client, run: ${hasRoot ? '' : create}${patch}`;
}

/** The EtcdUser that holds the username keeps it. If none does, the oldest gets it. */
function holderOf(user: EtcdUser, all: readonly EtcdUser[]): string {
  const username = wantedUsername(user);
  const rank = ({ metadata, status }: EtcdUser): string =>
    `${status?.username === undefined ? 1 : 0} ${metadata.creationTimestamp} ${metadata.name}`;
  const [first = user] = all
    .filter((each) => wantedUsername(each) === username)
    .sort((a, b) => (rank(a) < rank(b) ? -1 : 1));
  return first.metadata.name;
}

function verdictAtRest(seen: ObservedUser, isRecorded: boolean, nowMs: number): Verdict {
  if (hasIssuerChanged(seen, nowMs))
    return { reason: 'IssuerChanged', message: "waiting until members trust the issuer's new CA" };
  const flaw = problemWithTls(seen, nowMs);
  if (flaw !== undefined) return { reason: 'CertificateMissing', message: flaw };
  if (hasTenancy(seen.user) && seen.account.tenancy === undefined) {
    return { reason: 'LimitsUnsupported', message: 'the members enforce no limits or quotas' };
  }
  if (!isRecorded) return { reason: 'UserPending', message: 'quotas are about to be set' };
  const lacking = problemWithExtras(seen);
  if (lacking !== undefined) return { reason: 'SecretKeyUnavailable', message: lacking };
  return {
    reason: 'UserReady',
    message: `credentials are in the Secret ${userSecretName(seen.user)}`,
  };
}

/** Like Kamaji, deletes the user and its role first, then its keys, once they cannot be written. */
function leave({ user, cluster, all }: KnownUser, nowMs: number): UserStep {
  const { metadata, spec, status = {} } = user;
  if (metadata.finalizers?.includes(USER_FINALIZER) !== true) return { acts: [], status };
  const isClusterGone = cluster === undefined || cluster.metadata.deletionTimestamp !== undefined;
  const username = status.username;
  const acts: UserAct[] = [];
  if (username !== undefined && !isClusterGone) {
    // A user that is deleted together with its cluster keeps its name, whichever goes first.
    const ageMs = Math.abs(nowMs - (parseTime(metadata.deletionTimestamp) ?? 0));
    if (usesCommonName(cluster) && ageMs < DELETED_TOGETHER_MS)
      return { acts: [actOf({ call: 'userDelete', user: username })], status };
    const calls = [...callsToRemove(username), ...releaseQuotas({ user, all })];
    if (spec.whenDeleted === 'Delete') calls.push(...keysToDelete(user, all));
    const endMs = Math.max(parseTime(status.expires) ?? 0, nowMs + CERTIFICATE_LIFETIME_MS);
    // Release 0.8.0 recorded no names.
    const entries = status.expires === undefined ? [] : entriesOf(user, cluster);
    const change = { entries, retired: { name: username, nowMs, endMs } };
    const name = usernamesSecretOf(cluster);
    const event = normal('UserChanged', `user ${username}: any certificate with this name is void`);
    acts.push(...calls.map(actOf), { kind: 'recordUsernames', name, ...change, event });
  }
  const text =
    username === undefined
      ? 'no user was created'
      : `the user ${username} is gone from the cluster`;
  const event = normal('FinalizerRemoved', text);
  return { acts: [...acts, { kind: 'removeUserFinalizer', event }], status };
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
