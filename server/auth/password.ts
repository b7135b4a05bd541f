// Extracts the password hash to store. Hashing happens before proposal because it is slow and would
// give a different result on each member.

import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import { EtcdError } from '../../lib/base/errors.ts';

/** The password fields of a request. */
export interface GivenPassword {
  /** Clear text: only members before etcd 3.5 put it into the log. */
  readonly password: string;
  /** The bcrypt hash, in base64. */
  readonly hashedPassword: string;
}

const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

/**
 * Returns the hash to store. Throws noPasswordUser for invalid base64. A cleartext password is
 * stored as an empty hash that never matches; etcd hashes it here, separately on each member.
 */
export function hashOf({ password, hashedPassword }: GivenPassword): Uint8Array {
  if (password !== '' && hashedPassword === '') return EMPTY_BYTES;
  // etcd: Go's decoder ignores line breaks.
  const text = hashedPassword.replace(/[\r\n]/g, '');
  if (!BASE64.test(text)) throw new EtcdError('noPasswordUser');
  return Uint8Array.from(atob(text), (char) => char.charCodeAt(0));
}
