// The readers of files that may be damaged, on random mutations of a valid file. Each must give the
// right data or its own error, within the test's time limit and memory in proportion to the file.

import * as fs from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { utf8Bytes } from '../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { ArchiveError } from '../../server/archive/archive-error.ts';
import { readSegment, SegmentWriter } from '../../server/archive/segment.ts';
import { readCheckpoint } from '../../server/mvcc/checkpoint-reader.ts';
import { BboltReader } from '../../server/storage/bbolt/bbolt-reader.ts';
import { writeBboltFile } from '../../server/storage/bbolt/bbolt-writer.ts';
import { BboltError } from '../../server/storage/bbolt/page.ts';
import { appendHash, checkSnapshotFile } from '../../server/storage/bbolt/snapshot-file.ts';
import { StoreOpenError } from '../../server/storage/rocks/errors.ts';
import {
  CheckpointFile,
  KeptCheckpoint,
} from '../../server/storage/rocks/generations/index-checkpoint.ts';
import { RocksBackend } from '../../server/storage/rocks/rocks-backend.ts';
import { temporaryDirectory } from '../server/storage/rocks/temporary-store.ts';
import { MemoryFileSystem } from '../server/storage/wal/memory-file-system.ts';
import { SimBackend } from '../sim/sim-backend.ts';
import { MemoryCheckpoint } from '../support/memory-checkpoint.ts';
import { openStore, put } from '../support/mvcc-harness.ts';

/** A length that a reader believes would be a gigabyte or more, far beyond this. */
const MEMORY_BYTES_MAX = 64 << 20;

const MUTATIONS: Record<string, (bytes: Buffer, at: number, size: number, n: number) => Buffer> = {
  flip: (bytes, at, _, n) => bytes.fill(bytes[at] ^ (1 << (n % 8)), at, at + 1),
  zero: (bytes, at, size) => bytes.fill(0, at, at + size),
  fill: (bytes, at, size, n) => bytes.fill(n % 2 === 0 ? 0xff : n % 256, at, at + size),
  cut: (bytes, at) => bytes.subarray(0, at),
  drop: (bytes, at, size) => Buffer.concat([bytes.subarray(0, at), bytes.subarray(at + size)]),
  repeat: (bytes, at, size) => Buffer.concat([bytes.subarray(0, at + size), bytes.subarray(at)]),
  misplace: (bytes, at, size, n) => {
    bytes.copy(bytes, n % bytes.length, at, at + size);
    return bytes;
  },
};

/** Half of the places are in the first bytes of a page, where the headers are. */
function mutationsOf(valid: Uint8Array): fc.Arbitrary<Buffer> {
  const anywhere = fc.nat(valid.length - 1);
  const header = fc
    .tuple(fc.nat(valid.length >> 12), fc.nat(63))
    .map(([page, at]) => page * 4096 + at);
  const one = fc.record({
    name: fc.constantFrom(...Object.keys(MUTATIONS)),
    at: fc.oneof(fc.noBias(anywhere), header),
    size: fc.constantFrom(1, 2, 4, 8, 512, 4096),
    n: fc.nat(),
  });
  return fc.array(one, { minLength: 1, maxLength: 3 }).map((list) =>
    list.reduce((bytes, { name, at, size, n }) => {
      if (bytes.length === 0) return bytes;
      const from = at % bytes.length;
      return MUTATIONS[name](bytes, from, Math.min(size, bytes.length - from), n);
    }, Buffer.from(valid)),
  );
}

/** `read` returns what it found, and undefined or throws `Refusal` for a file that it rejects. */
async function expectRightOrRefused(valid: Uint8Array, read, Refusal, numRuns: number) {
  const right = await read(Buffer.from(valid));
  expect(right).toBeDefined();
  let refusals = 0;
  const property = fc.property(mutationsOf(valid), async (bytes) => {
    const before = process.memoryUsage().arrayBuffers;
    let found: unknown;
    try {
      found = await read(bytes);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      expect(error.message).not.toMatch(/^$|undefined|NaN/);
    }
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(MEMORY_BYTES_MAX);
    if (found === undefined) refusals++;
    else expect(found).toEqual(right);
  });
  await fc.assert(property, { numRuns });
  expect(refusals).toBeGreaterThan(numRuns / 10);
}

