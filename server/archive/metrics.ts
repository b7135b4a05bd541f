// The archive's metrics. They have no equivalent in etcd.

import type { Counter, Gauge, MetricRegistry } from '../../lib/base/metrics.ts';
import type { NeededKey } from './needed-keys.ts';
import type { TimeRange } from './time-ranges.ts';

/** Time ranges that the metrics show, the newest ones: each is two series. */
const RANGES_MAX = 16;

export interface ArchiveMetrics {
  /** 0 on members that do not write the archive. */
  readonly lagSeconds: Gauge;
  readonly writtenBytes: Counter;
  readonly failures: Counter;
  readonly isDenied: Gauge;
  readonly chains: Counter;
  readonly baseSeconds: Gauge;
  readonly verifiedSeconds: Gauge;
  readonly isVerifyFailing: Gauge;
  readonly isEncrypted: Gauge;
  readonly isKeyMissing: Gauge;
  readonly checkedSeconds: Gauge;
  readonly isEndMissing: Gauge;
  readonly removalFailures: Counter;
  /** Replaces the ranges that were shown before. */
  showRanges(ranges: readonly TimeRange[]): void;
  showKeys(keys: readonly NeededKey[]): void;
}

export function createArchiveMetrics(registry: MetricRegistry): ArchiveMetrics {
  return {
    lagSeconds: registry.gauge(
      'etcd_archive_lag_seconds',
      'Age of the oldest write that may be missing in the archive; 0 on members that do not lead.',
    ),
    writtenBytes: registry.counter(
      'etcd_archive_written_bytes_total',
      'Bytes of the raft log that this member has written to the archive.',
    ),
    failures: registry.counter(
      'etcd_archive_failures_total',
      'Failed attempts of this member to write to the archive.',
    ),
    isDenied: registry.gauge(
      'etcd_archive_access_denied',
      'Whether the bucket denied the last attempt of this member to archive its log. 1 if so, 0 otherwise.',
    ),
    chains: registry.counter(
      'etcd_archive_chains_total',
      'Chains begun by this member: each after the first one means a gap in the archive.',
    ),
    baseSeconds: registry.gauge(
      'etcd_archive_base_timestamp_seconds',
      'Unix time of the newest base of the chain that this member wrote last; 0 if none.',
    ),
    verifiedSeconds: registry.gauge(
      'etcd_archive_verified_base_timestamp_seconds',
      'Unix time of the newest base of that chain that was verified by a restore; 0 if none.',
    ),
    isVerifyFailing: registry.gauge(
      'etcd_archive_verification_failing',
      'Whether the last attempt of this member to verify a base and its log failed. 1 if so, 0 otherwise.',
    ),
    isEncrypted: registry.gauge(
      'etcd_archive_encrypted',
      'Whether this member encrypts what it writes to the archive. 1 if so, 0 otherwise.',
    ),
    isKeyMissing: registry.gauge(
      'etcd_archive_key_missing',
      'Whether the last verification could not run because an age identity is missing or wrong. 1 if so, 0 otherwise.',
    ),
    checkedSeconds: registry.gauge(
      'etcd_archive_verified_log_timestamp_seconds',
      'Unix time at which the newest base and the log up to the head were last verified; 0 if never.',
    ),
    isEndMissing: registry.gauge(
      'etcd_archive_end_unrestorable',
      'Whether a restore of the end would be refused because a file is missing or damaged. 1 if so, 0 otherwise.',
    ),
    removalFailures: registry.counter(
      'etcd_archive_delete_failures_total',
      'Failed attempts of this member to delete files of the archive that are no longer needed.',
    ),
    showRanges: rangeGauges(registry),
    showKeys: keyGauges(registry),
  };
}

const FROM = 'etcd_archive_restorable_from_timestamp_seconds';
const UNTIL = 'etcd_archive_restorable_until_timestamp_seconds';
const KEY_UNTIL = 'etcd_archive_key_needed_until_timestamp_seconds';

function keyGauges(registry: MetricRegistry): ArchiveMetrics['showKeys'] {
  const help =
    'Unix time up to which restores need the key of one of these recipients; 0 if the end does. Only on the leader.';
  let shown: readonly NeededKey[] = [];
  const labelsOf = ({ recipients }: NeededKey) => ({ recipients: recipients.join(' ') || 'none' });
  return (keys) => {
    for (const key of shown) registry.remove(KEY_UNTIL, labelsOf(key));
    shown = keys;
    for (const key of shown) {
      registry
        .gauge(KEY_UNTIL, help, labelsOf(key))
        .set(key.untilMs === Infinity ? 0 : key.untilMs / 1000);
    }
  };
}

function rangeGauges(registry: MetricRegistry): ArchiveMetrics['showRanges'] {
  let shownCount = 0;
  return (all) => {
    const newestFirst = all.slice(-RANGES_MAX).reverse();
    for (const [i, { fromMs, untilMs }] of newestFirst.entries()) {
      const labels = { range: String(i) };
      const help = (end: string): string =>
        `Unix time at which a range that can be restored ${end}; range 0 is the newest. Only on the leader.`;
      registry.gauge(FROM, help('begins'), labels).set(fromMs / 1000);
      registry.gauge(UNTIL, help('ends'), labels).set(untilMs / 1000);
    }
    for (let i = newestFirst.length; i < shownCount; i++) {
      for (const name of [FROM, UNTIL]) registry.remove(name, { range: String(i) });
    }
    shownCount = newestFirst.length;
  };
}
