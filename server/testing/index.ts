// The public API for tests: `import { startEtcd } from 'etcd-ts/testing'`.

export { type TestHooks, useCluster, useEtcd } from './fixture.ts';
export { startCluster, startEtcd } from './start.ts';
export type {
  ClusterOptions,
  EtcdOptions,
  FailureCode,
  TestCluster,
  TestEtcd,
  TestMember,
  TestServer,
} from './types.ts';
