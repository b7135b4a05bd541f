// Turns successive texts of /metrics into the points of the console's charts. Pure.
import type { MetricPoint } from './api.ts';
import { METRIC_POINTS_MAX } from './limits.ts';

interface Sample {
  readonly timeMs: number;
  /** The metrics without labels; of a repeated name, the last value. */
  readonly values: ReadonlyMap<string, number>;
  /** By histogram and upper bound, summed over other labels. */
  readonly buckets: ReadonlyMap<string, ReadonlyMap<number, number>>;
}

export class MetricHistory {
  /** The oldest first. */
  readonly points: MetricPoint[] = [];
  #last: Sample | undefined;

  add(timeMs: number, text: string): void {
    const sample = parse(timeMs, text);
    const last = this.#last;
    this.#last = sample;
    // After the clock was set back, earlier points would lie in the future.
    if (last === undefined || timeMs <= last.timeMs) this.points.length = 0;
    else if (this.points.push(pointOf(last, sample)) > METRIC_POINTS_MAX) this.points.shift();
  }
}

function parse(timeMs: number, text: string): Sample {
  const values = new Map<string, number>();
  const buckets = new Map<string, Map<number, number>>();
  for (const [, name = '', value] of text.matchAll(/^(\w+) (\S+)$/gm))
    values.set(name, Number(value));
  for (const [, name = '', le, count] of text.matchAll(
    /^(etcd_\w+)_bucket\{.*\ble="([^"]+)".*\} (\S+)$/gm,
  )) {
    const bound = le === '+Inf' ? Number.POSITIVE_INFINITY : Number(le);
    const counts = buckets.get(name) ?? new Map<number, number>();
    buckets.set(name, counts.set(bound, (counts.get(bound) ?? 0) + Number(count)));
  }
  return { timeMs, values, buckets };
}

function pointOf(before: Sample, now: Sample): MetricPoint {
  const gauge = (name: string): number => now.values.get(name) ?? 0;
  const growth = (name: string): number =>
    Math.max(gauge(name) - (before.values.get(name) ?? 0), 0);
  const rate = (name: string): number => (growth(name) * 1000) / (now.timeMs - before.timeMs);
  const percentiles = (name: string): number[] => {
    const counts = [...(now.buckets.get(name) ?? [])].map(([bound, count]) => ({
      bound,
      count: count - (before.buckets.get(name)?.get(bound) ?? 0),
    }));
    const total = counts.at(-1)?.count ?? 0;
    return total > 0
      ? [0.5, 0.9, 0.99].map((share) => 1000 * valueAtRank(counts, share * total))
      : [];
  };
  return {
    timeMs: now.timeMs,
    leaderChanges: growth('etcd_server_leader_changes_seen_total'),
    hasLeader: gauge('etcd_server_has_leader') === 1,
    requestLatency: percentiles('etcd_server_request_duration_seconds'),
    fsync: percentiles('etcd_disk_wal_fsync_duration_seconds'),
    commitLatency: percentiles('etcd_disk_backend_commit_duration_seconds'),
    putRate: rate('etcd_mvcc_put_total'),
    readRate: rate('etcd_mvcc_range_total'),
    cpu: rate('process_cpu_seconds_total'),
    keys: gauge('etcd_debugging_mvcc_keys_total'),
    databaseSize: gauge('etcd_mvcc_db_total_size_in_bytes'),
    quotaBytes: gauge('etcd_server_quota_backend_bytes'),
    watchers: gauge('etcd_debugging_mvcc_watcher_total'),
    memory: gauge('process_resident_memory_bytes'),
    pending: gauge('etcd_server_proposals_pending'),
  };
}

/** Interpolates within a cumulative bucket. In the last, which is open, it is the lower bound. */
function valueAtRank(counts: readonly { bound: number; count: number }[], rank: number): number {
  let low = { bound: 0, count: 0 };
  for (const high of counts) {
    if (!Number.isFinite(high.bound)) break;
    if (high.count >= rank) {
      return low.bound + ((high.bound - low.bound) * (rank - low.count)) / (high.count - low.count);
    }
    low = high;
  }
  return low.bound;
}
