// The bulk work on a store that need not run on the event loop. Each method is a task that
// store-thread.ts calls, so its input and output can be sent between threads.

import { must } from '../../../../lib/base/assert.ts';
import type { SweepRule } from '../../../../lib/base/backend.ts';
import type { Revision } from '../../../../lib/base/revision-key.ts';
import { LeafCounter } from '../../bbolt/stream-layout.ts';
import { BboltStreamReader } from '../../bbolt/stream-reader.ts';
import { BboltStreamWriter } from '../../bbolt/stream-writer.ts';
import type { Block } from '../../blocks/block.ts';
import { EntryList } from '../../blocks/entry-list.ts';
import { Sweeper, type SweptBatch } from '../../blocks/sweeper.ts';
import { freeBuffers } from '../free-buffers.ts';
import type { Generation } from '../generations/generation.ts';
import { readBlocks } from '../records/block-reader.ts';
import { GenerationFiller } from './fill-generation.ts';
import { BackendView } from './view.ts';
import { ViewGate } from './view-gate.ts';

export class StoreTasks {
  readonly #source: Generation;
  readonly #filler: GenerationFiller;
  #sweeper: Sweeper | undefined = undefined;
  #view: BackendView | undefined = undefined;
  #writer: BboltStreamWriter | undefined = undefined;
  #reader: BboltStreamReader | undefined = undefined;

  constructor(source: Generation, target: Generation, signal: AbortSignal) {
    this.#source = source;
    this.#filler = new GenerationFiller(target, signal);
  }

  ping(): void {
    // The reply signals that the thread has started.
  }

  beginSweep(rule: SweepRule): void {
    this.#sweeper = new Sweeper(rule);
  }

  keep(revisions: Float64Array): void {
    must(this.#sweeper, 'a sweep has begun').keepSet.add(revisions);
  }

  /** `entries`: the bytes of an EntryList. */
  sweep(entries: Uint8Array): SweptBatch & { readonly readMs: number } {
    let readMs = 0;
    let blocks: Block[] = [];
    const sweeper = must(this.#sweeper, 'a sweep has begun');
    const swept = sweeper.sweep(new EntryList(entries).toArray(), (wanted) => {
      const startMs = performance.now();
      blocks = readBlocks(this.#source, wanted);
      readMs = performance.now() - startMs;
      return blocks;
    });
    freeBuffers(blocks.map(({ bytes }) => bytes));
    return { ...swept, readMs };
  }

  copyRevisions(first: Revision): Promise<void> {
    return this.#filler.copyRevisions(this.#source, first);
  }

  importFile(file: string): Promise<void> {
    return this.#filler.importFile(file);
  }

  /** Takes the next bytes of a streamed database, and returns their buffer for reuse. */
  async importChunk(chunk: Uint8Array): Promise<Uint8Array> {
    this.#reader ??= new BboltStreamReader((pair) => this.#filler.addRevision(pair));
    this.#reader.take(chunk);
    await this.#filler.endSlice();
    return chunk;
  }

  endImport(): Promise<void> {
    return this.#filler.importSmallBuckets(must(this.#reader, 'an import has begun').end());
  }

  /** Opens the view that the following tasks read, unless the gate has closed meanwhile. */
  async openView({ gate, first }: { gate: SharedArrayBuffer; first: Revision }): Promise<void> {
    const view = new BackendView(this.#source, first);
    if (new ViewGate(gate).pass()) this.#view = view;
    else await view.close();
  }

  /** `entries`: the directory of the view. Returns the size of the database. */
  async beginExport({
    entries,
    isHashed,
  }: {
    entries: Uint8Array;
    isHashed: boolean;
  }): Promise<number> {
    const list = new EntryList(entries);
    const leaves = new LeafCounter();
    for (let i = 0; i < list.length; i++) leaves.add(list.at(i));
    const plan = { leafCount: leaves.leafCount, leafPages: leaves.pageCount, isHashed };
    const view = must(this.#view, 'a view is open');
    this.#writer = await BboltStreamWriter.begin(plan, view.buckets(), view.blocks());
    return this.#writer.totalBytes;
  }

  /** The next bytes of the database, none at its end. `spare` is a buffer to reuse. */
  exportChunk(spare: Uint8Array | undefined): Uint8Array {
    return must(this.#writer, 'an export has begun').next(spare);
  }

  exportDigest(): Uint8Array {
    return must(this.#writer, 'an export has begun').digest();
  }

  async closeView(): Promise<void> {
    await this.#view?.close();
  }
}
