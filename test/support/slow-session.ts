// An HTTP/2 session whose socket reads slowly or not at all, as that of a distant or a suspended
// process does. node:http2 would read a socket that it is given as fast as it can.

import { type ClientHttp2Session, connect as connectHttp2 } from 'node:http2';
import { connect as connectPlain, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';

/** As large as Go's client makes it on a fast network. */
const WINDOW_BYTES = 16 << 20;

export class SlowSession {
  readonly session: ClientHttp2Session;
  readonly #socket: Socket;
  #bytesPerSecond = Number.POSITIVE_INFINITY;
  #timer: NodeJS.Timeout | undefined;

  constructor(
    url: string,
    { ca, windowBytes = WINDOW_BYTES }: { ca?: Buffer; windowBytes?: number } = {},
  ) {
    const { hostname: host, port } = new URL(url);
    const address = { host, port: Number(port) };
    const socket = ca
      ? connectTls({ ...address, ca, ALPNProtocols: ['h2'] })
      : connectPlain(address);
    this.#socket = socket.setNoDelay();
    const link = new Duplex({
      read: () => undefined,
      write: (bytes, _, done) => void socket.write(bytes, () => done()),
    });
    socket.on('error', () => undefined).on('close', () => link.destroy());
    socket.on('data', (bytes: Buffer) => {
      link.push(bytes);
      this.#wait((1000 * bytes.length) / this.#bytesPerSecond);
    });
    this.session = connectHttp2(url, {
      createConnection: () => link,
      settings: { initialWindowSize: windowBytes },
      maxSessionMemory: 4096,
    });
    this.session.on('error', () => undefined);
    this.session.once('connect', () => this.session.setLocalWindowSize(4 * WINDOW_BYTES));
  }

  /** 0 suspends it, and Infinity lets it go on. */
  readAt(bytesPerSecond: number): void {
    this.#bytesPerSecond = bytesPerSecond;
    clearTimeout(this.#timer);
    if (bytesPerSecond === 0) this.#socket.pause();
    else this.#socket.resume();
  }

  close(): void {
    clearTimeout(this.#timer);
    this.session.destroy();
    this.#socket.destroy();
  }

  #wait(spanMs: number): void {
    if (spanMs === 0) return;
    this.#socket.pause();
    if (spanMs < Infinity) this.#timer = setTimeout(() => this.#socket.resume(), spanMs);
  }
}
