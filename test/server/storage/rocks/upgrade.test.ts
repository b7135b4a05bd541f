// Goal: a store that is killed while it is converted to blocks has every commit, and can be
// converted then. Method: a process that writes meanwhile and kills itself, early, late or right
// after the switch. A failure means that an upgrade can lose data.

import { spawnSync } from 'node:child_process';
import { appendFileSync, readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { upgradeStore } from '../../../../server/member/boot/store-upgrade.ts';
import { importSnapshot } from '../../../../server/storage/rocks/snapshots/snapshot-file.ts';
import { SnapshotExports } from '../../../../server/storage/snapshot-export.ts';
import { checkCommits } from './long-run.ts';
import { createOldStore } from './old-layout.ts';
import { openStore, temporaryDirectory } from './temporary-store.ts';

const SCRIPT = fileURLToPath(new URL('./upgrade-process.ts', import.meta.url));

it.each([1, 15, 30, Infinity])('keeps all commits when killed after %d more', async (commits) => {
  const directory = await temporaryDirectory();
  const end = spawnSync(process.execPath, [SCRIPT, directory, `${commits}`]);
  expect(end.signal, `${end.stderr}`).toBe('SIGKILL');
  const store = await openStore(directory);
  if (commits === 1 || commits === Infinity) expect(store.hasOldLayout).toBe(commits === 1);
  expect(checkCommits(store)).toBe(Number(end.stdout));
  await store.defragment();
  expect([store.hasOldLayout, checkCommits(store)]).toEqual([false, Number(end.stdout)]);
});

it('stays in the old layout, with a warning, until the disk has room', async () => {
  const directory = await temporaryDirectory();
  await createOldStore(directory, Uint8Array.of(7));
  const store = await openStore(directory);
  const warnings = [];
  const logger = { ...SILENT_LOGGER, warn: (_, { error }) => warnings.push(error.message) };
  await upgradeStore(store, logger, async () => 100e6);
  expect([store.hasOldLayout, store.getRevision(2, 0)[0]]).toEqual([true, 7]);
  await upgradeStore(store, logger, async () => 200e6);
  expect([store.hasOldLayout, store.getRevision(2, 0)[0]]).toEqual([false, 7]);
  expect(warnings).toEqual([expect.stringMatching(/needs \d+ bytes of free disk space/)]);
});

async function oldStoreExports(spareBytes) {
  const [home, directory] = [await temporaryDirectory(), await temporaryDirectory()];
  await createOldStore(home, Uint8Array.of(7));
  const store = await openStore(home);
  const scratch = { directory, spareBytes };
  const exports = new SnapshotExports({ store, logger: SILENT_LOGGER, scratch });
  return { store, directory, exports };
}

it('is exported without a conversion, and leaves no file', async () => {
  const { store, directory, exports } = await oldStoreExports(async () => 1e6);
  const file = `${await temporaryDirectory()}/db`;
  const exported = await exports.stream('client').opened;
  for await (const chunk of exported.chunks()) appendFileSync(file, chunk);
  await exported.close();
  const restored = await openStore();
  await importSnapshot(restored, file);
  expect([store.hasOldLayout, restored.getRevision(2, 0)[0]]).toEqual([true, 7]);
  expect(readdirSync(directory)).toEqual([]);
});

it('is written for one export at a time, so that the first fits where two do not', async () => {
  const { directory, exports } = await oldStoreExports(async () => {
    await new Promise(setImmediate);
    return readdirSync(directory).length > 1 ? -1 : 1e6;
  });
  const all = await Promise.all([1, 2, 3].map(() => exports.stream('client').opened));
  expect(all.map(({ totalBytes }) => totalBytes > 0)).toEqual([true, true, true]);
  await exports.stop();
});

it.each([
  ['at once', [-1]],
  ['meanwhile', [1e6, -1]],
])('is not exported if the room runs out %s', async (_, answers) => {
  const { directory, exports } = await oldStoreExports(async () => answers.shift());
  await expect(exports.stream('client').opened).rejects.toThrow(/space/);
  expect(readdirSync(directory)).toEqual([]);
});
