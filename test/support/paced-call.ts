// A gRPC call that reads its response at the pace of the test, one field at a time. A gRPC library
// would read a whole message as fast as it can, and hold it.

import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  type SecureClientSessionOptions,
} from 'node:http2';

const WINDOW_BYTES = 4 << 20;

export function openSession(
  url: string,
  options: SecureClientSessionOptions = {},
): ClientHttp2Session {
  const session = connect(url, { ...options, maxSessionMemory: 4096 });
  session.on('error', () => undefined);
  session.once('connect', () => session.setLocalWindowSize(WINDOW_BYTES));
  return session;
}

export function framed(message: Uint8Array): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

export class PacedCall {
  readonly stream: ClientHttp2Stream;
  readonly #chunks: AsyncIterator<Buffer>;
  #bytes: Buffer = Buffer.alloc(0);
  #readBytes = 0;
  #status = 'no status';

  /** `method` is like `KV/Range`. Without `request`, the test writes to `stream`. */
  constructor(session: ClientHttp2Session, method: string, request?: Uint8Array) {
    const path = `/etcdserverpb.${method}`;
    const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc' };
    this.stream = session.request(headers);
    for (const event of ['response', 'trailers']) {
      this.stream.on(event, ({ 'grpc-status': code, 'grpc-message': text = '' }) => {
        if (code !== undefined) this.#status = `${code} ${decodeURIComponent(text)}`.trim();
      });
    }
    // Reading reports it.
    this.stream.on('error', () => undefined);
    this.#chunks = this.stream[Symbol.asyncIterator]();
    if (request !== undefined) this.stream.end(framed(request));
  }

  /** The fields of the next message, as number and value. Throws if the call ends in it. */
  async *fields(): AsyncGenerator<readonly [number, Buffer | number]> {
    const sizeBytes = (await this.#read(5)).readUInt32BE(1);
    for (const end = this.#readBytes + sizeBytes; this.#readBytes < end;) {
      const tag = await this.#varint();
      const value = await this.#varint();
      yield [tag >>> 3, (tag & 7) === 2 ? await this.#read(value) : value];
    }
  }

  /** Discards the rest, and resolves with the status code and its text. */
  async status(): Promise<string> {
    while ((await this.#chunks.next()).done !== true);
    return this.#status;
  }

  async #varint(): Promise<number> {
    for (let value = 0, scale = 1; ; scale *= 128) {
      const [byte = 0] = await this.#read(1);
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
  }

  async #read(sizeBytes: number): Promise<Buffer> {
    const parts = [this.#bytes];
    for (let heldBytes = this.#bytes.length; heldBytes < sizeBytes;) {
      const { value, done } = await this.#chunks.next();
      if (done === true) throw new Error(`the call ended early: ${this.#status}`);
      parts.push(value);
      heldBytes += value.length;
    }
    const bytes = parts.length === 1 ? this.#bytes : Buffer.concat(parts);
    this.#bytes = bytes.subarray(sizeBytes);
    this.#readBytes += sizeBytes;
    return bytes.subarray(0, sizeBytes);
  }
}
