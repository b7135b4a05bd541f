// Adds one administrator to the users of a restored database. The operator needs it: the backup has
// the passwords of another cluster, or of an earlier time, and may have none for root at all.

import { equalBytes, utf8Bytes } from '../../lib/base/bytes.ts';
import { encodeUser } from '../../server/auth/auth-record.ts';
import { BCRYPT_COST_DEFAULT } from '../../server/config/limits.ts';
import { loadBcrypt } from '../../server/identity/bcrypt.ts';
import type { BboltReader, Pair } from '../../server/storage/bbolt/bbolt-reader.ts';

export const USERS_BUCKET: Uint8Array = utf8Bytes('authUsers');

export interface Admin {
  readonly user: string;
  readonly password: string;
}

/** The users of the database; with `admin` in the role root, if authentication is on in it. */
export async function* usersWith(
  reader: BboltReader,
  admin: Admin,
): AsyncGenerator<readonly Pair[]> {
  const users = [...reader.pairs(USERS_BUCKET)];
  const isEnabled = [...reader.pairs(utf8Bytes('auth'))].some(
    ([key, value]) => equalBytes(key, utf8Bytes('authEnabled')) && value[0] === 1,
  );
  if (!isEnabled) {
    yield users;
    return;
  }
  const bcrypt = await loadBcrypt();
  const hash = await bcrypt.hash(admin.password, await bcrypt.genSalt(BCRYPT_COST_DEFAULT, 'a'));
  const name = utf8Bytes(admin.user);
  const record = encodeUser({
    name: admin.user,
    password: utf8Bytes(hash),
    roles: ['root'],
    options: { noPassword: false },
  });
  const others = users.filter(([key]) => !equalBytes(key, name));
  yield [...others, [name, record] as const].sort(([a], [b]) => Buffer.compare(a, b));
}
