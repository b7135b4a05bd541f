// Adds and removes the prefix of a namespace. The builders do this instead of the transport,
// because etcd3 allows operations of several namespaces in one transaction.
import { isOpenEnd, Range } from './range.ts';

export interface Keyed {
  key?: Buffer | undefined;
  range_end?: Buffer | undefined;
}

export class KeyPrefix {
  readonly #bytes: Buffer;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** A copy of `request` whose keys lie in the namespace. */
  apply<Request extends Keyed>(request: Request): Request {
    const { key, range_end: end } = request;
    const moved = { ...request };
    if (this.#bytes.length === 0) return moved;
    if (key !== undefined) moved.key = this.#before(key);
    if (end !== undefined && end.length > 0) {
      moved.range_end = isOpenEnd(end) ? Range.prefix(this.#bytes).end : this.#before(end);
    }
    return moved;
  }

  /** Removes the prefix from a key that the server has sent. */
  strip(kv: { key: Buffer } | null): void {
    if (kv && this.#bytes.length > 0) kv.key = kv.key.subarray(this.#bytes.length);
  }

  #before(key: Buffer): Buffer {
    return Buffer.concat([this.#bytes, key]);
  }
}
