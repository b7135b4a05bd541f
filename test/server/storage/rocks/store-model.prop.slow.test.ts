// Goal: the key-value store behaves the same over RocksDB as over memory, whatever the layout on
// disk. Method: seeded random transactions, compactions in slices and sweeps, restarts that lose
// what was not committed, defragmentations and snapshot round trips run on both; reads, digests and
// sizes are compared as they go. A failure means lost, revived or changed records, or a digest or
// size that would differ from another member's.

import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { Backend } from '../../../../lib/base/backend.ts';
import { utf8Bytes } from '../../../../lib/base/bytes.ts';
import { crc32c } from '../../../../lib/base/crc32c.ts';
import { Prng } from '../../../../lib/base/prng.ts';
import { RevisionColumns } from '../../../../server/mvcc/revision-columns.ts';
import { MvccStore } from '../../../../server/mvcc/store.ts';
import { MemoryStore } from '../../../../server/storage/memory/memory-store.ts';
import { hashStore } from '../../../../server/storage/rocks/bulk/store-hash.ts';
import type { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';
import {
  exportSnapshot,
  importSnapshot,
} from '../../../../server/storage/rocks/snapshots/snapshot-file.ts';
import { allRevisions } from '../../../support/all-revisions.ts';
import { hashKv, range } from '../../../support/mvcc-harness.ts';
import { seedsOr } from '../../../support/seeds.ts';
import { createOldStore } from './old-layout.ts';
import { openStore, temporaryDirectory } from './temporary-store.ts';

const STEPS = 250;
const KEYS = 400;
const HELD_READS = 12;
const VALUE_BYTES = [0, 5, 5, 60, 300, 300, 1100, 1100, 5000, 20_000];

const keyOf = (n: number) => `k${String(n).padStart(4, '0')}`;

const WALK = { compaction: 'records', hash: 'records' };
const SWEEP = { compaction: 'sweep', hash: 'sweep' };

function restored(backend: Backend, engines = WALK) {
  const store = new MvccStore(backend, { valueCacheBytes: 0, engines: { ...engines } });
  store.restore().run();
  return store;
}

function linesOf(records) {
  return records.map((one) => `${one.main}_${one.sub} ${one.tombstone} ${crc32c(0, one.value)}`);
}

function digestsOf(values) {
  return values.map((value) => `${value.length} ${crc32c(0, value)}`);
}

class Model {
  readonly memory: MemoryStore;
  readonly directory: string;
  readonly random: Prng;
  rocks: RocksBackend;
  stores: [MvccStore, MvccStore];
  /** The values of the last reads, which a response or a cache may still use. */
  readonly held = [];
  hasSwept = false;
  defragmenting: Promise<unknown> | undefined;

  constructor(directory: string, rocks: RocksBackend, memory: MemoryStore, seed: number) {
    this.memory = memory;
    this.directory = directory;
    this.rocks = rocks;
    this.random = new Prng(seed);
    this.stores = [restored(rocks), restored(this.memory)];
  }

  same(read: (store: MvccStore) => unknown) {
    expect(read(this.stores[0])).toEqual(read(this.stores[1]));
  }

  commit() {
    for (const { backend } of this.stores) backend.commit();
  }

  write() {
    const { random } = this;
    // A few hot keys leave long runs of garbage; many leave survivors all over.
    const keyCount = random.below(2) === 0 ? 5 : KEYS;
    for (let count = 1 + random.below(80); count > 0; count--) {
      const first = random.below(keyCount);
      const keys = Array.from({ length: random.below(9) === 0 ? 25 : 1 }, (_, i) => first + i);
      const value = new Uint8Array(VALUE_BYTES[random.below(VALUE_BYTES.length)] ?? 0);
      value.fill(97 + random.below(26));
      const isDeletion = random.below(8) === 0;
      for (const store of this.stores) {
        const txn = store.beginWrite();
        if (isDeletion) txn.deleteRange(utf8Bytes(keyOf(first)), utf8Bytes(keyOf(first + 9)));
        else for (const key of keys) txn.put(utf8Bytes(keyOf(key)), value, 0n);
        txn.end();
      }
      if (random.below(30) === 0) this.commit();
    }
  }

  writeInParts() {
    this.commit();
    for (const store of this.stores) {
      const txn = store.beginWrite();
      for (let key = 0; key < 100; key++) {
        txn.put(utf8Bytes(keyOf(key)), utf8Bytes('part'), 0n);
        if (key % 37 === 36) txn.passOn();
      }
      txn.end();
    }
  }

  compact() {
    const [{ revision, compactRevision }] = this.stores;
    const upTo = revision - this.random.below(60);
    if (upTo > Math.max(0, compactRevision) && this.random.below(3) === 0) {
      for (const store of this.stores) store.scheduleCompaction(upTo);
    }
    const records = 1 + this.random.below(300);
    for (let steps = this.random.below(25); steps > 0; steps--) {
      this.same((store) => store.pendingCompaction?.step(records));
      if (this.random.below(3) === 0) this.commit();
    }
  }

  /** Hashes and compacts by sweeps, with writes in between; memory walks its records. */
  async sweep() {
    const [own, other] = this.stores;
    const oldest = Math.max(1, own.compactRevision);
    const revision = oldest + this.random.below(own.revision - oldest + 1);
    Object.assign(own.engines, SWEEP);
    const hash = own.hashKv(revision);
    await this.finish(hash);
    expect(hash.result).toEqual(hashKv(other, revision));
    if (revision > oldest) for (const store of this.stores) store.scheduleCompaction(revision);
    Object.assign(own.engines, WALK);
    while (own.pendingCompaction !== undefined) await this.finish(own.pendingCompaction);
    while (other.pendingCompaction !== undefined) other.pendingCompaction.step(1000);
    this.same((store) => [store.compactionHashes(), store.stats.compactedRecords]);
    this.commit();
  }

  async finish(job) {
    const [writeAt, failAt] = [this.random.below(8), this.random.below(25)];
    for (let steps = 0; !job.done; await setImmediate()) {
      job.step(500);
      this.commit();
      const sweep = job.sweepRun?.sweep;
      if (sweep === undefined) continue;
      if (sweep.deletedRecords > 0) this.hasSwept = true;
      if (steps === writeAt) this.write();
      // As if its thread had died.
      if (steps++ === failAt) sweep.close();
    }
  }

  read() {
    const { random } = this;
    const [{ revision, compactRevision }] = this.stores;
    const oldest = Math.max(1, compactRevision);
    const at = oldest + random.below(revision - oldest + 1);
    const first = random.below(KEYS);
    this.same((store) => range(store, keyOf(first), '', at));
    this.same((store) => range(store, keyOf(first), keyOf(first + 60), at));
    const [main, sub, limit] = [random.below(revision + 1), random.below(3), random.below(200)];
    this.same(({ backend }) => linesOf(backend.scanRevisions(main, sub, at, limit)));
    this.same(({ backend }) => backend.sizeInUseBytes());
    this.hold(first, at);
  }

  /** A value stays intact while later reads and writes free the blocks around it. */
  hold(first: number, revision: number) {
    const [key, end] = [first, first + this.random.below(120)].map((n) => utf8Bytes(keyOf(n)));
    const [own, expected] = this.stores.map((store) => {
      const [columns, values] = [new RevisionColumns(), []];
      store.select(key, end, { revision, limit: 0, countOnly: false, withTotal: false }, columns);
      store.load(columns, 0, columns.count, values);
      return values;
    });
    this.held.push({ own, digests: digestsOf(expected) });
    for (const { own, digests } of this.held) expect(digestsOf(own)).toEqual(digests);
    if (this.held.length > HELD_READS) this.held.shift();
  }

  async settle() {
    this.commit();
    await this.defragmenting;
    this.defragmenting = undefined;
  }

  async restart() {
    const ended = this.defragmenting?.catch(() => undefined);
    this.defragmenting = undefined;
    await Promise.all([this.rocks.close(), this.memory.close(), ended]);
    this.rocks = await openStore(path.join(this.directory, 'rocks'));
    this.stores = [restored(this.rocks), restored(this.memory)];
  }

  async transfer() {
    await this.settle();
    const file = path.join(await temporaryDirectory(), 'snapshot.db');
    await exportSnapshot(this.rocks, file, { durable: false });
    await importSnapshot(this.rocks, file);
    this.stores = [restored(this.rocks), restored(this.memory)];
  }

  async compareAll() {
    this.same(({ backend }) => linesOf(allRevisions(backend)));
    this.same((store) => [hashKv(store, 0), store.compactionHashes(), store.revision]);
    this.commit();
    expect(await hashStore(this.rocks)).toBe(await hashStore(this.memory));
  }

  async step() {
    const choice = this.random.below(100);
    if (choice < 30) this.write();
    else if (choice < 33) this.writeInParts();
    else if (choice < 58) this.compact();
    else if (choice < 72) this.commit();
    else if (choice < 75) await this.restart();
    else if (choice < 76) await this.transfer();
    else if (choice < 79) await this.compareAll();
    else if (choice < 81) await this.settle();
    else if (choice < 86)
      this.defragmenting = Promise.all([this.defragmenting, this.rocks.defragment()]);
    else if (choice < 94) await this.sweep();
    else if (choice < 97) await this.rocks.liveGeneration.compress();
    for (let turns = this.random.below(12); turns > 0; turns--) await setImmediate();
    this.read();
  }
}

it.each(seedsOr(1, 4))('equals memory, seed %i', async (seed) => {
  const directory = await temporaryDirectory();
  const memory = new MemoryStore();
  if (seed % 2 === 0) {
    const txn = restored(memory).beginWrite();
    txn.put(utf8Bytes('old'), utf8Bytes('row'), 0n);
    txn.end();
    memory.commit();
    await createOldStore(path.join(directory, 'rocks'), memory.getRevision(2, 0));
  }
  const model = new Model(directory, await openStore(path.join(directory, 'rocks')), memory, seed);
  expect(model.rocks.hasOldLayout).toBe(seed % 2 === 0);
  for (let step = 0; step < STEPS; step++) await model.step();
  await model.settle();
  await model.restart();
  await model.compareAll();
  expect(model.stores[0].compactRevision).toBeGreaterThan(100);
  expect(model.hasSwept).toBe(true);
});

it('merges the small blocks of a slow writer in a compaction', async () => {
  const rocks = await openStore();
  const store = restored(rocks, SWEEP);
  for (let key = 0; key < KEYS; key++) {
    const txn = store.beginWrite();
    txn.put(utf8Bytes(keyOf(key)), new Uint8Array(100), 0n);
    txn.end();
    rocks.commit();
  }
  const job = store.scheduleCompaction(store.revision);
  for (; job.step(500) !== 'done'; await setImmediate()) rocks.commit();
  const counts = [];
  rocks.blockDirectory.walk(0, 0, ({ count }) => counts.push(count) > 0);
  expect(counts.length).toBeLessThan(10);
  expect(counts.reduce((sum, count) => sum + count)).toBe(KEYS);
});
