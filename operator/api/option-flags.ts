// The fields of spec.options that set a flag. A member's arguments and the rules for extraArgs
// follow from this table. A takeover needs no change for a new row: it goes on using extraArgs.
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
  /** Only for a flag that no release has accepted in extraArgs. Otherwise extraArgs wins. */
  readonly isRefusedAsArgument?: true;
}

const REFUSED = { isRefusedAsArgument: true } as const;

/** Append new rows: another order of the arguments would roll every cluster. */
export const OPTION_FLAGS: readonly OptionFlag[] = [
  { field: 'quotaBackendBytes', flag: 'quota-backend-bytes', unit: 'bytes', ...REFUSED },
  { field: 'autoCompactionMode', flag: 'auto-compaction-mode', unit: 'text', ...REFUSED },
  { field: 'autoCompactionRetention', flag: 'auto-compaction-retention', unit: 'text', ...REFUSED },
  { field: 'snapshotCount', flag: 'snapshot-count', unit: 'number', ...REFUSED },
  { field: 'heartbeatInterval', flag: 'heartbeat-interval', unit: 'milliseconds', ...REFUSED },
  { field: 'electionTimeout', flag: 'election-timeout', unit: 'milliseconds', ...REFUSED },
  { field: 'maxRequestBytes', flag: 'max-request-bytes', unit: 'number', ...REFUSED },
  { field: 'logLevel', flag: 'log-level', unit: 'text', ...REFUSED },
];
