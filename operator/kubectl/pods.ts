// Finds the Pods of a cluster.
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { podSelector, selectorText } from '../api/labels.ts';

/** A selector of all its members. */
export function podsOf({ metadata }: EtcdCluster): string {
  return selectorText(podSelector(metadata.name));
}
