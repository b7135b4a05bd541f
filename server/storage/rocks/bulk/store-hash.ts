// Computes the digest of the whole store for Maintenance.Hash. etcd:
// server/storage/backend/backend.go Hash, which omits keys that differ between members.

import { utf8Bytes, utf8Text } from '../../../../lib/base/bytes.ts';
import { crc32c } from '../../../../lib/base/crc32c.ts';
import { CONSISTENT_INDEX } from '../../../../lib/base/revision-key.ts';
import { type BackendView, BUCKET_NAMES } from './view.ts';

/** A store that can be read as a whole; see RocksBackend. */
export interface ViewedStore {
  whenCommitted(): Promise<void>;
  openView(): Pick<BackendView, 'pairs' | 'close'>;
}

/** Keys of the meta bucket that members with equal data may differ in. */
const IGNORED_META_KEYS: ReadonlySet<string> = new Set([
  'term',
  CONSISTENT_INDEX,
  'storageVersion',
]);

/**
 * CRC-32C over all buckets: name, then every key and value. The store is read as it is now, in
 * slices.
 */
export async function hashStore(store: ViewedStore): Promise<number> {
  await store.whenCommitted();
  const view = store.openView();
  try {
    let hash = 0;
    for (const bucket of BUCKET_NAMES) {
      hash = crc32c(hash, utf8Bytes(bucket));
      for await (const pairs of view.pairs(bucket)) {
        for (const [key, value] of pairs) {
          if (bucket === 'meta' && IGNORED_META_KEYS.has(utf8Text(key))) continue;
          hash = crc32c(crc32c(hash, key), value);
        }
      }
    }
    return hash;
  } finally {
    await view.close();
  }
}
