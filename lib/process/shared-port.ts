// TCP sockets that share their port (SO_REUSEPORT), so that the kernel distributes connections
// among all listeners. Node supports this from 22.12. On older versions the C library creates the
// socket.
import { closeSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { endianness } from 'node:os';
import { cLibrary, SOCK_CLOEXEC, systemFailure } from './c-library.ts';

/** From Linux' headers. */
const AF_INET = 2;
const AF_INET6 = 10;
const SOCK_STREAM = 1;
const SOCK_NONBLOCK = 0o4000;
const SOL_SOCKET = 1;
const SO_REUSEADDR = 2;
const SO_REUSEPORT = 15;

/** The options for `listen`. Throws with the errno code if the address is unavailable. */
export function sharedPort(address: string, port: number): object {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  const isKnown = major > 23 || (major === 23 && minor >= 1) || (major === 22 && minor >= 12);
  if (isKnown) return { host: address, port, reusePort: true };
  return { fd: bindSharedPort(address, port) };
}

/** The descriptor of a socket that is bound to `address`. Throws with the system's code. */
function bindSharedPort(address: string, port: number): number {
  const library = cLibrary();
  const place = `${address}:${port}`;
  const family = isIPv6(address) ? AF_INET6 : AF_INET;
  const fd = library.socket(family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (fd < 0) throw systemFailure('socket', place);
  try {
    for (const option of [SO_REUSEADDR, SO_REUSEPORT]) {
      const isOn = library.setsockopt(fd, SOL_SOCKET, option, nativeInt(1, 4), 4);
      if (isOn < 0) throw systemFailure('setsockopt', place);
    }
    const bytes = isIPv6(address) ? ipv6Address(address, port) : ipv4Address(address, port);
    if (library.bind(fd, bytes, bytes.length) < 0) throw systemFailure('bind', place);
    return fd;
  } catch (error) {
    closeSync(fd);
    throw error;
  }
}

/** struct sockaddr_in. */
function ipv4Address(address: string, port: number): Uint8Array {
  const padding = Buffer.alloc(8);
  return Buffer.concat([
    nativeInt(AF_INET, 2),
    portBytes(port),
    Buffer.from(address.split('.').map(Number)),
    padding,
  ]);
}

/** struct sockaddr_in6; the flow is 0, and so is the scope unless the address names one. */
function ipv6Address(address: string, port: number): Uint8Array {
  const [words = '', scope = '0'] = address.split('%');
  return Buffer.concat([
    nativeInt(AF_INET6, 2),
    portBytes(port),
    nativeInt(0, 4),
    ipv6Bytes(words),
    nativeInt(Number(scope) || 0, 4),
  ]);
}

function ipv6Bytes(address: string): Uint8Array {
  // The URL parser prints an address in groups, also one that ends like an IPv4 address.
  const groups = new URL(`http://[${address}]`).hostname.slice(1, -1);
  const [head = '', tail = ''] = groups.split('::');
  const before = head === '' ? [] : head.split(':');
  const after = tail === '' ? [] : tail.split(':');
  const bytes = Buffer.alloc(16);
  const write = (group: string, index: number): void => {
    bytes.writeUInt16BE(Number.parseInt(group, 16), index * 2);
  };
  before.forEach(write);
  after.forEach((group, index) => {
    write(group, 8 - after.length + index);
  });
  return bytes;
}

function portBytes(port: number): Uint8Array {
  const bytes = Buffer.alloc(2);
  bytes.writeUInt16BE(port);
  return bytes;
}

/** Encodes an integer in native byte order. */
function nativeInt(value: number, length: number): Uint8Array {
  const bytes = Buffer.alloc(length);
  if (endianness() === 'LE') bytes.writeUIntLE(value, 0, length);
  else bytes.writeUIntBE(value, 0, length);
  return bytes;
}
