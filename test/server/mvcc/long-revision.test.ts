// Goal: a long revision is read once for all watchers of a stream. Method: a stream that takes one
// response at a time, and a backend that counts records. A failure means seconds of processor time
// for one delete.

import { describe, expect, it, vi } from 'vitest';
import type { MvccStore } from '../../../server/mvcc/store.ts';
import { SimBackend } from '../../sim/sim-backend.ts';
import { compact, openStore, put, remove } from '../../support/mvcc-harness.ts';
import { RecordingSink, request } from './watch-harness.ts';

describe('a long revision under the watchers of one stream', () => {
  const WATCHERS = 20;
  const KEYS = 300;

  /** The stream takes one response at a time. Returns the events with a previous value of each. */
  function deleteAll(between: (store: MvccStore) => void) {
    const backend = new SimBackend();
    const store = openStore(backend, { loadedBytesMax: 1, streamedBytesMin: 1 });
    const sink = new RecordingSink();
    const stream = store.watchHub.open(sink);
    for (let n = 10; n < 10 + WATCHERS; n++) {
      for (let i = 0; i < KEYS; i++) put(store, `${n}/${i}`, 'v'.repeat(100 * n));
    }
    const startRevision = remove(store, '0', 'a') && store.revision;
    for (let n = 10; n < 10 + WATCHERS; n++) {
      stream.create(request(`${n}/`, { end: `${n}0`, prevKv: true, startRevision }));
    }
    sink.take();
    sink.capacity = 1;
    const scans = vi.spyOn(backend, 'scanRevisions');
    const counts: number[] = [];
    while (counts.length < WATCHERS) {
      while (store.watchHub.step());
      const [{ events, streamed }] = sink.take();
      const all = streamed === undefined ? events : [...streamed.batches(streamed.whole)].flat();
      expect(all).toHaveLength(KEYS);
      counts.push(all.filter(({ prevKv }) => prevKv !== undefined).length);
      if (counts.length === 1) between(store);
      stream.drained();
    }
    return { counts, records: scans.mock.results.flatMap(({ value }) => value).length };
  }

  it('is measured once, however often the stream is full', () => {
    const { counts, records } = deleteAll(() => undefined);
    expect(counts).toEqual(Array(WATCHERS).fill(KEYS));
    expect(records).toBeLessThan(4 * WATCHERS * KEYS);
  });

  it('is measured again after a compaction has taken its previous values', () => {
    const { counts } = deleteAll((store) => compact(store, store.revision));
    expect(counts).toEqual([KEYS, ...Array(WATCHERS - 1).fill(0)]);
  });
});