describe('a bbolt database', async () => {
  const files = new MemoryFileSystem();
  files.autoSync = true;
  const pairs = (count: number, size: number) =>
    Array.from({ length: count }, (_, i) => [
      utf8Bytes(`key ${1000 + i}`),
      new Uint8Array(size).fill(i),
    ]);
  const buckets = { key: pairs(300, 100), large: pairs(2, 9000), small: pairs(3, 8) };
  const sources = Object.entries(buckets).map(([name, all]) => ({
    name: utf8Bytes(name),
    batches: [all],
  }));
  await writeBboltFile('/db', sources, { fileSystem: files });
  appendHash(files.open('/db', 'write'));
  const valid = files.contents('/db');
  const open = (bytes: Uint8Array) => {
    files.setContents('/mutated', Uint8Array.from(bytes));
    return files.open('/mutated', 'read');
  };
  const contentOf = (file) => {
    const reader = new BboltReader(file);
    return reader.bucketNames().flatMap((name) => [...reader.pairs(name)].flat());
  };

  it('is right or refused as a snapshot', () => {
    const read = (bytes) => checkSnapshotFile(open(bytes)) && Buffer.concat(contentOf(open(bytes)));
    return expectRightOrRefused(valid, read, BboltError, 300);
  });

  // Its pages have no checksums, so only the walk itself can be held to account.
  it('is walked to an end or refused without its hash', () => {
    const read = (bytes) => contentOf(open(bytes)).length < bytes.length;
    return expectRightOrRefused(valid, read, BboltError, 3000);
  });
});

it('a segment of the archive is right or refused', () => {
  const writer = new SegmentWriter(
    { index: 4, term: 3 },
    { minTtlSeconds: 2, keepsCheckpoints: true },
  );
  const entries = Array.from({ length: 100 }, (_, i) => ({
    ...{ type: 0, index: 5 + i, term: 3 },
    data: utf8Bytes(`command ${i}`.repeat(i % 9)),
  }));
  for (const entry of entries) writer.add(entry, 1000 + (entry.index >> 3));
  const { bytes, last } = writer.finish(entries.at(-1));
  const read = (mutated) => {
    const { sizeBytes: _, ...contents } = readSegment(Uint8Array.from(mutated), {
      name: 'x.log',
      firstIndex: 5,
      last,
    });
    return JSON.stringify(contents);
  };
  return expectRightOrRefused(bytes, read, ArchiveError, 3000);
});

it('an index checkpoint is right or not used', async () => {
  const store = openStore(new SimBackend());
  for (let i = 0; i < 1000; i++) put(store, `key ${i % 700}`, 'value');
  const directory = await temporaryDirectory();
  const file = await CheckpointFile.begin(directory);
  for (const piece of MemoryCheckpoint.of(store.beginCheckpoint(() => 0n, 50)).pieces)
    await file.write(piece);
  await file.publish();
  const read = (bytes) => {
    fs.writeFileSync(`${directory}/index.image`, bytes);
    let found: unknown;
    KeptCheckpoint.read(directory, (source) => {
      const pieces = [];
      const next = () => {
        const piece = source.next();
        pieces.push(Buffer.from(piece ?? []).toString('hex'));
        return piece;
      };
      if (readCheckpoint({ next }) !== undefined) found = pieces.join();
    });
    return found;
  };
  await expectRightOrRefused(fs.readFileSync(`${directory}/index.image`), read, class {}, 500);
});

it("a store with RocksDB's manifest mutated is right or refused", async () => {
  const whole = `${await temporaryDirectory()}/whole`;
  // The second start turns the log into tables. A third would begin a compaction, at its own pace.
  for (let main = 2; main < 4; main++) {
    const store = await RocksBackend.open({ directory: whole, logger: SILENT_LOGGER });
    store.putRevision(main, 0, false, utf8Bytes(`value ${main}`));
    store.put('meta', utf8Bytes(`key ${main}`), utf8Bytes('value'));
    store.commit();
    await store.close();
  }
  const manifest = fs.readdirSync(whole, { recursive: true }).find((name) => /MANIFEST/.test(name));
  const read = async (bytes) => {
    const directory = `${whole}.copy`;
    fs.rmSync(directory, { recursive: true, force: true });
    fs.cpSync(whole, directory, { recursive: true });
    fs.writeFileSync(`${directory}/${manifest}`, bytes);
    const store = await RocksBackend.open({ directory, logger: SILENT_LOGGER });
    const found = [
      store.scanRevisions(0, 0, 99, 99).map(({ value }) => value),
      ...store.entries('meta'),
    ]
      .flat()
      .map((part) => String(Buffer.from(part)));
    await store.close();
    return found;
  };
  const valid = fs.readFileSync(`${whole}/${manifest}`);
  // The last edit adds a table, and a cut one looks like a write that a crash has torn.
  await expect(read(valid.subarray(0, -1))).rejects.toThrow(/\d\.log is missing/);
  await expect(read(Buffer.concat([valid, valid]))).rejects.toThrow(/out of order/);
  const withTail = (type) =>
    Buffer.concat([valid, Buffer.from([0, 0, 0, 0, 9, 9, type, 1, 2, 3, 4])]);
  await expect(read(withTail(7))).rejects.toThrow(/damaged at byte/);
  expect(await read(withTail(1))).toEqual(await read(valid));
  await expectRightOrRefused(valid, read, StoreOpenError, 200);
});
