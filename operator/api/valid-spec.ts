// Chooses the spec that a cluster is run from. An invalid spec is not applied, but must not stop
// repairs either, so the operator continues with the last valid spec from the status.
import type { EtcdCluster, EtcdClusterSpec } from './etcd-cluster.ts';
import { withoutInvalidKeys } from './key-rules.ts';
import { problemsText, validateCluster } from './validation.ts';

export interface InvalidSpec {
  readonly problems: string;
  /**
   * The substitute spec. `repaired` is the spec without its invalid map keys, for a cluster that an
   * older operator left without a last valid spec. Other fields may have changed along with these
   * keys, so no running Pod is replaced because of it.
   */
  readonly fallback: 'lastValid' | 'repaired' | 'none';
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
  const isStarted = cluster.status?.clusterID !== undefined;
  const candidates = [
    ['lastValid', last && withSafeguardsOf(cluster.spec, last)],
    ['repaired', isStarted ? withoutInvalidKeys(cluster.spec) : undefined],
  ] as const;
  for (const [fallback, spec] of candidates) {
    if (spec === undefined || validateCluster({ ...cluster, spec }).length > 0) continue;
    return { cluster: { ...cluster, spec }, invalidSpec: { problems, fallback } };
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
