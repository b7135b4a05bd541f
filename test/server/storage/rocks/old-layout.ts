// Opens a store in the layout of formats 1 and 2, in which it stays until it is defragmented.

import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { RevisionKeyScratch } from '../../../../lib/base/revision-key.ts';
import { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';

/** Makes a closed store whose only record, at revision 2, is a row. */
export async function createOldStore(directory: string, value: Uint8Array) {
  const store = await RocksBackend.open({ directory, logger: SILENT_LOGGER });
  store.putRevision(2, 0, false, value);
  store.commit();
  const key = new RevisionKeyScratch();
  store.liveGeneration.deleteRevision(key.encodeBlock(2, 0));
  store.liveGeneration.putRevision(key.encode(2, 0, false), value);
  store.liveGeneration.write();
  await store.close();
}
