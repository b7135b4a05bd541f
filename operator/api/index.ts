// Exports the types of the custom resources for programs that create them: `import type {
// EtcdCluster } from 'etcd-ts/operator/api'`.

export type { EtcdCluster, EtcdClusterSpec, EtcdClusterStatus } from './etcd-cluster.ts';
export type { EtcdMember, EtcdMemberSpec, EtcdMemberStatus } from './etcd-member.ts';
