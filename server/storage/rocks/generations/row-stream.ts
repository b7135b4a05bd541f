// Streams a point-in-time view of a column through a RocksDB iterator. Rows are read on another
// thread and delivered on the event loop.

import { promisify } from 'node:util';
import type { External, Rows } from '@nxtedition/rocksdb/binding.js';
import native from '@nxtedition/rocksdb/binding.js';
import { assert, at } from '../../../../lib/base/assert.ts';
import { messageOf } from '../../../../lib/base/message-of.ts';
import { noteBuffers } from '../../../../lib/process/garbage.ts';
import { StoreFatalError } from '../errors.ts';
import { VIEW_ROWS } from '../limits.ts';

/** Bytes after which a view's step ends early. */
const VIEW_BYTES = 512 * 1024;

const NO_ROWS: Rows = { rows: [], finished: true };
const nextRows = promisify(native.iterator_nextv);

export class RowStream {
  readonly #released: PromiseWithResolvers<void> = Promise.withResolvers();
  readonly whenClosed: Promise<void> = this.#released.promise;
  readonly #iterator: External;
  readonly #onFailure: (error: unknown) => void;
  #reading: Promise<Rows> | undefined;
  #closed: boolean;

  /** Captures the current state and immediately seeks to the first row at or after `from`. */
  constructor(
    db: External,
    column: External,
    from: Uint8Array | undefined,
    { hasValues, onFailure }: { hasValues: boolean; onFailure: (error: unknown) => void },
  ) {
    this.#onFailure = onFailure;
    this.#iterator = native.iterator_init(db, {
      gte: from,
      lt: undefined,
      column,
      values: hasValues,
      keyEncoding: 'buffer',
      valueEncoding: 'buffer',
      fillCache: false,
      highWaterMarkBytes: VIEW_BYTES,
      // It would copy every block once more.
      asyncIO: false,
    });
    this.#reading = undefined;
    this.#closed = false;
  }

  /** Seeks to the first row at or after a key. */
  seek(key: Uint8Array): void {
    assert(!this.#closed && this.#reading === undefined, 'seek in a closed or busy stream');
    native.iterator_seek(this.#iterator, key);
  }

  /**
   * The next rows as alternating keys and values; one call at a time. Throws if the stream is
   * closed.
   */
  async next(rowsMax: number): Promise<Rows> {
    if (this.#closed) throw new StoreFatalError('the store was closed while it was read');
    assert(this.#reading === undefined, 'one read of a stream at a time');
    noteBuffers(VIEW_BYTES);
    this.#reading = nextRows(this.#iterator, rowsMax);
    try {
      return await this.#reading;
    } catch (cause) {
      this.#onFailure(cause);
      throw new StoreFatalError(`cannot read the store: ${messageOf(cause)}`, { cause });
    } finally {
      this.#reading = undefined;
    }
  }

  /** The same, collecting the rows on this thread. */
  nextNow(rowsMax: number): Rows {
    if (this.#closed) throw new StoreFatalError('the store was closed while it was read');
    assert(this.#reading === undefined, 'one read of a stream at a time');
    noteBuffers(VIEW_BYTES);
    try {
      return native.iterator_nextv_sync(this.#iterator, rowsMax);
    } catch (cause) {
      this.#onFailure(cause);
      throw new StoreFatalError(`cannot read the store: ${messageOf(cause)}`, { cause });
    }
  }

  /** Visits all remaining rows, and closes the stream. */
  async drain(visit: (key: Uint8Array, value: Uint8Array) => void): Promise<void> {
    try {
      for (;;) {
        const { rows, finished } = await this.next(VIEW_ROWS);
        for (let i = 0; i < rows.length; i += 2) visit(at(rows, i), at(rows, i + 1));
        if (finished) return;
      }
    } finally {
      await this.close();
    }
  }

  /** Closes the stream after any pending read. */
  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#reading?.catch(() => NO_ROWS);
    native.iterator_close(this.#iterator);
    this.#released.resolve();
  }
}
