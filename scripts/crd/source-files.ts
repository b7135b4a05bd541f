// Generates the inputs of the operator/api schemas: Kubernetes' core types and etcd's flags.
import { coreTypesFile } from './core-types.ts';
import { etcdFlagsFile } from './etcd-flags.ts';

export function sourceFiles(): ReadonlyMap<string, string> {
  return new Map([
    ['operator/api/gen/core-types.ts', coreTypesFile()],
    ['operator/api/gen/etcd-flags.ts', etcdFlagsFile()],
  ]);
}
