// Goal: members go on under a test's fake timers, and load no RocksDB. Method: a cluster's life
// while no fake timer fires. A hang means a timer that is not from lib/process/real-timers.ts.
import { expect, it, onTestFinished, vi } from 'vitest';
import { startCluster } from '../../../server/testing/index.ts';
import { PATIENT } from '../../support/server-process.ts';

it('elects, writes, watches and expires leases', async () => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  await using cluster = await startCluster({ client: PATIENT });
  await cluster.kill(await cluster.leader());
  const { client } = await cluster.leader();
  expect(vi.getTimerCount()).toBe(0);
  await client.kv.put('a', '', { lease: (await client.leases.grant(600)).id });
  await using watcher = client.watches.open('a', { startRevision: 1, noPut: true });
  await cluster.advance(600_000);
  expect((await watcher[Symbol.asyncIterator]().next()).done).toBe(false);
  expect((await client.kv.get('a')).count).toBe(0);
  expect(JSON.stringify(Reflect.get(process.report.getReport(), 'sharedObjects'))).not.toContain(
    'rocksdb',
  );
});
