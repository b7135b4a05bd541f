// The axes of watchers and versions, on a store in memory.
import { expect } from 'vitest';
import { utf8Bytes } from '../../lib/base/bytes.ts';
import { NumberTable } from '../../server/mvcc/number-table.ts';
import type { MvccStore } from '../../server/mvcc/store.ts';
import { RecordingSink, request } from '../server/mvcc/watch-harness.ts';
import { SimBackend } from '../sim/sim-backend.ts';
import { openStore, put } from '../support/mvcc-harness.ts';
import { type Axis, Work } from './axis.ts';

export const WATCHER_AXES: readonly Axis[] = [
  {
    name: 'reads of the store, by the watchers of quiet keys that resume together',
    n: 800,
    cost: (n) =>
      resume(
        n,
        20_000,
        () => 2,
        () => 1,
      ),
  },
  {
    name: 'records read, by the watchers of quiet keys that resume at scattered revisions',
    n: 4,
    cost: (n) =>
      resume(
        n,
        100_000,
        (i) => 2 + (i * 100_000) / n,
        (records) => records.length,
      ),
  },
  {
    name: 'slices before a watcher that is slightly behind is served, by the crowd further back',
    n: 500,
    cost: (n) => {
      const store = storeWith(20_000);
      const crowd = store.watchHub.open({ isFull: () => false, send: () => undefined });
      for (let i = 0; i < n; i++) crowd.create(request('busy', { startRevision: 2 }));
      store.watchHub.step();
      const sink = new RecordingSink();
      store.watchHub.open(sink).create(request('busy', { startRevision: store.revision - 5 }));
      let slices = 0;
      for (; sink.sent.length === 1; slices++) {
        put(store, 'busy', 'x');
        store.watchHub.step();
      }
      return slices;
    },
  },
  {
    name: 'index cells read for the previous values of old events, by the versions of the key',
    n: 10_000,
    cost: (n) => {
      const store = storeWith(n);
      const sink = new RecordingSink();
      store.watchHub.open(sink).create(request('busy', { startRevision: 2, prevKv: true }));
      const work = new Work();
      work.calls(NumberTable.prototype, 'get', () => store.watchHub.step());
      return work.count / sink.sent[1].events.length;
    },
  },
  ...[
    ['a put', 'watched50x', ''],
    ['a deletion beside their keys', 'watched50x', 'watched50y'],
    ['a deletion of all their keys', 'a', 'z'],
  ].map(([write, key, rangeEnd]) => ({
    name: `characters compared to decide whether ${write} waits, by the lagging watchers`,
    n: 1000,
    cost: (n: number) => {
      const store = storeWith(0);
      const stream = store.watchHub.open({ isFull: () => true, send: () => undefined });
      for (let i = 0; i < n; i++) {
        stream.create(request(`watched${i}`));
        put(store, `watched${i}`, 'x');
      }
      const [from, end] = [utf8Bytes(key), utf8Bytes(rangeEnd)];
      const work = new Work();
      work.calls(String.prototype, 'charCodeAt', () => store.watchHub.lag.concerns(from, end));
      return work.count;
    },
  })),
];

function storeWith(versions: number): MvccStore {
  const store = openStore(new SimBackend());
  for (let i = 0; i < versions; i++) put(store, 'busy', 'x');
  store.backend.commit();
  return store;
}

/** The weight of the scans that bring `count` watchers of quiet keys up to date. */
function resume(
  count: number,
  revisions: number,
  startOf: (i: number) => number,
  weigh: (records: unknown[]) => number,
): number {
  const store = storeWith(revisions);
  const stream = store.watchHub.open(new RecordingSink());
  for (let i = 0; i < count; i++)
    stream.create(request(`quiet${i}`, { startRevision: startOf(i) }));
  const work = new Work();
  const catchUp = (): void => {
    while (store.watchHub.step());
  };
  work.calls(store.backend, 'scanRevisions', catchUp, weigh);
  expect(store.stats.slowWatchers).toBe(0);
  return work.count;
}
