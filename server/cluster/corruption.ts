// Compares members' hashes to find those whose data differs. The caller fetches the hashes and
// raises the alarm. etcd: server/etcdserver/corrupt.go.
import type { PeerHashKv } from './transport/types.ts';

/** The digest of a member's own keys. */
export interface OwnHash {
  readonly hash: number;
  /** Up to this revision. */
  readonly revision: number;
  /** -1 when nothing was compacted. */
  readonly compactRevision: number;
}

/** A peer's hash at the local hash's revision; `answer` is undefined if it did not respond. */
export interface PeerHash {
  readonly id: bigint;
  readonly answer: PeerHashKv | undefined;
}

/** The startup check: peers with a different hash at the same compact revision. */
export function differingPeers(own: OwnHash, peers: readonly PeerHash[]): bigint[] {
  return peers
    .filter(({ answer }) => answer?.compactRevision === own.compactRevision)
    .filter(({ answer }) => answer?.hash !== own.hash)
    .map(({ id }) => id);
}

/** The leader's hash before and after querying the peers, and its revision afterwards. */
export interface LeaderHashes {
  readonly before: OwnHash;
  readonly after: OwnHash;
  readonly revisionAfter: number;
}

/**
 * The periodic check on the leader: the first member found to be wrong, the leader itself included.
 */
export function corruptMember(
  leaderId: bigint,
  { before, after, revisionAfter }: LeaderHashes,
  peers: readonly PeerHash[],
): bigint | undefined {
  const isSameState =
    before.revision === after.revision && before.compactRevision === after.compactRevision;
  if (isSameState && before.hash !== after.hash) return leaderId;
  for (const { id, answer } of peers) {
    if (answer === undefined) continue;
    // A follower is never ahead of a leader that has just read linearizably.
    if (answer.revision > revisionAfter) return id;
    if (answer.compactRevision > after.compactRevision) return id;
    if (answer.compactRevision === before.compactRevision && answer.hash !== before.hash) {
      return id;
    }
  }
  return undefined;
}

export type CompactHashVerdict =
  /** Some members could not be compared; an older compaction may be conclusive. */
  | { readonly kind: 'incomplete' }
  | { readonly kind: 'equal' }
  /** Members outside of the majority; one id 0n when there is no majority. */
  | { readonly kind: 'corrupt'; readonly ids: readonly bigint[] };

/**
 * Whether a quorum of voters, including the leader, has the leader's data. Otherwise the correct
 * copy is unknown.
 */
export function isOwnOfQuorum(
  own: OwnHash,
  peers: readonly PeerHash[],
  voters: readonly bigint[],
): boolean {
  const equal = peers.filter(({ id }) => voters.includes(id)).filter((peer) => isEqual(own, peer));
  return 1 + equal.length >= Math.floor(voters.length / 2) + 1;
}

/** Also false if the hashes are not comparable. */
export function isEqual(own: OwnHash, { answer }: PeerHash): boolean {
  return answer?.hash === own.hash && answer.compactRevision === own.compactRevision;
}

/** Compares one compaction's digests, treating the majority's as correct. */
export function judgeCompaction(
  leaderId: bigint,
  own: OwnHash,
  peers: readonly PeerHash[],
): CompactHashVerdict {
  const idsByHash = new Map<number, bigint[]>([[own.hash, [leaderId]]]);
  let checked = 0;
  for (const { id, answer } of peers) {
    if (answer === undefined || answer.compactRevision !== own.compactRevision) continue;
    checked++;
    idsByHash.set(answer.hash, [...(idsByHash.get(answer.hash) ?? []), id]);
  }
  if (idsByHash.size === 1) {
    return { kind: checked === peers.length ? 'equal' : 'incomplete' };
  }
  const quorum = Math.floor((peers.length + 1) / 2) + 1;
  const groups = [...idsByHash.values()];
  const majority = groups.find((ids) => ids.length >= quorum);
  if (majority === undefined) return { kind: 'corrupt', ids: [0n] };
  return { kind: 'corrupt', ids: groups.filter((ids) => ids !== majority).flat() };
}
