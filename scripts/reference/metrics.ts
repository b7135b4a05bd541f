// Generates the member metrics page by scraping a running member, so that it lists only metrics
// that exist.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EtcdClient } from '../../client/client.ts';
import { MetricRegistry } from '../../lib/base/metrics.ts';
import { createArchiveMetrics } from '../../server/archive/metrics.ts';
import { TransportMetrics } from '../../server/cluster/transport/transport-metrics.ts';
import { startServer } from '../../server/embed/start-server.ts';
import { describeMetrics } from '../crd/metrics-page.ts';
import { entry, page } from './markdown.ts';
import { ABSENT_METRICS, DIFFERENT_METRICS } from './metric-differences.ts';

const INTRODUCTION = `\`/metrics\` serves them on the client port and on \`--listen-metrics-urls\`. [Monitoring](../monitoring.md) says which to watch; the
operator has [its own](../operator/metrics.md). These appear with the first event that they count:
\`etcd_debugging_server_alarms\`, \`etcd_server_learner_promote_failures\`, \`etcd_server_tls_connected_client_info\`, \`etcd_server_tls_handshakes_total\` and \`etcd_server_tls_last_handshake_timestamp_seconds\`.
Those of peers, users, quotas, the audit log and the archive exist while these features are in use.`;

export async function metricsPage(): Promise<string> {
  const lines = [await scrape(), archiveMetrics(), peerMetrics()]
    .flatMap((text) => describeMetrics(text))
    .map(({ name, type, help }) => entry(name, [type], help));
  return page('Metrics of a member', INTRODUCTION, [
    '',
    ...new Set(lines.sort()),
    ...section('Different from etcd 3.7', DIFFERENT_METRICS),
    ...section('Only in etcd 3.7', ABSENT_METRICS),
  ]);
}

function section(title: string, notes: Readonly<Record<string, string>>): string[] {
  return [
    '',
    `## ${title}`,
    '',
    ...Object.entries(notes).map(([name, note]) => `- \`${name}\`: ${note}`),
  ];
}

function peerMetrics(): string {
  const registry = new MetricRegistry();
  new TransportMetrics(registry, 1n).of(2n);
  return registry.print();
}

/** Some exist only once the leader has surveyed an encrypted archive. */
function archiveMetrics(): string {
  const registry = new MetricRegistry();
  const metrics = createArchiveMetrics(registry);
  metrics.showRanges([{ fromMs: 0, untilMs: 0 }]);
  metrics.showKeys([{ recipients: [], untilMs: 0 }]);
  return registry.print();
}

async function scrape(): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-ts-metrics-'));
  const server = await startServer({
    flags: {
      'data-dir': join(folder, 'data'),
      'archive-url': `file://${join(folder, 'archive')}`,
      'archive-verify': false,
      'listen-client-urls': 'http://127.0.0.1:0',
      'advertise-client-urls': 'http://127.0.0.1:0',
      'listen-peer-urls': 'https://127.0.0.1:0',
      'peer-auto-tls': true,
      'audit-log-path': join(folder, 'audit.log'),
      'bcrypt-cost': 4,
      metrics: 'extensive',
    },
  });
  const client = new EtcdClient({ endpoints: server.clientUrls });
  const get = async (path: string, headers = {}): Promise<string> =>
    (await fetch(`${server.clientUrls[0]}${path}`, { headers })).text();
  try {
    await client.kv.put('key', 'value');
    await client.tenants.setQuota('key', { maxKeys: 10 });
    await client.auth.userAdd('root', 'root');
    await client.auth.userGrantRole('root', 'root');
    await client.auth.enable();
    const root = new EtcdClient({
      endpoints: server.clientUrls,
      credentials: { user: 'root', password: 'root' },
    });
    // Only root sees the series of users.
    const authorization = (await root.caller.tokens?.token()) ?? '';
    await root.tenants.settings().finally(() => root.close());
    await get('/readyz');
    return await get('/metrics', { authorization });
  } finally {
    client.close();
    await server.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}
