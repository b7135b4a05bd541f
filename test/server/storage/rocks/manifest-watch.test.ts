// Goal: the manifest of a store that stays open is bounded. Method: real stores whose manifests are
// lengthened. A failure means starts that slow down with age, or a store that keeps reopening.
import { statSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { markCompressed } from '../../../../server/storage/rocks/generations/compression.ts';
import {
  MANIFEST_CHECK_BYTES,
  MANIFEST_GROWTH_BYTES_MAX,
} from '../../../../server/storage/rocks/limits.ts';
import { ManifestWatch } from '../../../../server/storage/rocks/manifest-watch.ts';
import { ageManifest, manifestOf } from '../../../support/old-manifest.ts';
import { openStore, temporaryDirectory } from './temporary-store.ts';

it.each([2 ** 31, 2 ** 32])('begins a new one, with file numbers around %i', async (number) => {
  const directory = await temporaryDirectory();
  const store = await openStore(directory);
  await markCompressed(store.liveGeneration.path);
  store.watchManifest(expect.unreachable);
  ageManifest(store.liveGeneration.path, MANIFEST_GROWTH_BYTES_MAX, number - 2);
  for (let main = 2; main < 18; main++) {
    store.putRevision(main, 0, false, Buffer.alloc(MANIFEST_CHECK_BYTES / 16, main));
    store.commit();
  }
  await expect.poll(() => statSync(manifestOf(store.liveGeneration.path)).size).toBeLessThan(9999);
  await store.close();
  const again = await openStore(directory);
  expect([again.getRevision(17, 0)?.[0], again.liveGeneration.isCompressed]).toEqual([17, true]);
  expect(Number(manifestOf(again.liveGeneration.path).split('-').at(-1))).toBeGreaterThan(number);
});

it('tries once for each growth, and not without room', async () => {
  const { path, flushBytes } = (await openStore()).liveGeneration;
  const liveGeneration = { path, flushBytes };
  const reopenLive = vi.fn().mockRejectedValue(new Error('no hard links'));
  const watch = new ManifestWatch(
    { liveGeneration, replacer: { reopenLive } },
    SILENT_LOGGER,
    expect.unreachable,
  );
  const triesAt = async (growths: number): Promise<number> => {
    ageManifest(path, growths * MANIFEST_GROWTH_BYTES_MAX, 100);
    await watch.check();
    return reopenLive.mock.calls.length;
  };
  expect([await triesAt(0.9), await triesAt(1), await triesAt(1.9)]).toEqual([0, 1, 1]);
  liveGeneration.flushBytes = 2 ** 60;
  expect(await triesAt(2.1)).toBe(1);
  liveGeneration.flushBytes = flushBytes;
  expect(await triesAt(2.1)).toBe(2);
});
