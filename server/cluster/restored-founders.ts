// Decides whether another founder of a restored cluster has the same history as this member. IDs
// cannot tell: etcd's follow from the flags alone, so a machine that has missed the restore, or was
// restored from another file, has the right ones. The evidence is who has published its client
// URLs, which a member does through the log before it first serves. See ADR 31.

import type { Member } from './member.ts';

interface Founder {
  readonly id: bigint;
  readonly clusterId: bigint;
  /** Go etcd and earlier releases have none. */
  readonly lineage?: Lineage | undefined;
}

export interface Lineage {
  /** A fingerprint of the restored data; empty for a lone member. */
  readonly source: string;
  /** Each restored directory draws a random mark, and collects those of its siblings. */
  readonly marks: readonly string[];
}

/**
 *   sibling    it comes from the same restore
 *   ahead      it has served, but has no mark of this restore: only a leader can prove that
 *   otherData  it was restored from other data
 *   earlier    its cluster had served with this member before this member was restored
 *   otherId    it has another cluster ID
 */
export type Kinship = 'sibling' | 'ahead' | 'otherData' | 'earlier' | 'otherId';

/**
 * `members` is the list of the machine at the peer's URL, which may be another member by now.
 * `hasBegun` means that this member's log has an entry beyond the restore.
 */
export function kinshipOf(
  own: Founder & { readonly hasBegun: boolean },
  peer: Founder & { readonly members: readonly Member[] },
): Kinship {
  if (peer.clusterId !== own.clusterId) return 'otherId';
  const { source = own.lineage?.source, marks = [] } = peer.lineage ?? {};
  if (source !== own.lineage?.source) return 'otherData';
  // Two members that have each met a quorum have a mark in common.
  if (marks.some((mark) => own.lineage?.marks.includes(mark))) return 'sibling';
  if (!own.hasBegun) return isAwaited(peer.members, own.id) ? 'sibling' : 'earlier';
  return isAwaited(peer.members, peer.id) ? 'sibling' : 'ahead';
}

/** A founder is in the list from the start, and stays unpublished until it first serves. */
function isAwaited(members: readonly Member[], id: bigint): boolean {
  return members.some((member) => member.id === id && !hasPublished(member));
}

export function hasPublished({ clientUrls }: Member): boolean {
  return clientUrls.length > 0;
}
