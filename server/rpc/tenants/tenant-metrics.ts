// Exposes usage by user and prefix. Only the users with the most requests since the last scrape and
// the fullest quotas get series, so the number of series is bounded.

import { utf8Text } from '../../../lib/base/bytes.ts';
import type { Labels, MetricRegistry } from '../../../lib/base/metrics.ts';
import type { QuotaUsage, UserUsage } from '../../../lib/proto/gen/tenants.ts';
import type { TenantReports } from './tenant-reports.ts';

/** Users and prefixes with series of their own: about a thousand series in all. */
const LABELS_MAX = 100;

/** A longer user name does not become a label. */
const LABEL_LENGTH_MAX = 256;

const USER_SERIES = [
  ['requests', 'counter', 'etcd_tenant_requests_total', 'Requests of a user.'],
  ['refused', 'counter', 'etcd_tenant_refused_total', 'Requests that got ResourceExhausted.'],
  ['receivedBytes', 'counter', 'etcd_tenant_received_bytes_total', 'Bytes received from a user.'],
  ['sentBytes', 'counter', 'etcd_tenant_sent_bytes_total', 'Bytes sent to a user.'],
  ['watchers', 'gauge', 'etcd_tenant_watchers', 'Watchers of a user on this member.'],
  ['leases', 'gauge', 'etcd_tenant_leases', 'Leases of a user in the cluster.'],
  ['queued', 'gauge', 'etcd_tenant_queued_requests', 'Requests that wait for their turn.'],
] as const;

const QUOTA_SERIES = [
  ['usedBytes', 'etcd_quota_used_bytes', 'Bytes of keys and values under a prefix.'],
  ['usedKeys', 'etcd_quota_used_keys', 'Keys under a prefix.'],
  ['maxBytes', 'etcd_quota_max_bytes', 'Quota of a prefix in bytes (0: none).'],
  ['maxKeys', 'etcd_quota_max_keys', 'Quota of a prefix in keys (0: none).'],
] as const;

export function registerTenantMetrics(registry: MetricRegistry, reports: TenantReports): void {
  for (const [, , name] of USER_SERIES) registry.markPrivate(name);
  for (const [, name] of QUOTA_SERIES) registry.markPrivate(name);
  const printed: [name: string, labels: Labels][] = [];
  let before = new Map<string, number>();
  const recent = ({ user, requests }: UserUsage): number => requests - (before.get(user) ?? 0);
  registry.beforePrint(() => {
    for (const [name, labels] of printed.splice(0)) registry.remove(name, labels);
    const users = reports.usage().filter(({ user }) => user.length <= LABEL_LENGTH_MAX);
    for (const usage of highest(users, recent)) {
      const labels = { user: usage.user };
      for (const [field, kind, name, help] of USER_SERIES) {
        registry[kind](name, help, labels).value = usage[field];
        printed.push([name, labels]);
      }
    }
    before = new Map(users.map(({ user, requests }) => [user, requests]));
    for (const quota of highest(reports.settings().quotas, fullness)) {
      const labels = { prefix: utf8Text(quota.prefix) };
      for (const [field, name, help] of QUOTA_SERIES) {
        registry.gauge(name, help, labels).set(quota[field]);
        printed.push([name, labels]);
      }
    }
  });
}

function highest<T>(items: readonly T[], score: (item: T) => number): T[] {
  return items.toSorted((a, b) => score(b) - score(a)).slice(0, LABELS_MAX);
}

function fullness({ usedBytes, maxBytes, usedKeys, maxKeys }: QuotaUsage): number {
  return Math.max(maxBytes && usedBytes / maxBytes, maxKeys && usedKeys / maxKeys);
}
