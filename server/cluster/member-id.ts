// Derives member and cluster ids: the first eight bytes, big endian, of SHA-1 sums that are the
// same on every bootstrapping member. etcd: server/etcdserver/api/membership/member.go, cluster.go.
import { createHash } from 'node:crypto';
import { utf8Bytes } from '../../lib/base/bytes.ts';

/**
 * `token` is --initial-cluster-token in a new cluster. A member added later has an empty token and
 * includes the Unix time, so that reused URLs get a new id.
 */
export function memberIdOf(
  peerUrls: readonly string[],
  token: string,
  unixSeconds?: number,
): bigint {
  const time = unixSeconds === undefined ? '' : String(unixSeconds);
  return firstBytes(utf8Bytes([...peerUrls].sort().join('') + token + time));
}

/** The id of a cluster that starts with these members. */
export function clusterIdOf(memberIds: readonly bigint[]): bigint {
  const sorted = [...memberIds].sort((a, b) => (a < b ? -1 : 1));
  const bytes = new Uint8Array(8 * sorted.length);
  const view = new DataView(bytes.buffer);
  sorted.forEach((id, i) => {
    view.setBigUint64(8 * i, id);
  });
  return firstBytes(bytes);
}

function firstBytes(input: Uint8Array): bigint {
  const sum = createHash('sha1').update(input).digest();
  return new DataView(sum.buffer, sum.byteOffset).getBigUint64(0);
}

/**
 * The ID of a cluster that was restored with `--bump-revision auto`. Its members thus accept none of
 * the old cluster, and archive to a folder of their own. The upper half remains that of
 * `clusterId`, which shows that both come from the same flags. Not in etcd.
 */
export function restoredClusterId(clusterId: bigint, source: string): bigint {
  return clusterId ^ (firstBytes(utf8Bytes(source)) >> 32n);
}

/** The hexadecimal digits with which a cluster's ID and those of its restores begin. */
export function familyOf(clusterId: bigint): string {
  return (clusterId >> 32n).toString(16);
}
