// The event loop's side of a sweep: it sends batches of directory entries to a Sweeper, and writes
// the blocks that a compaction gets back.

import type { Sweep, SweepRule } from '../../../../lib/base/backend.ts';
import type { Revision } from '../../../../lib/base/revision-key.ts';
import { setTimeout } from '../../../../lib/process/real-timers.ts';
import { Block, type BlockEntry } from '../../blocks/block.ts';
import { EntryList } from '../../blocks/entry-list.ts';
import { SMALL_BLOCK_BYTES } from '../../blocks/limits.ts';
import type { SweptBatch } from '../../blocks/sweeper.ts';
import { buffersOf, freeBuffers } from '../free-buffers.ts';
import { CHUNKS_IN_FLIGHT, FLUSH_POLL_MS } from '../limits.ts';
import type { BlockLayout } from '../records/block-layout.ts';
import { ReadAhead } from '../records/read-ahead.ts';
import { StoreThread } from './store-thread.ts';

/** The size of a sweep batch. The event loop writes its surviving records within a millisecond. */
const SWEEP_BLOCKS = 512;
const SWEEP_BYTES = 512 * 1024;

/** The same for a hash in a thread, which leaves the event loop nothing to write. */
const HASH_SWEEP_BYTES = 4 * SWEEP_BYTES;

export interface SweepHost {
  /** True when the layout is the live one and nothing is staged. */
  canWrite(): boolean;
  /** Commits the layout's changes, which removed the given records and bytes. */
  commit(recordCount: number, payloadBytes: number): void;
  onFailure(error: unknown): void;
}

interface Batch {
  readonly entries: readonly BlockEntry[];
  readonly end: Revision;
  swept: SweptBatch | undefined;
}

export class BlockSweep implements Sweep {
  position: Revision = { main: 0, sub: 0 };
  crc: number;
  deletedRecords = 0;
  readonly #layout: BlockLayout;
  readonly #rule: SweepRule;
  readonly #host: SweepHost;
  readonly #thread: StoreThread;
  readonly #readAhead: ReadAhead;
  readonly #batchesMax: number;
  readonly #batchBytes: number;
  /** Sent to the sweeper, oldest first. */
  readonly #batches: Batch[] = [];
  /** Where the next batch begins; undefined after the last. */
  #next: Revision | undefined = { main: 0, sub: 0 };
  #wake: (() => void) | undefined = undefined;
  #failure: unknown = undefined;

  constructor(layout: BlockLayout, rule: SweepRule, host: SweepHost, inThread: boolean) {
    this.crc = rule.crc;
    this.#layout = layout;
    this.#rule = rule;
    this.#host = host;
    this.#readAhead = new ReadAhead(layout.directory, layout.generation);
    this.#batchesMax = inThread ? CHUNKS_IN_FLIGHT : 1;
    this.#batchBytes = inThread && !rule.isCompaction ? HASH_SWEEP_BYTES : SWEEP_BYTES;
    this.#thread = new StoreThread(layout.generation, layout.generation, inThread);
    this.#watch(this.#thread.call('beginSweep', rule));
  }

  get whenClosed(): Promise<void> {
    return this.#thread.whenClosed;
  }

  get isClosed(): boolean {
    return this.#thread.isClosed;
  }

  keep(revisions: Float64Array): void {
    this.#watch(this.#thread.call('keep', revisions, buffersOf([revisions])));
  }

  step(): 'working' | 'pending' | 'done' {
    if (this.#failure !== undefined) {
      this.#host.onFailure(this.#failure);
      return 'done';
    }
    while (this.#next !== undefined && this.#batches.length < this.#batchesMax)
      this.#send(this.#next);
    const [batch] = this.#batches;
    if (batch === undefined) return 'done';
    const { entries, swept } = batch;
    if (swept === undefined) return 'pending';
    if (swept.edits.length > 0) {
      const { state } = this.#layout.generation;
      // Each batch rewrites pages of the directory, in the meta column.
      if (!this.#host.canWrite() || state.isBehind() || state.hasNoFreeThread()) return 'pending';
      this.#write(entries, swept);
    }
    this.crc = swept.crc;
    this.position = batch.end;
    this.#batches.shift();
    return 'working';
  }

  whenReady(wake: () => void): void {
    if (this.#batches[0]?.swept === undefined) this.#wake = wake;
    else setTimeout(wake, FLUSH_POLL_MS);
  }

  close(): void {
    void this.#thread.close();
  }

  #send({ main, sub }: Revision): void {
    const { revision, compactRevision, isCompaction } = this.#rule;
    const entries: BlockEntry[] = [];
    const list = new EntryList();
    let readBytes = 0;
    this.#layout.directory.walk(main, sub, (entry) => {
      if (entry.firstMain > revision) return false;
      // A block of one large record stays or goes as a whole, without being read.
      const mayBeRead = entry.count > 1 || entry.payloadBytes < SMALL_BLOCK_BYTES;
      const isSorted = isCompaction || entry.firstMain <= compactRevision;
      if (mayBeRead && isSorted) readBytes += entry.payloadBytes;
      list.push(entry);
      return entries.push(entry) < SWEEP_BLOCKS && readBytes < this.#batchBytes;
    });
    const last = entries.at(-1);
    this.#next = last && { main: last.lastMain, sub: last.lastSub + 1 };
    if (this.#next === undefined) return;
    const batch: Batch = { entries, end: this.#next, swept: undefined };
    this.#batches.push(batch);
    const sweeping = this.#thread.call('sweep', list.bytes).then((swept) => {
      batch.swept = swept;
      if (!this.isClosed) this.#readAhead.note(entries, swept.readMs);
    });
    this.#watch(sweeping);
  }

  #write(entries: readonly BlockEntry[], { edits }: SweptBatch): void {
    let recordCount = 0;
    let payloadBytes = 0;
    for (const { start, count, blocks } of edits) {
      const removed = entries.slice(start, start + count);
      const added = blocks.map((bytes) => new Block(bytes));
      recordCount += sumOf(removed, 'count') - sumOf(added, 'count');
      payloadBytes += sumOf(removed, 'payloadBytes') - sumOf(added, 'payloadBytes');
      this.#layout.replace(removed, added);
    }
    this.#host.commit(recordCount, payloadBytes);
    this.deletedRecords += recordCount;
    freeBuffers(edits.flatMap(({ blocks }) => blocks));
  }

  #watch(task: Promise<void>): void {
    const settled = task.catch((error: unknown) => {
      this.#failure ??= error;
    });
    void settled.then(() => {
      const wake = this.#wake;
      this.#wake = undefined;
      wake?.();
    });
  }
}

function sumOf(blocks: readonly (Block | BlockEntry)[], field: 'count' | 'payloadBytes'): number {
  return blocks.reduce((sum, block) => sum + block[field], 0);
}
