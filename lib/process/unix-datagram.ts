// Sends datagrams to a socket of the file system, which Node cannot: systemd takes news of a
// service and lines of its journal that way, and looks at which process sent them. The calls go to
// the C library.
import { closeSync } from 'node:fs';
import { type CLibrary, cLibrary, SOCK_CLOEXEC, systemFailure } from './c-library.ts';

/** From Linux' headers. */
const AF_UNIX = 1;
const SOCK_DGRAM = 2;
const MSG_DONTWAIT = 0x40;
const MSG_NOSIGNAL = 0x4000;

/** Of an address's path, with the zero byte at its end. */
const PATH_BYTES_MAX = 108;

/** Sends to one address, without ever waiting for the reader. Linux only. */
export class UnixDatagrams {
  readonly #path: string;
  readonly #address: Uint8Array;
  readonly #library: CLibrary;
  readonly #fd: number;

  /**
   * `path` as systemd names it: "@" begins an abstract one. Throws when there is no such socket to
   * be had.
   */
  constructor(path: string) {
    this.#path = path;
    this.#address = addressOf(path);
    this.#library = cLibrary();
    this.#fd = this.#library.socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (this.#fd < 0) throw this.#failure('socket');
  }

  /**
   * Throws an error with the system's code: EAGAIN when the reader is too slow, EMSGSIZE for too
   * much at once.
   */
  send(bytes: Uint8Array): void {
    const flags = MSG_DONTWAIT | MSG_NOSIGNAL;
    const { length } = this.#address;
    const sent = this.#library.sendto(this.#fd, bytes, bytes.length, flags, this.#address, length);
    if (sent < 0) throw this.#failure('sendto');
  }

  close(): void {
    closeSync(this.#fd);
  }

  #failure(syscall: string): Error {
    return systemFailure(syscall, this.#path);
  }
}

function addressOf(path: string): Uint8Array {
  const name = Buffer.from(path);
  if (name.length === 0 || name.length >= PATH_BYTES_MAX) {
    throw new Error(`not the address of a socket: ${JSON.stringify(path)}`);
  }
  const family = Buffer.alloc(2);
  family.writeUInt16LE(AF_UNIX);
  if (name[0] !== '@'.charCodeAt(0)) return Buffer.concat([family, name, Buffer.alloc(1)]);
  // An abstract name begins with a zero byte and ends with the address.
  name[0] = 0;
  return Buffer.concat([family, name]);
}
