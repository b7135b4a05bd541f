// Fields shared by a cluster's Services. If no IP family is set, the API server uses Kubernetes'
// primary one. Members always listen on both (etcd-flags.ts).
import type { EtcdClusterSpec } from '../api/etcd-cluster.ts';
import type { Service } from '../api/kube-objects.ts';
import type { ClusterContext } from './context.ts';

type Fields<K extends keyof Service['spec']> = Pick<Service['spec'], K>;

export function familiesOf({
  spec: {
    service: { ipFamilyPolicy, ipFamilies },
  },
}: ClusterContext): Fields<'ipFamilyPolicy' | 'ipFamilies'> {
  return {
    ...(ipFamilyPolicy === undefined ? {} : { ipFamilyPolicy }),
    ...(ipFamilies === undefined ? {} : { ipFamilies }),
  };
}

/** Optional fields of an externally reachable Service. */
export function fromOutside({
  externalTrafficPolicy,
  loadBalancerClass,
  loadBalancerSourceRanges,
}: NonNullable<EtcdClusterSpec['memberServices']>): Fields<
  'externalTrafficPolicy' | 'loadBalancerClass' | 'loadBalancerSourceRanges'
> {
  return {
    ...(externalTrafficPolicy === undefined ? {} : { externalTrafficPolicy }),
    ...(loadBalancerClass === undefined ? {} : { loadBalancerClass }),
    ...(loadBalancerSourceRanges === undefined ? {} : { loadBalancerSourceRanges }),
  };
}
