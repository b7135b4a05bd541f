// Chooses the spec that a cluster is run from. An invalid spec is not applied, but must not stop
// repairs either, so the operator continues with the last valid spec from the status.
import type { EtcdCluster, EtcdClusterSpec } from './etcd-cluster.ts';
import { problemsText, validateCluster } from './validation.ts';

export interface InvalidSpec {
  readonly problems: string;
  /** The substitute spec. */
  readonly fallback: 'lastValid' | 'none';
}

export interface ValidCluster {
  readonly cluster: EtcdCluster;
  readonly invalidSpec?: InvalidSpec;
}

export function withValidSpec(cluster: EtcdCluster): ValidCluster {
  const found = validateCluster(cluster);
  // A deletion follows the current retention policy, even if the spec is invalid.
  if (found.length === 0 || cluster.metadata.deletionTimestamp !== undefined) return { cluster };
  const problems = problemsText(found);
  const last = lastValidSpec(cluster);
  const former = last && { ...cluster, spec: withSafeguardsOf(cluster.spec, last) };
  if (former !== undefined && validateCluster(former).length === 0) {
    return { cluster: former, invalidSpec: { problems, fallback: 'lastValid' } };
  }
  return { cluster, invalidSpec: { problems, fallback: 'none' } };
}

/** Not validated: the rules may have changed since it was stored. */
export function lastValidSpec({ status }: EtcdCluster): EtcdClusterSpec | undefined {
  return status?.lastValidSpec;
}

/** `paused` and volume retention are honored even in an invalid spec. */
function withSafeguardsOf(written: EtcdClusterSpec, last: EtcdClusterSpec): EtcdClusterSpec {
  const paused = written.paused === true;
  if (written.storage?.retention?.whenScaled !== 'Retain') return { ...last, paused };
  const retention = { ...last.storage?.retention, whenScaled: 'Retain' } as const;
  return { ...last, paused, storage: { ...last.storage, retention } };
}
