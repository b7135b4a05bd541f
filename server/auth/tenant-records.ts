// Stores limits, quotas and the owners of leases in etcd's "auth" bucket, where snapshots carry
// them and Go etcd ignores them.

import type { Backend } from '../../lib/base/backend.ts';
import { concatBytes, utf8Bytes } from '../../lib/base/bytes.ts';
import { hasPrefix } from '../../lib/base/has-prefix.ts';

type RecordKind = 'user' | 'role' | 'quota' | 'lease';

/** Without a value the record is deleted. */
export function writeTenantRecord(
  backend: Backend,
  kind: RecordKind,
  name: Uint8Array,
  value: Uint8Array | undefined,
): void {
  const key = concatBytes([prefixOf(kind), name]);
  if (value !== undefined) backend.put('auth', key, value);
  else if (backend.get('auth', key) !== undefined) backend.delete('auth', key);
}

/** Sorted by name. */
export function readTenantRecords(
  backend: Backend,
  kind: RecordKind,
): [name: Uint8Array, value: Uint8Array][] {
  const prefix = prefixOf(kind);
  return backend
    .entries('auth')
    .filter(([key]) => hasPrefix(key, prefix))
    .map(([key, value]) => [key.subarray(prefix.length), value]);
}

function prefixOf(kind: RecordKind): Uint8Array {
  return utf8Bytes(`etcd-ts/${kind}/`);
}
