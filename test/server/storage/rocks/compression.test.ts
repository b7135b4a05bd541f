// Goal: a store is compressed where that pays and nowhere else, without a copy and without a change
// of its content. Method: samples of several kinds of values, and real stores beside a reference.
// A failure means wasted disk, slower small values, or lost writes.

import { createHash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import {
  markCompressed,
  paysFor,
} from '../../../../server/storage/rocks/generations/compression.ts';
import { canCompact } from '../../../../server/storage/rocks/generations/native-compaction.ts';
import { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';
import { SimBackend } from '../../../sim/sim-backend.ts';
import { Pods } from '../../../support/pods.ts';
import { until } from '../../../support/until.ts';
import { contentOf } from './store-content.ts';
import { openStore, revisionOptionsOf, temporaryDirectory } from './temporary-store.ts';

const GB = 1e9;
const pods = new Pods();
const noise = (i, length) =>
  createHash('shake256', { outputLength: length }).update(`${i}`).digest();
const values = (make) => Array.from({ length: 200 }, (_, i) => make(i));

it.each([
  ['Pods in a large store', (i) => pods.value(i), GB, true],
  ['Pods in a small store', (i) => pods.value(i), GB / 10, false],
  ['encrypted Secrets', (i) => Buffer.concat([Buffer.alloc(200), noise(i, 6000)]), GB, false],
  ['Base64', (i) => Buffer.from(noise(i, 6000).toString('base64')), GB, false],
  ['small values', () => Buffer.alloc(300), GB, false],
])('for %s', (_, make, storeBytes, pays) => {
  expect(paysFor(values(make), storeBytes)).toBe(pays);
});

it('does not pay without values', () => expect(paysFor([], GB)).toBe(false));

it.runIf(canCompact())('begins beside writers, with writes staged in every turn', async () => {
  const directory = await temporaryDirectory();
  const [store, reference] = [await openStore(directory), new SimBackend()];
  let main = 1;
  const write = () => {
    const value = pods.value(++main).subarray(0, 300);
    for (const backend of [store, reference]) {
      backend.putRevision(main, 0, false, value);
      backend.put('lease', Buffer.from(`${main}`), value.subarray(0, 8));
      backend.delete('lease', Buffer.from(`${main - 3}`));
      if (main % 5 === 0) backend.deleteRevision(main - 2, 0, false);
      if (store.isCommitAwaited || main % 7 === 0) backend.commit();
    }
  };
  for (let i = 0; i < 500; i++) write();
  await markCompressed(store.liveGeneration.path);
  let isOver = false;
  const begun = store.liveGeneration.compress().finally(() => (isOver = true));
  for (; !isOver; await setImmediate()) write();
  await begun;
  expect(store.liveGeneration.isCompressed).toBe(true);
  for (const backend of [store, reference]) backend.commit();
  expect(contentOf(store)).toEqual(contentOf(reference));
  await store.close();
  const again = await openStore(directory);
  expect(again.liveGeneration.isCompressed).toBe(true);
  expect(contentOf(again)).toEqual(contentOf(reference));
  await again.rewrite();
  expect(again.liveGeneration.isCompressed).toBe(true);
});

it.runIf(canCompact())(
  'begins with the options of a start, and shrinks the next table',
  async () => {
    const directory = await temporaryDirectory();
    const store = await openStore(directory);
    const live = store.liveGeneration;
    await markCompressed(live.path);
    await live.compress();
    for (let main = 2; main < 500; main++) store.putRevision(main, 0, false, pods.value(main));
    store.commit();
    await live.flush();
    await until('the table', () => live.state.tableBytes() > 0);
    expect(live.state.tableBytes()).toBeLessThan(store.sizeInUseBytes() / 3);
    const options = revisionOptionsOf(live);
    await store.close();
    const again = (await openStore(directory)).liveGeneration;
    await again.compactor.limitSteps();
    expect(options).toEqual(revisionOptionsOf(again));
  },
);

it.each([
  ['auto', false, undefined, false],
  ['auto', true, undefined, true],
  ['on', false, undefined, true],
  ['off', true, undefined, false],
  ['on', true, 8 << 20, false],
])('with %s, the mark %s and flushes of %s', async (compression, isMarked, flushBytes, is) => {
  const directory = await temporaryDirectory();
  const first = await openStore(directory);
  if (isMarked) await markCompressed(first.liveGeneration.path);
  await first.close();
  const store = await RocksBackend.open({
    directory,
    logger: SILENT_LOGGER,
    compression,
    flushBytes,
  });
  await store.close();
  expect(store.liveGeneration.isCompressed).toBe(is);
});
