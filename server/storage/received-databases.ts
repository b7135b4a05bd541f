// Keeps the databases that a leader has sent until one is installed. A streamed one goes straight
// into a new generation of the store, and the file that would have held it names that generation.

import { rm } from 'node:fs/promises';
import type { Backend } from '../../lib/base/backend.ts';
import { peek } from '../../lib/base/byte-streams.ts';
import { FAILPOINTS } from '../../lib/base/failpoint.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { Progress } from '../../lib/base/progress.ts';
import { PAGE_BYTES } from './bbolt/limits.ts';
import { META_PAGES, readStreamMark } from './bbolt/stream-layout.ts';
import type { Generation } from './rocks/generations/generation.ts';
import {
  generationNumber,
  readReceivedPointer,
  writePointer,
} from './rocks/generations/pointer.ts';
import { COMPRESSED_STORE_BYTES_MIN, SAMPLED_STREAM_BYTES } from './rocks/limits.ts';
import type { RocksBackend } from './rocks/rocks-backend.ts';
import {
  importSnapshot,
  importStream,
  paysForStream,
  type RecordSink,
} from './rocks/snapshots/snapshot-file.ts';
import { verifyReceived } from './rocks/snapshots/verify-received.ts';
import { isFileStream, receiveFiles } from './rocks/transfer/file-stream.ts';
import { receiveDatabase } from './snapshot-receive.ts';

export interface ReceiverDeps {
  readonly logger: Logger;
  readonly appliedIndexOf: (buckets: Pick<Backend, 'get'>) => number;
}

/** A new generation with what a peer has sent. */
interface Built {
  readonly generation: Generation;
  readonly sizeBytes: number;
  /** When only its sync was left. */
  readonly filledMs: number;
}

export class ReceivedDatabases<Sink extends RecordSink> {
  readonly #store: RocksBackend;
  readonly #deps: ReceiverDeps;
  readonly #pathOf: (index: number) => string;
  /** By the index of their raft snapshot. */
  readonly #generations: Map<number, Generation> = new Map();
  /** The sink of the newest generation that had one. Each may be as large as an index. */
  #filled: { readonly index: number; readonly sink: Sink } | undefined = undefined;
  /** Pointers are written one at a time: two copies of a snapshot share a file. */
  #naming: Promise<void> = Promise.resolve();

  constructor(store: RocksBackend, pathOf: (index: number) => string, deps: ReceiverDeps) {
    this.#store = store;
    this.#deps = deps;
    this.#pathOf = pathOf;
  }

  /** Returns its size once it is durable; see receiveDatabase. */
  async receive(
    body: AsyncIterable<Uint8Array>,
    index: number,
    mayRest: () => boolean,
    onSynced: (seconds: number) => void,
    sink?: Sink,
  ): Promise<number> {
    const path = this.#pathOf(index);
    const { head, chunks } = await peek(body[Symbol.asyncIterator](), META_PAGES * PAGE_BYTES);
    const areFiles = isFileStream(head);
    if (!areFiles && readStreamMark(head) === undefined) {
      return receiveDatabase(chunks, path, mayRest, onSynced);
    }
    const { generation, sizeBytes, filledMs } = await (areFiles
      ? this.#adoptFiles(chunks, index, sink)
      : this.#importStream(chunks, head, sink));
    onSynced((performance.now() - filledMs) / 1000);
    const named = this.#naming.then(() => this.#keep(index, generation, sink));
    this.#naming = named.catch(() => undefined);
    await named;
    return sizeBytes;
  }

  /** Writes the pointer. A generation without one would only take the room of the next copy. */
  async #keep(index: number, generation: Generation, sink?: Sink): Promise<void> {
    const { replacer } = this.#store;
    const name = ({ path }: Generation): Promise<void> =>
      writePointer(this.#pathOf(index), generationNumber(path));
    // An earlier copy may be in the middle of its installation.
    const earlier = this.#generations.get(index);
    if (earlier !== undefined) return name(earlier).finally(() => replacer.discard(generation));
    this.#generations.set(index, generation);
    this.#filled = sink && { index, sink };
    try {
      await name(generation);
    } catch (error) {
      this.#generations.delete(index);
      this.#filled = undefined;
      await replacer.discard(generation);
      throw error;
    }
  }

  async #importStream(
    body: AsyncIterable<Uint8Array>,
    metas: Uint8Array,
    sink?: Sink,
  ): Promise<Built> {
    const leafBytes = (readStreamMark(metas) ?? 0) * PAGE_BYTES;
    const isLarge = leafBytes >= COMPRESSED_STORE_BYTES_MIN;
    const { head, chunks } = await peek(
      body[Symbol.asyncIterator](),
      isLarge ? SAMPLED_STREAM_BYTES : 0,
    );
    let sizeBytes = 0;
    let filledMs = 0;
    const fill = async (empty: Generation): Promise<void> => {
      sizeBytes = await importStream(empty, chunks, leafBytes, sink);
      filledMs = performance.now();
    };
    const generation = await this.#store.replacer.build(fill, paysForStream(head, leafBytes));
    return { generation, sizeBytes, filledMs };
  }

  async #adoptFiles(body: AsyncIterable<Uint8Array>, index: number, sink?: Sink): Promise<Built> {
    const { logger, appliedIndexOf } = this.#deps;
    let sizeBytes = 0;
    let filledMs = 0;
    const write = async (directory: string, signal: AbortSignal): Promise<void> => {
      sizeBytes = await receiveFiles(body, directory, signal);
      await FAILPOINTS.transferAfterFiles.passed();
    };
    const verify = async (received: Generation): Promise<void> => {
      const progress = new Progress(performance.now());
      await verifyReceived(received, {
        sink,
        checkBuckets: (buckets) => {
          if (appliedIndexOf(buckets) !== index) throw new Error(`it is not at index ${index}`);
        },
        onProgress: (part) => {
          const report = progress.report(part, performance.now());
          if (report !== undefined) logger.info('verifying the received store', report);
        },
      });
      await FAILPOINTS.transferAfterVerify.passed();
      filledMs = performance.now();
    };
    return { generation: await this.#store.replacer.adopt(write, verify), sizeBytes, filledMs };
  }

  /**
   * Replaces the store's contents with a database received by this or an earlier process. Returns
   * the sink that was fed exactly these records, if any.
   */
  async install(index: number): Promise<Sink | undefined> {
    const path = this.#pathOf(index);
    const number = await readReceivedPointer(path);
    if (number === undefined) return importSnapshot(this.#store, path).then(() => undefined);
    const { replacer } = this.#store;
    let sink: Sink | undefined;
    await replacer.replaceWith(async () => {
      if (this.#filled?.index === index) sink = this.#filled.sink;
      return this.#generations.get(index) ?? replacer.reopen(number);
    });
    return sink;
  }

  /** Discards the streamed databases up to an index, which the store has reached. */
  async release(upTo: number): Promise<void> {
    for (const [index, generation] of this.#generations) {
      if (index > upTo) continue;
      this.#generations.delete(index);
      if (this.#filled?.index === index) this.#filled = undefined;
      await rm(this.#pathOf(index), { force: true });
      await this.#store.replacer.discard(generation);
    }
  }

  has(index: number): boolean {
    return this.#generations.has(index);
  }
}
