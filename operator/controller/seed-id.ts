// The member ID that the first member gets on an empty volume. The planner uses it to distinguish a
// seed whose peer URL was changed from one that started on other data. etcd:
// server/etcdserver/api/membership/member.go computeMemberId.
import { createHash } from 'node:crypto';
import { clusterToken, peerUrl } from '../api/names.ts';
import { encryptionOf } from '../api/tls.ts';
import type { Observed, ObservedObjects } from '../model/observed.ts';

export function seedIdOf({ cluster, members }: ObservedObjects): Pick<Observed, 'seedId'> {
  const member = members.find(({ spec }) => spec.seed)?.metadata.name;
  if (member === undefined || cluster.status?.clusterID !== undefined) return {};
  const { name, namespace = 'default', uid = '' } = cluster.metadata;
  const url = peerUrl({ cluster: name, namespace, member, encrypted: encryptionOf(cluster) });
  const token = cluster.status?.clusterToken ?? clusterToken(namespace, name, uid);
  const digest = createHash('sha1').update(url).update(token).digest();
  return { seedId: digest.readBigUInt64BE().toString(16) };
}
