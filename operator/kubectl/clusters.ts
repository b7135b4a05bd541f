// Finds the cluster or member that a command refers to.

import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import type { EtcdMember } from '../api/etcd-member.ts';
import { podSelector, selectorText } from '../api/labels.ts';
import { decodeCluster, decodeMember } from '../kube/decode.ts';
import type { Workplace } from './command-context.ts';

export async function findClusters(workplace: Workplace): Promise<readonly EtcdCluster[]> {
  return (await workplace.list(workplace.own('etcdclusters'))).map(decodeCluster);
}

/** Without a name, returns the namespace's only cluster. */
export async function findCluster(
  workplace: Workplace,
  name: string | undefined,
): Promise<EtcdCluster> {
  if (name !== undefined) {
    return decodeCluster(await workplace.get(workplace.own(`etcdclusters/${name}`)));
  }
  const all = await findClusters(workplace);
  const [only] = all;
  if (only !== undefined && all.length === 1) return only;
  const names = all.map(({ metadata }) => metadata.name).join(', ');
  throw badArgs(
    only === undefined
      ? `there is no EtcdCluster in the namespace ${workplace.namespace}`
      : `which EtcdCluster is meant: ${names}?`,
  );
}

export async function findMember(
  workplace: Workplace,
  name: string | undefined,
): Promise<EtcdMember> {
  if (name === undefined) throw badArgs('the name of a member is missing');
  return decodeMember(await workplace.get(workplace.own(`etcdmembers/${name}`)));
}

/** A label selector for all member Pods. */
export function podsOf({ metadata }: EtcdCluster): string {
  return selectorText(podSelector(metadata.name));
}
