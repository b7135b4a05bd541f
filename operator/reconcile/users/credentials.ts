// Plans an EtcdUser's Secret, which has all that a program needs to connect: the endpoint, a
// password, and with TLS the members' CAs and a certificate. It has both a password and a
// certificate even where one would do, so that programs can prepare for a change of the cluster.
import { usesCommonName } from '../../api/auth.ts';
import type { EtcdCluster } from '../../api/etcd-cluster.ts';
import { type EtcdUser, usernameOf, userSecretName } from '../../api/etcd-user.ts';
import { wantedEncryption } from '../../api/tls.ts';
import type { UserReason } from '../../api/user-reasons.ts';
import { normal } from '../../model/action.ts';
import type {
  KnownUser,
  ObservedUser,
  SecretWrite,
  UserAct,
  UserSecrets,
} from '../../model/users.ts';
import { userMetadata } from '../../specs/user-certificate.ts';
import { hasExtras, wantedExtras } from './extra-keys.ts';
import { changeOfTls, isWithheld, requestOf, requiresCertificate } from './user-certificate.ts';

export interface Verdict {
  readonly reason: UserReason;
  readonly message: string;
  /** True if a read failed, which does not show that anything is wrong with the user. */
  readonly isUnread?: boolean;
}

type Seen = KnownUser & UserSecrets & Partial<Pick<ObservedUser, 'account'>>;

/** The actions that create or update the user's Secret, if needed. */
export function keepSecret(seen: Seen, nowMs: number): readonly UserAct[] {
  const { user, cluster, secret } = seen;
  if (cluster === undefined || secret.kind === 'unknown') return [];
  if (secret.kind === 'present' && !secret.isOwn) return [];
  const isNew = secret.kind === 'missing';
  const requests = requestOf(seen, cluster);
  const { why = [], ...tls } = changeOfTls(seen, cluster, nowMs);
  const isAwaited =
    seen.request !== undefined &&
    requiresCertificate(cluster) &&
    !tls.certificate &&
    !isWithheld(seen);
  // Pods wait for a missing Secret, but would start with an incomplete one.
  if (isNew && (isAwaited || problemWithPassword(seen) !== undefined)) return requests;
  const login = changeOfLogin(seen, cluster);
  const extras = wantedExtras(user, cluster);
  const changes = [
    ...(login === undefined ? [] : ['set the password']),
    ...why,
    ...(!isNew && hasExtras(secret, extras) ? [] : ['set the endpoint and what the spec adds']),
  ];
  if (changes.length === 0) return requests;
  const metadata = userMetadata(user, userSecretName(user));
  const reason = tls.certificate === undefined ? 'SecretUpdated' : 'CertificateIssued';
  const event = isNew
    ? normal('SecretCreated', `${metadata.name}: what programs need to connect`)
    : normal(reason, `${metadata.name}: ${changes.join(', ')}`);
  return [
    { kind: 'writeUserSecret', metadata, extras, ...(login && { login }), ...tls, event },
    ...requests,
  ];
}

function changeOfLogin(
  { user, secret, given, account }: Seen,
  cluster: EtcdCluster,
): SecretWrite['login'] {
  const username = usernameOf(user);
  const own = secret.kind === 'present' ? secret : undefined;
  const isNamed = own?.username === username;
  const source = user.spec.passwordSecret?.name;
  if (source !== undefined) {
    const isUsable = given?.kind === 'present' && given.problem === undefined;
    return isUsable && !(given.isCopied && isNamed) ? { username, source } : undefined;
  }
  if (own?.hasPassword === true) return isNamed ? undefined : { username };
  // Up to release 0.7.0, a user with a certificate was added without a password. To get one it must
  // be added again, which ends its watches, so that waits until it needs one.
  const isWithout = own === undefined ? account?.hasNoPassword : own.username === undefined;
  return isWithout && !needsPassword(user, cluster) ? undefined : { username };
}

function needsPassword({ spec }: EtcdUser, cluster: EtcdCluster): boolean {
  const isNamed = usesCommonName(cluster) && spec.certificate?.omitCommonName !== true;
  const isCopied = spec.secretKeys?.some(({ from }) => from === 'username' || from === 'password');
  return !isNamed || isCopied === true || !wantedEncryption(cluster.spec).includes('client');
}

/** True if the user's Secret has a password that etcd is to accept. */
export function hasPassword({ secret }: Pick<UserSecrets, 'secret'>): boolean {
  if (secret.kind !== 'present') return false;
  return secret.isOwn && secret.hasPassword && secret.passwordProblem === undefined;
}

/** What a person has to correct before the Secret can be complete, apart from its certificate. */
export function problemWithSecret(seen: Seen): Verdict | undefined {
  const { user, secret } = seen;
  const name = userSecretName(user);
  if (secret.kind === 'unknown') return unread(name, secret.message);
  if (secret.kind === 'present' && !secret.isOwn) {
    return { reason: 'SecretTaken', message: `Secret ${name} does not belong to this EtcdUser` };
  }
  if (user.spec.passwordSecret !== undefined) return problemWithPassword(seen);
  if (secret.kind === 'missing' || secret.passwordProblem === undefined) return undefined;
  return { reason: 'SecretInvalid', message: `Secret ${name}: ${secret.passwordProblem}` };
}

function problemWithPassword({ user, given }: Seen): Verdict | undefined {
  const name = user.spec.passwordSecret?.name;
  if (name === undefined || given === undefined) return undefined;
  if (given.kind === 'unknown') return unread(name, given.message);
  const problem = given.kind === 'missing' ? 'it does not exist' : given.problem;
  if (problem === undefined) return undefined;
  return { reason: 'SecretInvalid', message: `Secret ${name} of spec.passwordSecret: ${problem}` };
}

function unread(name: string, message: string): Verdict {
  return { reason: 'ClusterUnavailable', message: `Secret ${name}: ${message}`, isUnread: true };
}
