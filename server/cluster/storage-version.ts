// Records the storage version, from which etcdutl learns which release a snapshot is for. Releases
// before 3.6 have no such key and reject it. etcd: server/storage/schema/schema.go.
import type { Backend } from '../../lib/base/backend.ts';
import { utf8Bytes } from '../../lib/base/bytes.ts';
import { compareMinorVersions } from '../../lib/base/version.ts';

export const FIRST_WITH_STORAGE_VERSION = '3.6.0';

const STORAGE_VERSION_KEY = utf8Bytes('storageVersion');

export function markStorage(backend: Pick<Backend, 'put' | 'delete'>, version: string): void {
  if (compareMinorVersions(version, FIRST_WITH_STORAGE_VERSION) < 0) {
    backend.delete('meta', STORAGE_VERSION_KEY);
  } else backend.put('meta', STORAGE_VERSION_KEY, utf8Bytes(version));
}
