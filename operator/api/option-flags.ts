// The fields of spec.options that set a flag. A member's arguments and the rules for extraArgs
// follow from this table.
import type { ResolvedSpec } from './etcd-cluster.ts';
import type { EtcdSetting } from './gen/etcd-flags.ts';

export interface OptionFlag {
  readonly field: keyof ResolvedSpec['options'];
  readonly flag: EtcdSetting;
  /**
   * What the flag takes. The field has a quantity for bytes, and a duration for milliseconds.
   * A flag that takes a duration with its unit, as most do, needs `text`.
   */
  readonly unit: 'bytes' | 'milliseconds' | 'number' | 'text';
}

/** Append new rows: another order of the arguments would roll every cluster. */
export const OPTION_FLAGS: readonly OptionFlag[] = [
  { field: 'quotaBackendBytes', flag: 'quota-backend-bytes', unit: 'bytes' },
  { field: 'autoCompactionMode', flag: 'auto-compaction-mode', unit: 'text' },
  { field: 'autoCompactionRetention', flag: 'auto-compaction-retention', unit: 'text' },
  { field: 'snapshotCount', flag: 'snapshot-count', unit: 'number' },
  { field: 'heartbeatInterval', flag: 'heartbeat-interval', unit: 'milliseconds' },
  { field: 'electionTimeout', flag: 'election-timeout', unit: 'milliseconds' },
  { field: 'maxRequestBytes', flag: 'max-request-bytes', unit: 'number' },
  { field: 'logLevel', flag: 'log-level', unit: 'text' },
];
