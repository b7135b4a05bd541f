// Disconnects the clients of a process whose event loop is blocked, from another thread.

import { readdirSync } from 'node:fs';
import { cLibrary } from './c-library.ts';

/** From Linux's headers: AF_INET and AF_INET6, SHUT_RDWR, and struct sockaddr_storage. */
const INTERNET_FAMILIES: readonly number[] = [2, 10];
const SHUT_BOTH = 2;
const ADDRESS_BYTES = 128;

/** Shuts down the TCP connections accepted on these ports. Throws except on Linux. */
export function disconnectClients(ports: readonly number[]): void {
  const library = cLibrary();
  const address = Buffer.alloc(ADDRESS_BYTES);
  for (const fd of readdirSync('/proc/self/fd').map(Number)) {
    // A listening socket has no peer, and stays open.
    if (library.getpeername(fd, address, Uint32Array.of(ADDRESS_BYTES)) < 0) continue;
    if (library.getsockname(fd, address, Uint32Array.of(ADDRESS_BYTES)) < 0) continue;
    const isInternet = INTERNET_FAMILIES.includes(address.readUInt16LE(0));
    if (isInternet && ports.includes(address.readUInt16BE(2))) library.shutdown(fd, SHUT_BOTH);
  }
}
