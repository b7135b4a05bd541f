// The members of the cluster whose backup a lone member was restored from. Their machines may have
// been restored alone too, and the flags of a start need not name them.

import { utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import { type Member, parseMembers } from './member.ts';

/** A key of the bucket "meta", with a JSON list of members. Go etcd ignores it. */
export const SOURCE_MEMBERS_KEY: Uint8Array = utf8Bytes('sourceMembers');

/** Every machine has this URL by default, so it identifies none. */
const DEFAULT_PEER_URL = 'http://localhost:2380';

export interface SourcePlace {
  /** The source's member whose address this one has taken. */
  readonly id: bigint;
  readonly others: readonly Member[];
}

/** Undefined for a copy at another address, which must leave the source's machines alone. */
export function placeInSource(
  stored: Uint8Array | undefined,
  ownPeerUrls: readonly string[],
): SourcePlace | undefined {
  const members = stored === undefined ? [] : parseMembers(utf8Text(stored));
  const self = members.find(({ peerUrls }) =>
    peerUrls.some((url) => url !== DEFAULT_PEER_URL && ownPeerUrls.includes(url)),
  );
  return self && { id: self.id, others: members.filter((member) => member !== self) };
}
