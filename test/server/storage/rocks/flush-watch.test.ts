// A real store, on a disk whose free space the test chooses. A failure means memory or small files
// that outlast their cause, or a flush on a disk that has no room for one.

import { expect, it, vi } from 'vitest';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { FlushWatch } from '../../../../server/storage/rocks/flush-watch.ts';
import { Generation } from '../../../../server/storage/rocks/generations/generation.ts';
import { canCompact } from '../../../../server/storage/rocks/generations/native-compaction.ts';
import { until } from '../../../support/until.ts';
import { openStore, revisionOptionsOf, temporaryDirectory } from './temporary-store.ts';

const MIB = 2 ** 20;
const space = { freeBytes: 0, totalBytes: 8192 * MIB };

vi.mock('../../../../lib/process/disk-space.ts', async (original) => ({
  ...(await original<object>()),
  diskSpaceOf: async () => space,
}));

async function watched(diskMib = 8192) {
  space.totalBytes = diskMib * MIB;
  const store = await openStore();
  const watch = new FlushWatch(store, 64 * MIB, SILENT_LOGGER);
  // As if the history had been compacted.
  const inUse = vi.spyOn(store, 'sizeInUseBytes').mockReturnValue(MIB);
  let main = 1;
  const write = (count: number) => {
    for (let i = 0; i < count; i++) {
      store.putRevision(++main, 0, false, Buffer.alloc(MIB, main));
      store.commit();
    }
    watch.onWritten(count * MIB);
  };
  const checkWith = (freeMib: number) => {
    space.freeBytes = freeMib * MIB;
    return watch.check();
  };
  return { store, inUse, write, checkWith };
}

it.runIf(canCompact())(
  'flushes early only a large memtable of a tiny, quiet store with room',
  async () => {
    const { store, inUse, write, checkWith } = await watched();
    const flush = vi.spyOn(store.liveGeneration, 'flush');
    write(4);
    await checkWith(4000);
    write(16);
    await checkWith(4000);
    await checkWith(500);
    inUse.mockReturnValueOnce(20 * MIB);
    await checkWith(4000);
    expect(flush).not.toHaveBeenCalled();
    await checkWith(4000);
    await until('the flush', () => store.liveGeneration.state.memtableBytes() < MIB);
    expect(store.getRevision(21, 0)[0]).toBe(21);
  },
);

it.runIf(canCompact()).each([
  [8192, 507],
  [1024, 448],
])('ends the small files of a snapshot on %i MiB once %i are free', async (diskMib, freeMib) => {
  const { store, write, checkWith } = await watched(diskMib);
  await checkWith(230);
  await store.replacer.replaceWith(() => store.replacer.build(async () => undefined));
  write(1);
  await checkWith(freeMib - 1);
  expect(store.liveGeneration.flushBytes).toBe(4 * MIB);
  await checkWith(freeMib);
  expect([store.liveGeneration.flushBytes, store.getRevision(2, 0)[0]]).toEqual([64 * MIB, 2]);
});

it.runIf(canCompact()).each([16, 64])(
  'gives flushes of %i MiB the options of a start',
  async (mib) => {
    const small = await Generation.create(await temporaryDirectory(), 4 * MIB);
    const started = await Generation.create(await temporaryDirectory(), mib * MIB);
    await Promise.all([small.enlargeFlushes(mib * MIB), started.compactor.limitSteps()]);
    await Promise.all([small.close(), started.close()]);
    expect(small.stepBytes).toBe(started.stepBytes);
    expect(revisionOptionsOf(small)).toEqual({
      ...revisionOptionsOf(started),
      write_buffer_size: `${(mib / 2) * MIB}`,
      min_write_buffer_number_to_merge: '2',
      max_write_buffer_number: '6',
      arena_block_size: `${MIB / 4}`,
    });
  },
);

it('leaves a store alone that closes while the disk is measured', async () => {
  const { store, write, checkWith } = await watched();
  write(20);
  await checkWith(4000);
  const tableBytes = vi.spyOn(store.liveGeneration.state, 'tableBytes');
  await Promise.all([checkWith(4000), store.close()]);
  expect(tableBytes).not.toHaveBeenCalled();
});

it('leaves a closed store alone', async () => {
  const { store, write, checkWith } = await watched();
  const flush = vi.spyOn(store.liveGeneration, 'flush');
  write(20);
  await checkWith(4000);
  await store.close();
  await checkWith(4000);
  expect(flush).not.toHaveBeenCalled();
});
