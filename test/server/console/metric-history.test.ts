// The points of the charts describe their own interval, and their number is bounded.
import { expect, it } from 'vitest';
import { MetricRegistry } from '../../../lib/base/metrics.ts';
import { MetricHistory } from '../../../server/console/metric-history.ts';

it('computes rates and percentiles over all labels, and keeps 15 minutes', () => {
  const [registry, history] = [new MetricRegistry(), new MetricHistory()];
  const latency = (type: string) =>
    registry.histogram('etcd_server_request_duration_seconds', '', [1, 2], {
      type,
      success: 'true',
    });
  latency('Put').observe(9);
  history.add(0, registry.print());
  for (let i = 0; i < 50; i++) {
    latency('Range').observe(0.5);
    latency('Put').observe(1.5);
  }
  registry.counter('etcd_mvcc_put_total', '').add(50);
  history.add(5000, registry.print());
  expect(history.points).toMatchObject([{ putRate: 10, requestLatency: [1000, 1800, 1980] }]);
  for (let i = 2; i <= 200; i++) history.add(i * 5000, registry.print());
  expect(history.points[0]).toMatchObject({ timeMs: 105_000, putRate: 0, requestLatency: [] });
});
