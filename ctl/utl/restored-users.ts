// The changes that a restore or a salvage makes to a database's users and authentication.

import { uint64Bytes, utf8Bytes } from '../../lib/base/bytes.ts';
import { raisedRevision } from '../../lib/base/revision-raise.ts';
import { decodeUser, encodeUser } from '../../server/auth/auth-record.ts';
import { BCRYPT_COST_DEFAULT } from '../../server/config/limits.ts';
import { loadBcrypt } from '../../server/identity/bcrypt.ts';
import type { BboltReader, Pair } from '../../server/storage/bbolt/bbolt-reader.ts';
import { indexOf } from '../../server/storage/bbolt/database-facts.ts';
import { changedPairs } from './revision-bump.ts';
import { metaValue } from './revision-record.ts';

export const AUTH_BUCKET: Uint8Array = utf8Bytes('auth');
export const USERS_BUCKET: Uint8Array = utf8Bytes('authUsers');

const ENABLED_KEY = utf8Bytes('authEnabled');
const REVISION_KEY = utf8Bytes('authRevision');

/** No password has this hash. */
const LOCKED = '*';

export interface Admin {
  readonly user: string;
  readonly password: string;
}

/**
 * The users of a database that is to start with authentication on, and with `admin` in the role
 * root. The operator needs that: the backup has the passwords of another cluster, or of an earlier
 * time, and may have none for root at all.
 */
export async function* usersWith(
  reader: BboltReader,
  admin: Admin,
): AsyncGenerator<readonly Pair[]> {
  const bcrypt = await loadBcrypt();
  const hash = await bcrypt.hash(admin.password, await bcrypt.genSalt(BCRYPT_COST_DEFAULT, 'a'));
  const root = metaValue(reader.pairs(USERS_BUCKET), utf8Bytes('root'));
  const hasRoot = root !== undefined && decodeUser(root).roles.includes('root');
  const added = [...(hasRoot ? [] : [lockedRoot()]), adminRecord(admin.user, hash)];
  yield changedPairs(reader, USERS_BUCKET, added);
}

/** The bucket "auth". A revision from the clock outdates every JWT; see ADR 29. */
export function restoredAuth(
  reader: BboltReader,
  { wallMs, enables }: { readonly wallMs: number | undefined; readonly enables: boolean },
): Pair[] {
  const revision = indexOf(metaValue(reader.pairs(AUTH_BUCKET), REVISION_KEY));
  const changes: Pair[] = enables ? [[ENABLED_KEY, Uint8Array.of(1)]] : [];
  if (wallMs !== undefined)
    changes.push([REVISION_KEY, uint64Bytes(BigInt(raisedRevision(revision, wallMs)))]);
  return changedPairs(reader, AUTH_BUCKET, changes);
}

/** A missing record does not show it. At the revision 1, no user has ever existed. */
export function showsAuthOff(reader: BboltReader): boolean {
  const read = (key: Uint8Array): Uint8Array | undefined =>
    metaValue(reader.pairs(AUTH_BUCKET), key);
  return read(ENABLED_KEY)?.[0] === 0 || indexOf(read(REVISION_KEY)) === 1;
}

/** Root as a user whose password has to be reset first. */
export function lockedRoot(): Pair {
  return adminRecord('root', LOCKED);
}

function adminRecord(name: string, hash: string): Pair {
  const options = { noPassword: false };
  return [
    utf8Bytes(name),
    encodeUser({ name, password: utf8Bytes(hash), roles: ['root'], options }),
  ];
}
