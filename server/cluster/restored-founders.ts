// Decides whether another founder of a restored cluster has the same history as this member. IDs
// cannot tell: etcd's follow from the flags alone, so a machine that has missed the restore, or was
// restored from another file, has the right ones. The evidence is who has published its client
// URLs, which a member does through the log before it first serves. See ADR 31.

import type { Member } from './member.ts';

interface Founder {
  readonly id: bigint;
  readonly clusterId: bigint;
  /** A fingerprint of the restored data. Go etcd and earlier releases have none. */
  readonly source?: string | undefined;
}

/**
 *   sibling    it comes from the same restore
 *   ahead      it has served, which this member does not know: only a leader can prove that
 *   otherData  it was restored from other data
 *   earlier    its cluster had served with this member before this member was restored
 *   otherId    it has another cluster ID
 */
export type Kinship = 'sibling' | 'ahead' | 'otherData' | 'earlier' | 'otherId';

/** `members` is the peer's own list. */
export function kinshipOf(
  own: Founder & { readonly hasVoted: boolean },
  peer: Founder & { readonly members: readonly Member[] },
): Kinship {
  if (peer.clusterId !== own.clusterId) return 'otherId';
  if (peer.source !== undefined && peer.source !== own.source) return 'otherData';
  const published = peer.members.filter(hasPublished).map(({ id }) => id);
  // A late machine is unpublished in the cluster that its siblings have begun.
  if (!own.hasVoted) return published.includes(own.id) ? 'earlier' : 'sibling';
  return published.includes(peer.id) ? 'ahead' : 'sibling';
}

export function hasPublished({ clientUrls }: Member): boolean {
  return clientUrls.length > 0;
}
