// Warns of a memory limit that a member cannot stay within. It is not refused: a cluster with
// little load runs in less, and clusters of earlier releases must stay valid.

import { MEMORY_LIMIT_BYTES_MIN } from '../../../lib/base/memory-budget.ts';
import { DEFAULTS } from '../../api/defaults.ts';
import type { EtcdCluster } from '../../api/etcd-cluster.ts';
import { recordOf } from '../../api/pod-rules.ts';
import { formatBytes, parseAmount } from '../../api/quantity.ts';
import { type Action, warning } from '../../model/action.ts';

/** One event for each generation of the spec. */
export function noteMemoryLimit({ metadata, spec, status }: EtcdCluster): readonly Action[] {
  const { memory: limit } = recordOf(spec.resources?.['limits']);
  if (limit === undefined || status?.observedGeneration === metadata.generation) return [];
  const limitBytes = parseAmount(String(limit));
  const { medium, size = DEFAULTS.storageSize } = spec.storage ?? {};
  const volumeBytes = medium === 'Memory' ? parseAmount(String(size)) : 0;
  const neededBytes = MEMORY_LIMIT_BYTES_MIN + volumeBytes;
  const volume = volumeBytes > 0 ? ' with its volume in memory' : '';
  // Kubernetes treats 0 as no limit.
  if (!(limitBytes > 0 && limitBytes < neededBytes)) return [];
  const message =
    `resources.limits.memory is ${limit}, and a member under load needs ` +
    `${formatBytes(neededBytes)} or more${volume}: raise it, or members may be killed`;
  return [{ kind: 'recordEvent', event: warning('MemoryLimitTooSmall', message) }];
}
