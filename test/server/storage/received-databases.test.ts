// Goal: a streamed snapshot is a bbolt database, and is received without a copy on the disk; the
// store changes only when it is installed, also by a later process. Method: real stores, with the
// stream cut into odd pieces, cut short and damaged. A failure means a member with wrong data.

import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, rmdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { LeafCounter } from '../../../server/storage/bbolt/stream-layout.ts';
import { BboltStreamWriter } from '../../../server/storage/bbolt/stream-writer.ts';
import { ReceivedDatabases } from '../../../server/storage/received-databases.ts';
import { hashStore } from '../../../server/storage/rocks/bulk/store-hash.ts';
import { RocksBackend } from '../../../server/storage/rocks/rocks-backend.ts';
import { allRevisions } from '../../support/all-revisions.ts';
import { checkBboltFile } from './bbolt/bbolt-check.ts';
import { contentOf } from './rocks/store-content.ts';
import { openStore, temporaryDirectory } from './rocks/temporary-store.ts';

async function streamed(recordCount) {
  const store = await openStore();
  for (let i = 0; i < recordCount; i++) {
    const value = new Uint8Array(i === 50 ? 1_200_000 : (i * 37) % 9000).fill(i);
    store.putRevision(2 + (i >> 1), i & 1, i % 7 === 3, value);
    store.put('lease', Buffer.from(`lease ${i}`), Buffer.from('ttl'));
    if (i % 11 === 0) store.commit();
  }
  store.commit();
  const leaves = new LeafCounter();
  store.blockDirectory.walk(0, 0, (entry) => leaves.add(entry) || true);
  const view = store.openView();
  const plan = { leafCount: leaves.leafCount, leafPages: leaves.pageCount, isHashed: true };
  const writer = await BboltStreamWriter.begin(plan, view.buckets(), view.blocks());
  const chunks = [];
  for (let chunk = writer.next(); chunk.length > 0; chunk = writer.next(chunk))
    chunks.push(chunk.slice());
  await view.close();
  return { store, writer, bytes: Buffer.concat(chunks) };
}

async function receiver() {
  const root = await temporaryDirectory();
  const directory = join(root, 'rocks');
  const store = await openStore(directory);
  const pathOf = (index) => join(root, `${index}.snap.db`);
  const databases = new ReceivedDatabases(store, pathOf, {});
  async function* pieces(bytes) {
    for (let at = 0; at < bytes.length; at += 5001) yield bytes.subarray(at, at + 5001);
  }
  const receive = (bytes, sink) =>
    databases.receive(
      pieces(bytes),
      7,
      () => false,
      () => undefined,
      sink,
    );
  const files = () => [...readdirSync(root), ...readdirSync(directory)];
  return { directory, store, pathOf, databases, receive, files };
}

it.each([0, 1, 1200])('streams and installs %i records', async (recordCount) => {
  const { store, writer, bytes } = await streamed(recordCount);
  expect(bytes.length).toBe(writer.totalBytes);
  expect(Buffer.from(writer.digest())).toEqual(createHash('sha256').update(bytes).digest());
  const { problems, buckets } = checkBboltFile(bytes);
  // bbolt takes unreached pages as free, and reads small buckets from pages too.
  expect(problems.filter((one) => !/not reached|not inline/.test(one))).toEqual([]);
  expect(buckets.get(Buffer.from('key').toString('hex'))).toHaveLength(recordCount);
  const other = await receiver();
  expect(await other.receive(bytes)).toBe(bytes.length);
  expect(statSync(other.pathOf(7)).size).toBeLessThan(100);
  expect(contentOf(other.store)).toEqual([]);
  await other.databases.install(7);
  await other.databases.release(7);
  expect(await hashStore(other.store)).toBe(await hashStore(store));
  expect(other.store.sizeInUseBytes()).toBe(store.sizeInUseBytes());
});

it('returns the sink of the copy that it installs, with all its records', async () => {
  const { receive, databases, store } = await receiver();
  const nameOf = ({ main, sub, tombstone, value }) => [
    main,
    sub,
    tombstone,
    value.length,
    value[0],
  ];
  const sink = (names = []) => ({ names, add: (record) => names.push(nameOf(record)) });
  await receive((await streamed(700)).bytes, sink());
  await receive((await streamed(10)).bytes, sink());
  const { names } = await databases.install(7);
  expect(names).toHaveLength(700);
  expect(names).toEqual(allRevisions(store).map(nameOf));
});

it('leaves nothing of a snapshot whose sink refuses a record', async () => {
  const { receive, files } = await receiver();
  const before = files();
  const add = ({ main }) => expect(main).not.toBe(345);
  await expect(receive((await streamed(700)).bytes, { add })).rejects.toThrow('345');
  expect(files()).toEqual(before);
});

it('leaves nothing of a snapshot whose pointer cannot be written, and takes the next', async () => {
  const { receive, files, pathOf, databases, store } = await receiver();
  mkdirSync(`${pathOf(7)}.tmp`);
  const before = files();
  await expect(receive((await streamed(10)).bytes)).rejects.toThrow('EISDIR');
  expect(files()).toEqual(before);
  rmdirSync(`${pathOf(7)}.tmp`);
  await receive((await streamed(20)).bytes);
  await databases.install(7);
  expect(allRevisions(store)).toHaveLength(20);
});

it('installs after a restart and a defragmentation', async () => {
  const { store, bytes } = await streamed(40);
  const other = await receiver();
  await other.receive(bytes);
  await other.store.close();
  const again = await RocksBackend.open({ directory: other.directory, logger: SILENT_LOGGER });
  await again.defragment();
  await new ReceivedDatabases(again, other.pathOf, {}).install(7);
  await again.close();
  expect(contentOf(await openStore(other.directory))).toEqual(contentOf(store));
});

it('leaves nothing of a snapshot that arrives twice and is not installed', async () => {
  const { bytes } = await streamed(40);
  const { receive, databases, files } = await receiver();
  const before = files();
  await Promise.all([receive(bytes), receive(bytes)]);
  await databases.release(6);
  expect(files()).toHaveLength(before.length + 2);
  await databases.release(7);
  expect(files()).toEqual(before);
});

it.each([
  ['cut in a leaf', (bytes) => bytes.subarray(0, 20_000), /file ends/],
  ['cut in the root', (bytes) => bytes.subarray(0, -1), /pages in/],
  ['with a wrong page id', (bytes) => bytes.fill(9, 8192, 8193), /is no leaf/],
  ['with a huge page', (bytes) => bytes.fill(255, 8204, 8208), /overflow out of range/],
])('refuses a stream %s, and leaves nothing', async (_, damage, message) => {
  const { bytes } = await streamed(40);
  const { receive, files } = await receiver();
  const before = files();
  await expect(receive(damage(bytes))).rejects.toThrow(message);
  expect(files()).toEqual(before);
});
