// Decides when to query a cluster's users, and how the operator authenticates to its members.

import { adminsOf, callsAsRoot, hasAuth, hasRootCertificate, ROOT } from '../api/auth.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { clientUrl, type MemberPlace } from '../api/names.ts';
import { isTakingOver, sourceRootOf, sourceTlsOf, takeoverSpecOf } from '../api/takeover.ts';
import { encryptionOf } from '../api/tls.ts';
import type { Account, ObservedAuth } from '../model/auth.ts';
import type { MemberLogin, Observed, ObservedObjects } from '../model/observed.ts';
import { asksData } from '../reconcile/lifecycle/running-schemes.ts';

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
  if (voters.length === 0 && isTakingOver(cluster)) return sourceLoginOf(cluster);
  const own = accountsOf({ cluster }).flatMap(({ secret }) => secret ?? []);
  const asked = voters.length > 0 ? voters : started;
  return {
    cluster: `${namespace}/${name}`,
    urls: asked.map(({ metadata }) => clientUrl(placeOf(metadata.name))),
    // The source's root comes first. Adding the operator's user after a takeover outdates a JWT,
    // and that user could then log in, but not grant itself its role.
    secrets: [...new Set([...sourceLoginOf(cluster).secrets, ...own])],
    isCertified: callsAsRoot(cluster),
    hasRootCertificate: hasRootCertificate(cluster),
  };
}

/** The source of a takeover also issues the tokens for our first learner. */
export function sourceLoginOf(cluster: EtcdCluster): MemberLogin {
  const { name, namespace = 'default' } = cluster.metadata;
  const [root, tls] = [sourceRootOf(cluster), sourceTlsOf(cluster)];
  return {
    cluster: `${namespace}/${name}/source`,
    urls: takeoverSpecOf(cluster).endpoints,
    secrets: root === undefined ? [] : [`${namespace}/${root}`],
    isCertified: root === undefined,
    source: tls === undefined ? {} : { secret: `${namespace}/${tls}` },
  };
}

/**
 * Queries clusters with authentication, data that may have it, and clusters that refuse the
 * operator, since a refusal alone is inconclusive.
 */
export async function observeAuth(
  seen: Pick<Observed, 'cluster' | 'memberList' | 'statuses'>,
  ask: (accounts: readonly Account[]) => Promise<ObservedAuth>,
): Promise<ObservedAuth | undefined> {
  const { cluster, memberList, statuses } = seen;
  if (isTakingOver(cluster)) return undefined;
  const messages = [memberList, ...statuses.values()].map((answer) =>
    'message' in answer ? answer.message : '',
  );
  const isRefused = messages.some((text) => REFUSALS.some((refusal) => text.includes(refusal)));
  const isManaged = hasAuth(cluster) && cluster.status?.clusterID !== undefined;
  const isNew = asksData(cluster) && memberList.kind === 'known';
  if (!isManaged && !isNew && !isRefused) return undefined;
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
