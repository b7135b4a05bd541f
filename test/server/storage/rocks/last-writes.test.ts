// Goal: what a start reads of the store's logs is what was written last, however much followed it.
// Method: a store that is copied while it is open, as a killed process leaves it. A failure means
// that a good member is refused after a crash, or a bad one opened.

import { cp } from 'node:fs/promises';
import path from 'node:path';
import { expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';
import { openStore, temporaryDirectory } from './temporary-store.ts';

const KEY: Uint8Array = Buffer.from('key');

it('finds the last value of a key behind many small writes', async () => {
  const directory = await temporaryDirectory();
  const store = await openStore(directory);
  for (const value of ['old', 'new']) {
    store.put('meta', KEY, Buffer.from(value));
    store.commit();
  }
  for (let revision = 2; revision < 50; revision++) {
    store.putRevision(revision, 0, false, new Uint8Array(9));
    store.commit();
  }
  await store.sync();
  const copy = path.join(await temporaryDirectory(), 'copy');
  await cp(directory, copy, { recursive: true });
  let found: Uint8Array | undefined;
  const opened = await RocksBackend.open({
    directory: copy,
    logger: SILENT_LOGGER,
    check: (lastWrites) => {
      found = lastWrites.get('meta', KEY);
      return undefined;
    },
  });
  await opened.close();
  expect(Buffer.from(found ?? []).toString()).toBe('new');
});
