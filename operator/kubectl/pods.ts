// Finds the Pods of a cluster.
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { podSelector, selectorText } from '../api/labels.ts';

/** A label selector for all member Pods. */
export function podsOf({ metadata }: EtcdCluster): string {
  return selectorText(podSelector(metadata.name));
}
