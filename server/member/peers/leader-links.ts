// Requests to the leader and to the other members outside of Raft.

import { EtcdError, isEtcdError } from '../../../lib/base/errors.ts';
import { maybeParseVersion, minorVersion } from '../../../lib/base/version.ts';
import {
  fetchVersions,
  leaseTimeToLiveViaPeer,
  type PeerTarget,
  promoteViaPeer,
} from '../../cluster/transport/cluster-queries.ts';
import type { MemberLinks } from '../parts/member-edges.ts';
import type { Parts } from '../parts/member-parts.ts';
import type { PeerNetwork } from './peer-network.ts';

/**
 * Timeout of one lease or learner request to the leader. The caller retries within its own
 * deadline.
 */
export const LEADER_QUESTION_MS = 2000;

export function leaderLinks(
  { node, membership, host }: Parts<'node' | 'membership' | 'host'>,
  { peerClient, transport }: PeerNetwork,
): Pick<MemberLinks, 'leader' | 'promoteAtLeader' | 'othersVersions'> {
  /** Undefined when there is no leader, or when it is this member. */
  const findLeader = (): PeerTarget | undefined => {
    const leader = membership.member(node.leader);
    if (leader === undefined || leader.id === membership.localId) return undefined;
    if (host.reaches?.(leader.id) === false) return undefined;
    return { urls: leader.peerUrls, timeoutMs: LEADER_QUESTION_MS };
  };
  return {
    leader: {
      renew: (id, done) => {
        const target = findLeader();
        if (target === undefined) done(new EtcdError('notLeader'));
        else transport.renewals.renew(target, id, done);
      },
      timeToLive: (id, withKeys, done) =>
        answer(findLeader(), done, async (target) => {
          const lease = { id, keys: withKeys };
          const { ttl, grantedTtl, keys } = await leaseTimeToLiveViaPeer(peerClient, target, lease);
          return { ttlSeconds: ttl, grantedTtlSeconds: grantedTtl, keys };
        }),
    },
    // The leader alone knows the learner's progress.
    promoteAtLeader: (id, authorization, done) =>
      answer(findLeader(), done, (target) =>
        promoteViaPeer(peerClient, target, { id, authorization: authorization || undefined }),
      ),
    othersVersions: (done) => {
      const others = membership.members().filter(({ id }) => id !== membership.localId);
      Promise.all(others.map((other) => fetchVersions(peerClient, other, LEADER_QUESTION_MS))).then(
        (answers) => {
          const versions = answers.map((answered) => minorOf(answered?.etcdserver));
          const known = versions.filter((version) => version !== undefined);
          done(known.length === versions.length ? known : undefined);
        },
        () => done(undefined),
      );
    },
  };
}

/** Any failure to get a response becomes notLeader, which the caller retries until its deadline. */
function answer<T>(
  leader: PeerTarget | undefined,
  done: (result: T | EtcdError) => void,
  ask: (leader: PeerTarget) => Promise<T>,
): void {
  if (leader === undefined) {
    done(new EtcdError('notLeader'));
    return;
  }
  ask(leader).then(done, (error: unknown) => {
    done(isEtcdError(error) ? error : new EtcdError('notLeader', { cause: error }));
  });
}

function minorOf(version: string = ''): string | undefined {
  return maybeParseVersion(version) && minorVersion(version);
}
