// Goal: a crowd that is larger than a slice gets each event once and in order, in bounded slices,
// and nobody starves. Method: thousands of watchers of busy, rare and quiet keys resume during
// writes. A failure means lost events, a stalled member or a watcher that never catches up.
import { expect, it } from 'vitest';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { Prng } from '../../../lib/base/prng.ts';
import { WATCH_STEP_WATCHERS } from '../../../server/mvcc/limits.ts';
import { WATCH_STEP_CANDIDATES } from '../../../server/mvcc/watch/catch-up-order.ts';
import { WATCH_STEP_DELIVERIES } from '../../../server/mvcc/watch/watch-catch-up.ts';
import { SimBackend } from '../../sim/sim-backend.ts';
import { openStore, put } from '../../support/mvcc-harness.ts';
import { RecordingSink, request } from './watch-harness.ts';

it.each([1, 2, 3])('a crowd gets exactly its events, with seed %i', (seed) => {
  const random = new Prng(seed);
  const store = openStore(new SimBackend());
  const written = new Map<string, number[]>();
  const write = (): void => {
    // Quiet stretches alternate with busy ones, and one revision is longer than a slice.
    const isBusy = store.revision % 1000 > 950;
    const count = store.revision === 1500 ? 1500 : 1 + random.below(3);
    const keys = new Set(Array.from({ length: count }, () => `k${random.below(20_000)}`));
    const txn = store.beginWrite();
    if (isBusy) keys.add('busy');
    for (const key of keys) txn.put(utf8Bytes(key), utf8Bytes('x'), 0n);
    const revision = txn.end();
    for (const key of keys) written.set(key, [...(written.get(key) ?? []), revision]);
  };
  while (store.revision < 4000) write();
  let deliveries = 0;
  const watchers = Array.from({ length: 10_000 }, (_, i) => {
    const key = random.below(5) === 0 ? 'busy' : `k${i}`;
    const startRevision = random.below(2) === 0 ? 2 : 2 + random.below(3990);
    const seen: number[] = [];
    const sink = new RecordingSink();
    sink.send = ({ events }) => {
      deliveries += events.length;
      for (const { modRevision } of events) seen.push(modRevision);
    };
    store.watchHub.open(sink).create(request(key, { startRevision }));
    return { key, startRevision, seen };
  });
  for (let slices = 0; store.watchHub.hasWork; slices++) {
    expect(slices).toBeLessThan(1000);
    write();
    deliveries = 0;
    store.watchHub.step();
    expect(deliveries).toBeLessThanOrEqual(WATCH_STEP_DELIVERIES + WATCH_STEP_WATCHERS);
  }
  const wrong = watchers.filter(({ key, startRevision, seen }) => {
    const due = (written.get(key) ?? []).filter((revision) => revision >= startRevision);
    return due.join() !== seen.join();
  });
  expect(wrong.slice(0, 1)).toEqual([]);
});

it('a watcher catches up although others keep starting just behind it', () => {
  const store = openStore(new SimBackend());
  for (let i = 0; i < 16_000; i++) put(store, 'a', 'x');
  const stream = store.watchHub.open(new RecordingSink());
  stream.create(request('a', { startRevision: 5000 }));
  for (let slices = 0; stream.syncedCount === 0; slices++) {
    expect(slices).toBeLessThan(100);
    const other = store.watchHub.open(new RecordingSink());
    other.create(request('b', { startRevision: 2 }));
    store.watchHub.step();
    other.close();
  }
});

it('a busy crowd catches up during writes, and leaves turns to a watcher further back', () => {
  const store = openStore(new SimBackend());
  for (let i = 0; i < 5000; i++) put(store, i === 3000 ? 'b' : 'a', 'x');
  const crowd = store.watchHub.open({ isFull: () => false, send: () => undefined });
  for (let i = 0; i < 4000; i++) crowd.create(request('a', { startRevision: 4900 }));
  const far = new RecordingSink();
  store.watchHub.open(far).create(request('b', { startRevision: 2 }));
  far.take();
  for (let slices = 0; store.watchHub.step(); slices++) {
    expect(slices).toBeLessThan(far.sent.length === 0 ? 100 : 1000);
    store.watchHub.together(() => {
      for (let i = 0; i < 10; i++) put(store, 'a', 'x');
    });
  }
});

it('starves no part of a list of ready watchers that is longer than a step examines', () => {
  const store = openStore(new SimBackend());
  for (let i = 0; i < 100; i++) put(store, 'a', 'x');
  const crowd = store.watchHub.open({ isFull: () => false, send: () => undefined });
  const sink = new RecordingSink();
  const late = store.watchHub.open(sink);
  for (let i = 0; i < 2 * WATCH_STEP_CANDIDATES; i++) {
    crowd.create(request('a', { startRevision: 2 }));
    if (i === 1.5 * WATCH_STEP_CANDIDATES) late.create(request('a', { startRevision: 2 }));
  }
  sink.take();
  // The writes outrun the crowd, so none of it leaves the list.
  for (let steps = 0; sink.sent.length === 0; steps++) {
    expect(steps).toBeLessThan(500);
    for (let i = 0; i < 20; i++) put(store, 'a', 'x');
    store.watchHub.step();
  }
});
