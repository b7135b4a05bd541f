// Goal: the files of a store arrive as exactly the state that was captured, and no damage in them
// is ever installed. Method: real stores, with the stream altered on its way. A failure means a
// member with wrong data, or one that inherits its peer's damage.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { ReceivedDatabases } from '../../../../server/storage/received-databases.ts';
import { markCompressed } from '../../../../server/storage/rocks/generations/compression.ts';
import { LinkedFiles } from '../../../../server/storage/rocks/snapshots/linked-files.ts';
import { Pods } from '../../../support/pods.ts';
import { contentOf } from './store-content.ts';
import { openStore, temporaryDirectory } from './temporary-store.ts';

const pods = new Pods();
const INDEX = Buffer.from('index');

function write(store, from, to) {
  for (let main = from; main < to; main++) store.putRevision(main, 0, false, pods.value(main));
  store.put('meta', INDEX, Uint8Array.of(7));
  store.commit();
}

/** A compressed table, a log, and writes that come after the capture. */
async function captured(beforeCapture = async (_store) => undefined) {
  const directory = await temporaryDirectory();
  const first = await openStore(directory);
  write(first, 2, 100);
  await markCompressed(first.liveGeneration.path);
  await first.close();
  const store = await openStore(directory);
  write(store, 100, 120);
  store.deleteRevision(5, 0, false);
  store.commit();
  await beforeCapture(store);
  let content = [];
  const files = await LinkedFiles.open({ store, onView: () => (content = contentOf(store)) });
  write(store, 120, 130);
  await store.rewrite();
  const pieces = [];
  for (let piece = await files.read(9999); piece.length > 0; piece = await files.read(9999)) {
    pieces.push(Buffer.from(piece));
  }
  await files.close();
  const bytes = Buffer.concat(pieces);
  expect(bytes.length).toBe(files.totalBytes);
  return { bytes, content };
}

async function receiver() {
  const root = await temporaryDirectory();
  const store = await openStore(join(root, 'rocks'));
  const databases = new ReceivedDatabases(store, (index) => join(root, `${index}.snap.db`), {
    logger: SILENT_LOGGER,
    appliedIndexOf: (buckets) => buckets.get('meta', INDEX)?.[0],
  });
  async function* pieces(bytes) {
    for (let at = 0; at < bytes.length; at += 5001, await setImmediate()) {
      yield bytes.subarray(at, at + 5001);
    }
  }
  const receive = (bytes, index, sink) =>
    databases.receive(
      pieces(bytes),
      index,
      () => false,
      () => undefined,
      sink,
    );
  const files = () => [...readdirSync(root), ...readdirSync(join(root, 'rocks'))];
  return { store, databases, receive, files };
}

it('installs the captured state, compressed as it was', async () => {
  const { bytes, content } = await captured();
  const { store, databases, receive } = await receiver();
  const mains = [];
  await receive(bytes, 7, { add: ({ main }) => mains.push(main) });
  expect(contentOf(store)).toEqual([]);
  await databases.install(7);
  expect(contentOf(store)).toEqual(content);
  expect(mains).toEqual(Array.from({ length: 118 }, (_, i) => i + 2).filter((main) => main !== 5));
  expect(bytes.length).toBeLessThan(store.sizeInUseBytes() / 2);
  expect(store.liveGeneration.isCompressed).toBe(true);
  expect(store.sizeBytes() - store.sizeInUseBytes()).toBeLessThan(4096);
});

it('deletes a replaced table that the sender still had for a backup', async () => {
  const { bytes } = await captured(async ({ garbage, liveGeneration: { path } }) => {
    await garbage.remove();
    writeFileSync(join(path, '000002.sst'), 'an erased value');
  });
  expect(bytes.includes('an erased value')).toBe(true);
  const { store, databases, receive } = await receiver();
  await receive(bytes, 7);
  await databases.install(7);
  const { path } = store.liveGeneration;
  const hasValue = (name) => readFileSync(join(path, name)).includes('an erased value');
  expect(readdirSync(path).filter(hasValue)).toEqual([]);
});

/** Where the content of the first file with such a name begins, and its size. */
function find(bytes, pattern) {
  for (let at = 16; ;) {
    const sizeBytes = Number(bytes.readBigUInt64BE(at + 24));
    if (pattern.test(bytes.toString('latin1', at, at + 24))) return { at: at + 32, sizeBytes };
    at += 32 + sizeBytes;
  }
}

function flipped(pattern, part) {
  return (bytes) => {
    const { at, sizeBytes } = find(bytes, pattern);
    bytes[at + Math.floor(part * (sizeBytes - 1))] ^= 4;
    return bytes;
  };
}

it.each([
  ['a flipped bit in a table', flipped(/\.sst/, 0.3), 7],
  ['a flipped bit in the log', flipped(/\.log/, 0.5), 7],
  ['a flipped bit in the last write', flipped(/\.log/, 1), 7],
  ['a flipped bit in the manifest', flipped(/^MANIFEST/, 0.9), 7],
  ['its end cut off', (bytes) => bytes.subarray(0, -1), 7],
  ['more after its end', (bytes) => Buffer.concat([bytes, Buffer.of(0)]), 7],
  ['a name outside the folder', (bytes) => bytes.fill('../9.sst\0\0\0\0\0\0\0\0', 16, 32), 7],
  ['another index', (bytes) => bytes, 8],
])('refuses a stream with %s, and leaves nothing', async (_, alter, index) => {
  const { bytes } = await captured();
  const { receive, files } = await receiver();
  const before = files();
  await expect(receive(alter(bytes), index)).rejects.toMatchObject({
    name: 'GenerationBuildError',
  });
  expect(files()).toEqual(before);
});
