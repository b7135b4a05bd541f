// Goal: the operator reads the connected clients from a member's metrics, whatever their names.
// A failure means a CA rotation that waits without saying for whom.
import { expect, it } from 'vitest';
import { MetricRegistry } from '../../../lib/base/metrics.ts';
import { parseLoaded } from '../../../operator/member/loaded-certificates.ts';

it.each(['coredns', 'system:node {a}, b=c', ''])('reads a client named "%s"', (name) => {
  const client = { issuer: 'ab12', name, address: 'fd00::7' };
  const registry = new MetricRegistry();
  const labels = { endpoint: 'client', ...client };
  registry.gauge('etcd_server_tls_connected_client_info', 'Clients.', labels).set(1);
  expect(parseLoaded(registry.print()).clients).toEqual([client]);
});
