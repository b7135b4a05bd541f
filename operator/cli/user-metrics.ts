// EtcdUser metrics, read from the objects at each scrape.

import { findCondition } from '../api/conditions.ts';
import type { EtcdUser } from '../api/etcd-user.ts';
import { parseTime } from '../api/time.ts';
import { gauge, type Metric } from './metric.ts';

export function userMetrics(users: Iterable<EtcdUser>): readonly Metric[] {
  const ready = gauge(
    'etcd_ts_user_ready',
    '1 when an EtcdUser matches its spec in etcd, and its Secret exists.',
  );
  const expiry = gauge(
    'etcd_ts_user_certificate_expiry_timestamp_seconds',
    'When the certificate of an EtcdUser expires.',
  );
  for (const { metadata, spec, status } of users) {
    const { namespace = 'default', name } = metadata;
    const labels = { namespace, name: spec.clusterName, user: name };
    const isReady = findCondition(status?.conditions, 'Ready')?.status === 'True';
    ready.set(labels, isReady ? 1 : 0);
    const endMs = parseTime(status?.expires);
    if (endMs !== undefined) expiry.set(labels, endMs / 1000);
  }
  return [ready, expiry];
}
