// Owns the error of a listener that cannot start, in the words Go uses, which operators know and
// grep for.

import { messageOf, systemReason } from '../../lib/base/message-of.ts';

export class ListenError extends Error {
  override readonly name: string = 'ListenError';
}

/** "listen tcp 127.0.0.1:2379: bind: address already in use". */
export function listenErrorFrom(
  network: 'tcp' | 'unix',
  address: string,
  cause: unknown,
): ListenError {
  const code = cause instanceof Error && 'code' in cause ? String(cause.code) : '';
  const known = systemReason(code);
  const reason = known === undefined ? messageOf(cause) : `bind: ${known}`;
  return new ListenError(`listen ${network} ${address}: ${reason}`, { cause });
}
