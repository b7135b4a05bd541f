// Goal: a start that has replaced the database removes the old one only after closing it. A failure
// means a start that fails now and then, because RocksDB creates a file during the deletion.
import { existsSync, readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { openStore, replaceContents } from './temporary-store.ts';

it('keeps the files of a replaced database until it has closed', async () => {
  const store = await openStore();
  const old = store.liveGeneration;
  let endCall: () => void;
  void old.borrowers.track(new Promise<void>((resolve) => (endCall = resolve)));
  await replaceContents(store, []);
  const removed = store.removeLeftovers();
  // This takes many more turns of the thread pool than the removal of a directory.
  for (let round = 0; round < 20; round++) await store.sync();
  const wasKept = existsSync(`${old.path}/CURRENT`);
  endCall();
  await removed;
  expect(wasKept).toBe(true);
  expect(readdirSync(dirname(old.path)).sort()).toEqual(['0000000000000002', 'CURRENT']);
});
