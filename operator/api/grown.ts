// Applies the sizes that storage.autoGrow has raised. They are stored in the status, so that the
// user's spec is not modified, and override the spec wherever members are built. A spec with equal
// or larger values takes precedence again.
import { defaultQuota } from './default-quota.ts';
import { resolveSpec } from './defaults.ts';
import type { EtcdCluster, EtcdClusterStatus, ResolvedSpec } from './etcd-cluster.ts';
import { parseQuantity } from './quantity.ts';

/** The desired state: the spec with its default quota, overridden by grown sizes. */
export function grownSpec(cluster: EtcdCluster): ResolvedSpec {
  const spec = resolveSpec(cluster.spec);
  const { size, quotaBackendBytes = defaultQuota(cluster) } = grownAbove(cluster) ?? {};
  return {
    ...spec,
    ...(size === undefined ? {} : { storage: { ...spec.storage, size } }),
    ...(quotaBackendBytes === undefined ? {} : { options: { ...spec.options, quotaBackendBytes } }),
  };
}

/** Undefined if the spec's values are at least as large. */
export function grownAbove({ spec, status }: EtcdCluster): EtcdClusterStatus['grown'] {
  const { size = '0', quotaBackendBytes = '0', since } = status?.grown ?? {};
  const { storage, options } = resolveSpec(spec);
  const isLarger = isAbove(size, storage.size);
  const isRaised = isAbove(
    quotaBackendBytes,
    options.quotaBackendBytes ?? status?.defaultQuota ?? '0',
  );
  if (since === undefined || !(isLarger || isRaised)) return undefined;
  return { ...(isLarger ? { size } : {}), ...(isRaised ? { quotaBackendBytes } : {}), since };
}

function isAbove(grown: string, asked: string): boolean {
  return (parseQuantity(grown) ?? 0) > (parseQuantity(asked) ?? Number.MAX_SAFE_INTEGER);
}
