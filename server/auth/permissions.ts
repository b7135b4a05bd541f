// Maintains a role's permissions sorted by key, with equal keys in etcd's order. etcd:
// server/auth/store.go RoleGrantPermission.

import { compareBytes, copyBytes, EMPTY_BYTES, equalBytes } from '../../lib/base/bytes.ts';
import { countBefore } from '../../lib/base/count-before.ts';
import type { KeyRange } from './key-ranges.ts';
import type { Permission } from './types.ts';

/** Adds a permission, or changes the type of the one for the same keys. */
export function withPermission(
  permissions: readonly Permission[],
  granted: Permission,
): Permission[] {
  const changed = [...permissions];
  const at = placeOf(permissions, granted.key);
  const found = permissions[at];
  // etcd: only the first permission with this key is compared, so others can be duplicated.
  if (found !== undefined && isSameRange(found, granted)) {
    changed[at] = { ...found, permType: granted.permType };
    return changed;
  }
  let end = at;
  while (end < changed.length && equalBytes(changed[end]?.key ?? EMPTY_BYTES, granted.key)) end++;
  // The request is a view of the log's bytes, which would be kept as long as the permission.
  const { key, rangeEnd } = granted;
  changed.splice(end, 0, { ...granted, key: copyBytes(key), rangeEnd: copyBytes(rangeEnd) });
  return changed;
}

/** Returns the index of the first permission whose key is not smaller. */
function placeOf(permissions: readonly Permission[], key: Uint8Array): number {
  return countBefore(
    permissions.length,
    (i) => compareBytes(permissions[i]?.key ?? EMPTY_BYTES, key) < 0,
  );
}

/** Removes the permissions for exactly this range. */
export function withoutPermission(
  permissions: readonly Permission[],
  range: KeyRange,
): Permission[] {
  return permissions.filter((permission) => !isSameRange(permission, range));
}

function isSameRange(a: KeyRange, b: KeyRange): boolean {
  return equalBytes(a.key, b.key) && equalBytes(a.rangeEnd, b.rangeEnd);
}
