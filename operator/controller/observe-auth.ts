// Decides when to query a cluster's users, and how the operator authenticates to its members.
import { adminsOf, callsAsRoot, hasAuth, ROOT } from '../api/auth.ts';
import { clientUrl, type MemberPlace } from '../api/names.ts';
import { encryptionOf } from '../api/tls.ts';
import type { Account, ObservedAuth } from '../model/auth.ts';
import type { MemberLogin, Observed, ObservedObjects } from '../model/observed.ts';

/** etcd's errors for a call with no user or the wrong one. */
const REFUSALS: readonly string[] = [
  'user name is empty',
  'permission denied',
  'authentication failed',
];

/**
 * Only voters issue tokens and serve user queries. A member is recorded as a voter only after it
 * has responded, which requires a login, so all members are tried until there is a voter.
 */
export function loginOf({ cluster, members, pods }: ObservedObjects): MemberLogin {
  const { name, namespace = 'default' } = cluster.metadata;
  const running = new Set(pods.map((pod) => pod.metadata.name));
  const placeOf = (member: string): MemberPlace => ({
    cluster: name,
    namespace,
    member,
    encrypted: encryptionOf(cluster),
  });
  const started = members.filter(({ metadata }) => running.has(metadata.name));
  const voters = started.filter(({ status }) => status?.phase === 'Voter');
  const asked = voters.length > 0 ? voters : started;
  return {
    cluster: `${namespace}/${name}`,
    urls: asked.map(({ metadata }) => clientUrl(placeOf(metadata.name))),
    secrets: accountsOf({ cluster }).flatMap(({ secret }) => secret ?? []),
    isCertified: callsAsRoot(cluster),
  };
}

/**
 * Queries clusters with authentication, and clusters that refuse the operator, since a refusal
 * alone is inconclusive.
 */
export async function observeAuth(
  seen: Pick<Observed, 'cluster' | 'memberList' | 'statuses'>,
  ask: (accounts: readonly Account[]) => Promise<ObservedAuth>,
): Promise<ObservedAuth | undefined> {
  const { cluster, memberList, statuses } = seen;
  const messages = [memberList, ...statuses.values()].map((answer) =>
    'message' in answer ? answer.message : '',
  );
  const isRefused = messages.some((text) => REFUSALS.some((refusal) => text.includes(refusal)));
  const isManaged = hasAuth(cluster) && cluster.status?.clusterID !== undefined;
  if (!isManaged && !isRefused) return undefined;
  try {
    return await ask(accountsOf(seen));
  } catch (cause) {
    return { kind: 'unknown', message: cause instanceof Error ? cause.message : String(cause) };
  }
}

function accountsOf({ cluster }: Pick<Observed, 'cluster'>): readonly Account[] {
  const { namespace = 'default' } = cluster.metadata;
  return adminsOf(cluster).map(({ user, secret }) => ({
    user,
    ...(user === ROOT ? { role: ROOT } : {}),
    ...(secret === undefined ? {} : { secret: `${namespace}/${secret}` }),
  }));
}
