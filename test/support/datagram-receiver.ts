// A datagram socket like systemd's, which learns the sender's process ID from the kernel.
import { closeSync, unlinkSync } from 'node:fs';
import koffi from 'koffi';

const AF_UNIX = 1;
const SOCK_DGRAM = 2;
const SOL_SOCKET = 1;
const SO_PASSCRED = 16;
const MSG_DONTWAIT = 0x40;
const DATAGRAM_BYTES_MAX = 256 * 1024;
/** struct msghdr on 64-bit Linux: where its pointers and lengths stand. */
const HEADER = { bytes: 56, vectors: 16, vectorCount: 24, control: 32, controlBytes: 40 };
const CONTROL_BYTES = 256;

export interface Datagram {
  readonly text: string;
  readonly senderPid: number;
}

export class DatagramReceiver {
  readonly #path: string;
  readonly #fd: number;
  readonly #data = koffi.alloc('uint8_t', DATAGRAM_BYTES_MAX);
  readonly #control = koffi.alloc('uint8_t', CONTROL_BYTES);
  readonly #header: Buffer = Buffer.alloc(HEADER.bytes);
  readonly #receive: (fd: number, header: Buffer, flags: number) => number;

  constructor(path: string) {
    const library = koffi.load(null);
    this.#path = path;
    this.#fd = library.func('int socket(int, int, int)')(AF_UNIX, SOCK_DGRAM, 0);
    this.#receive = library.func('long recvmsg(int, uint8_t *, int)');
    const address = Buffer.from(`\u0001\u0000${path}\u0000`);
    const bind = library.func('int bind(int, const uint8_t *, uint32_t)');
    const isOn = Buffer.from([1, 0, 0, 0]);
    const option = library.func('int setsockopt(int, int, int, const uint8_t *, uint32_t)');
    if (bind(this.#fd, address, address.length) !== 0) throw new Error(`cannot bind ${path}`);
    option(this.#fd, SOL_SOCKET, SO_PASSCRED, isOn, isOn.length);
    const vectors = koffi.alloc('uint64_t', 2);
    koffi.encode(vectors, 'uint64_t', [koffi.address(this.#data), BigInt(DATAGRAM_BYTES_MAX)], 2);
    this.#header.writeBigUInt64LE(koffi.address(vectors), HEADER.vectors);
    this.#header.writeBigUInt64LE(1n, HEADER.vectorCount);
    this.#header.writeBigUInt64LE(koffi.address(this.#control), HEADER.control);
  }

  /** What has arrived; undefined when nothing is there. */
  maybeReceive(): Datagram | undefined {
    this.#header.writeBigUInt64LE(BigInt(CONTROL_BYTES), HEADER.controlBytes);
    const length = this.#receive(this.#fd, this.#header, MSG_DONTWAIT);
    if (length < 0) return undefined;
    const text = Buffer.from(koffi.decode(this.#data, 'uint8_t', length)).toString();
    // struct cmsghdr takes four of these; struct ucred begins with the process.
    const senderPid: number = koffi.decode(this.#control, 'int32_t', 5)[4];
    return { text, senderPid };
  }

  close(): void {
    closeSync(this.#fd);
    unlinkSync(this.#path);
  }
}
