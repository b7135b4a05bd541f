// Sets TCP_NOTSENT_LOWAT, which Node cannot. It limits the unsent bytes that the kernel keeps for a
// peer that does not read. Unlike a smaller send buffer, it does not limit the bytes in flight.

import type { Server } from 'node:net';
import { cLibrary } from './c-library.ts';

/** From Linux' headers. */
const IPPROTO_TCP = 6;
const TCP_NOTSENT_LOWAT = 25;

/** Connections that `server` accepts inherit the limit. Does nothing without Linux or koffi. */
export function limitUnsentBytes(server: Server, sizeBytes: number): void {
  const { _handle: handle } = server as { _handle?: { readonly fd?: number } };
  const value = new Uint8Array(Int32Array.of(sizeBytes).buffer);
  try {
    cLibrary().setsockopt(handle?.fd ?? -1, IPPROTO_TCP, TCP_NOTSENT_LOWAT, value, value.length);
  } catch {
    // The system's own limit applies.
  }
}
