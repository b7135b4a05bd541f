// The error for a listener that cannot start, with the Go wording that operators search for.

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
