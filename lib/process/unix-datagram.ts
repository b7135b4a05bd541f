// Sends datagrams to a Unix socket through the C library, since Node cannot. systemd receives
// service notifications and journal lines this way, and checks which process sent them.
import { closeSync } from 'node:fs';
import { type CLibrary, cLibrary, SOCK_CLOEXEC, systemFailure } from './c-library.ts';

/** From Linux' headers. */
const AF_UNIX = 1;
const SOCK_DGRAM = 2;
const MSG_DONTWAIT = 0x40;
const MSG_NOSIGNAL = 0x4000;

/** The longest socket path, including the terminating zero byte. */
const PATH_BYTES_MAX = 108;

/** Sends to one address, without ever waiting for the reader. Linux only. */
export class UnixDatagrams {
  readonly #path: string;
  readonly #address: Uint8Array;
  readonly #library: CLibrary;
  readonly #fd: number;

  /**
   * As in systemd, a leading "@" denotes an abstract address. Throws if no socket can be created.
   */
  constructor(path: string) {
    this.#path = path;
    this.#address = addressOf(path);
    this.#library = cLibrary();
    this.#fd = this.#library.socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (this.#fd < 0) throw this.#failure('socket');
  }

  /**
   * Throws with the errno code: EAGAIN if the reader is too slow, EMSGSIZE if `bytes` is too large.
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
  // An abstract name begins with a zero byte and has no terminator.
  name[0] = 0;
  return Buffer.concat([family, name]);
}
