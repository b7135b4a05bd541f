// The changes that a restore or a salvage makes to a database's users and authentication.

import { uint64Bytes, utf8Bytes } from '../../lib/base/bytes.ts';
import { raisedRevision } from '../../lib/base/revision-raise.ts';
import { encodeUser } from '../../server/auth/auth-record.ts';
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
 * The users of the database; with `admin` in the role root, if authentication is on in it. The
 * operator needs that: the backup has the passwords of another cluster, or of an earlier time, and
 * may have none for root at all.
 */
export async function* usersWith(
  reader: BboltReader,
  admin: Admin,
): AsyncGenerator<readonly Pair[]> {
  if (metaValue(reader.pairs(AUTH_BUCKET), ENABLED_KEY)?.[0] !== 1) {
    yield [...reader.pairs(USERS_BUCKET)];
    return;
  }
  const bcrypt = await loadBcrypt();
  const hash = await bcrypt.hash(admin.password, await bcrypt.genSalt(BCRYPT_COST_DEFAULT, 'a'));
  yield changedPairs(reader, USERS_BUCKET, [adminRecord(admin.user, hash)]);
}

/** The bucket "auth" with a revision from the clock, which outdates every JWT. See ADR 29. */
export function withRaisedAuthRevision(reader: BboltReader, wallMs: number): Pair[] {
  const revision = indexOf(metaValue(reader.pairs(AUTH_BUCKET), REVISION_KEY));
  const raised = uint64Bytes(BigInt(raisedRevision(revision, wallMs)));
  return changedPairs(reader, AUTH_BUCKET, [[REVISION_KEY, raised]]);
}

/** A missing record does not show it. At the revision 1, no user has ever existed. */
export function showsAuthOff(reader: BboltReader): boolean {
  const read = (key: Uint8Array): Uint8Array | undefined =>
    metaValue(reader.pairs(AUTH_BUCKET), key);
  return read(ENABLED_KEY)?.[0] === 0 || indexOf(read(REVISION_KEY)) === 1;
}

export function withAuthEnabled(reader: BboltReader): Pair[] {
  return changedPairs(reader, AUTH_BUCKET, [[ENABLED_KEY, Uint8Array.of(1)]]);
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
