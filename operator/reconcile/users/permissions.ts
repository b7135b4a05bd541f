// Permissions as etcd stores them: ranges of bytes, here as hexadecimal text, which sorts the same
// way.
import type { PermissionSpec } from '../../api/etcd-user.ts';
import type { Access, Permission } from '../../model/auth.ts';

/** As a key, the lowest possible key. As a range end, no upper bound. */
const ZERO = '00';

/** Returns one permission per range, merging the access of duplicates. */
export function permissionsOf(specs: readonly PermissionSpec[]): readonly Permission[] {
  const found = new Map<string, Permission>();
  for (const spec of specs) {
    const range = rangeOf(spec);
    const id = idOf(range);
    const access = both(found.get(id)?.access, spec.access ?? 'readwrite');
    found.set(id, { ...range, access });
  }
  return [...found.values()];
}

export function idOf({ key, end }: Pick<Permission, 'key' | 'end'>): string {
  return `${key} ${end}`;
}

export function overlap(a: Permission, b: Permission): boolean {
  return isBefore(a.key, endOf(b)) && isBefore(b.key, endOf(a));
}

function rangeOf({ prefix, key = '', rangeEnd }: PermissionSpec): Omit<Permission, 'access'> {
  if (prefix === '') return { key: ZERO, end: ZERO };
  if (prefix !== undefined) return { key: hex(prefix), end: endOfPrefix(Buffer.from(prefix)) };
  return { key: hex(key), end: rangeEnd === undefined ? '' : hex(rangeEnd) };
}

/** The first key after the prefix. UTF-8 never contains 0xff, so the increment cannot overflow. */
function endOfPrefix(prefix: Buffer): string {
  const end = Buffer.from(prefix);
  const last = end.length - 1;
  end[last] = (end[last] ?? 0) + 1;
  return end.toString('hex');
}

function both(one: Access | undefined, other: Access): Access {
  return one === undefined || one === other ? other : 'readwrite';
}

/** Undefined for a range without an end. */
function endOf({ key, end }: Permission): string | undefined {
  if (end === '') return `${key}${ZERO}`;
  return end === ZERO ? undefined : end;
}

function isBefore(key: string, end: string | undefined): boolean {
  return end === undefined || key < end;
}

function hex(text: string): string {
  return Buffer.from(text).toString('hex');
}
