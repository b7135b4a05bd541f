// Goal: a compaction that is stopped by a crash at any point is finished after the restart with the
// same result, and what may be read is never in doubt. Method: one history, compacted with a crash
// after every possible number of slices and at every commit between them; the end result is
// compared with the undisturbed run. A failure means: members would keep different records, or a
// restart would lose or revive keys.

import { describe, expect, it } from 'vitest';
import type { MvccStore } from '../../../server/mvcc/store.ts';
import { SimBackend } from '../../sim/sim-backend.ts';
import { compact, hashKv, openStore, put, range, remove } from '../../support/mvcc-harness.ts';

const COMPACT_AT = 22;

/**
 * 30 revisions of 5 keys; "gone" is deleted before the compact revision, "late" exactly at it,
 * "new" comes after.
 */
function fill(store: MvccStore): void {
  put(store, 'late', 'x');
  put(store, 'gone', 'x');
  for (let i = 0; i < 16; i++) put(store, `k${i % 3}`, String(i));
  remove(store, 'gone');
  put(store, 'k0', 'last before');
  remove(store, 'late');
  for (let i = 0; i < 8; i++) put(store, i % 2 === 0 ? 'new' : 'k1', `after ${i}`);
}

function dump(store: MvccStore, backend: SimBackend): unknown {
  const reads: unknown[] = [];
  for (let revision = store.compactRevision; revision <= store.revision; revision++) {
    reads.push(range(store, '\0', '\0', revision));
  }
  return {
    reads,
    records: backend.records().map((r) => [r.main, r.sub, r.tombstone]),
    compactRevision: store.compactRevision,
    hash: hashKv(store, 0),
    rows: store.index.size,
    history: store.index.historyCount,
  };
}

describe('compaction', () => {
  it('keeps the newest record of each live key and the tombstone at the compact revision', () => {
    const backend = new SimBackend();
    const store = openStore(backend);
    fill(store);
    compact(store, COMPACT_AT, 3);
    const old = backend.records().filter((r) => r.main <= COMPACT_AT);
    expect(old.map((r) => [r.main, r.tombstone])).toEqual([
      [17, false],
      [18, false],
      [21, false],
      [22, true],
    ]);
    compact(store, COMPACT_AT + 1);
    expect(backend.records()[3]?.main).toBe(23);
  });

  it('ends the same way after a crash at any point', () => {
    const undisturbed = new SimBackend();
    const reference = openStore(undisturbed);
    fill(reference);
    compact(reference, COMPACT_AT);
    const expected = dump(reference, undisturbed);
    for (let slices = 0; slices < 40; slices++) {
      for (const committed of [true, false]) {
        const backend = new SimBackend();
        const store = openStore(backend);
        fill(store);
        backend.commit();
        const job = store.scheduleCompaction(COMPACT_AT);
        backend.commit();
        for (let i = 0; i < slices; i++) {
          job.step(1);
          if (committed || i % 3 === 0) backend.commit();
        }
        backend.crash();
        const restarted = openStore(backend);
        expect(restarted.compactRevision).toBe(COMPACT_AT);
        expect(() => range(restarted, 'k0', '', COMPACT_AT - 1)).toThrow('compacted');
        while (restarted.pendingCompaction !== undefined) restarted.pendingCompaction.step(1);
        const records = (expected as { records: unknown }).records;
        expect(backend.records().map((r) => [r.main, r.sub, r.tombstone])).toEqual(records);
        expect(dump(restarted, backend)).toEqual(expected);
      }
    }
  });

  it('gives the same hashes whether the next one waits for it or not', () => {
    const reference = openStore(new SimBackend());
    fill(reference);
    compact(reference, 10);
    compact(reference, COMPACT_AT);
    const store = openStore(new SimBackend());
    fill(store);
    const first = store.scheduleCompaction(10);
    const second = store.scheduleCompaction(COMPACT_AT);
    expect(second.step(100)).toBe('waiting');
    expect(store.pendingCompaction).toBe(first);
    while (!first.done) first.step(4);
    while (!second.done) second.step(4);
    expect(store.compactionHashes()).toEqual(reference.compactionHashes());
    expect(store.compactionHashes().map((hash) => hash.revision)).toEqual([10, COMPACT_AT]);
  });

  it('gives no hash for what a former life began, but for what follows it', () => {
    const backend = new SimBackend();
    const store = openStore(backend);
    fill(store);
    expect(store.scheduleCompaction(10).step(100)).toBe('working');
    backend.commit();
    const restarted = openStore(backend);
    expect(restarted.isHashPending(10)).toBe(false);
    restarted.scheduleCompaction(COMPACT_AT);
    expect(restarted.isHashPending(COMPACT_AT)).toBe(true);
    while (restarted.pendingCompaction !== undefined) restarted.pendingCompaction.step(100);
    const hashes = restarted.compactionHashes();
    expect(hashes.map((hash) => [hash.compactRevision, hash.revision])).toEqual([[10, COMPACT_AT]]);
  });

  it('never lets the revision fall back when the newest records are gone', () => {
    const backend = new SimBackend();
    const store = openStore(backend);
    put(store, 'a', '1');
    remove(store, 'a');
    put(store, 'b', '1');
    remove(store, 'b');
    compact(store, 4);
    const job = store.scheduleCompaction(5);
    backend.commit();
    // Releases before 3.5.16 delete this tombstone: the mark alone must hold the revision.
    backend.deleteRevision(5, 0, true);
    backend.commit();
    expect(job.done).toBe(false);
    const restarted = openStore(backend);
    expect([restarted.revision, restarted.compactRevision]).toEqual([5, 5]);
    expect(put(restarted, 'c', '1')).toBe(6);
  });

  it('does not disturb writes and reads between its slices', () => {
    const backend = new SimBackend();
    const store = openStore(backend);
    fill(store);
    const job = store.scheduleCompaction(COMPACT_AT);
    for (let i = 0; job.step(1) !== 'done'; i++) {
      put(store, `during${i % 5}`, String(i));
      if (i % 4 === 0) remove(store, 'k2');
      if (i % 4 === 2) put(store, 'k2', 'again');
      expect(range(store, 'k0', '', COMPACT_AT).kvs.map((kv) => kv.value)).toEqual(['last before']);
    }
    store.index.verify();
    const before = range(store, '\0', '\0');
    backend.commit();
    expect(range(openStore(backend), '\0', '\0')).toEqual(before);
  });

  it('is void after the store was replaced', () => {
    const backend = new SimBackend();
    const store = openStore(backend);
    fill(store);
    const job = store.scheduleCompaction(COMPACT_AT);
    const hash = store.hashKv(0);
    backend.commit();
    store.restore(undefined, backend.lost()).run();
    expect([job.done, job.step(1), hash.done, hash.result]).toEqual([
      true,
      'done',
      true,
      undefined,
    ]);
    hash.cancel();
    compact(store, COMPACT_AT + 1);
    expect(store.compactRevision).toBe(COMPACT_AT + 1);
  });
});
