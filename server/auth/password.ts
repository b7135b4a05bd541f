// Owns what of a password is stored: the bytes of its hash, made before the request was proposed,
// because hashing takes too long and gives another result on every member.

import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import { EtcdError } from '../../lib/base/errors.ts';

/** A password as a request brings it. */
export interface GivenPassword {
  /** Clear text: only members before etcd 3.5 put it into the log. */
  readonly password: string;
  /** What bcrypt made of it, in base64. */
  readonly hashedPassword: string;
}

const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

/**
 * The hash to be stored. Throws noPasswordUser when it is no base64. Clear text is stored as a
 * password that nobody can give: etcd hashes it here, each member for itself.
 */
export function hashOf({ password, hashedPassword }: GivenPassword): Uint8Array {
  if (password !== '' && hashedPassword === '') return EMPTY_BYTES;
  // etcd: Go's decoder passes over ends of lines.
  const text = hashedPassword.replace(/[\r\n]/g, '');
  if (!BASE64.test(text)) throw new EtcdError('noPasswordUser');
  return Uint8Array.from(atob(text), (char) => char.charCodeAt(0));
}
