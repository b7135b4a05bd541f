// Opens what is readable of a stopped member's store, without modifying its directory.

import path from 'node:path';
import { FLUSH_BYTES_MAX } from '../../../../lib/base/memory-budget.ts';
import type { BlockDirectory } from '../../blocks/block-directory.ts';
import { BackendView } from '../bulk/view.ts';
import { StoreOpenError } from '../errors.ts';
import { type ColumnName, Generation } from '../generations/generation.ts';
import { VIEW_ROWS } from '../limits.ts';
import { BlockLayout } from '../records/block-layout.ts';
import { loadState } from '../records/stored-state.ts';
import { type BlankedBlock, blankBlock } from './blank-block.ts';
import { inspectGeneration } from './inspect-generation.ts';
import { linkStore, type StoppedStoreOptions } from './stopped-store.ts';
import { refuseNewerFormat } from './store-format.ts';

export interface SalvagedStore {
  /** Every row in it has passed its checksum. */
  readonly view: BackendView;
  /** The blocks that the store should have; undefined if that is not known. */
  readonly directory: BlockDirectory | undefined;
  readonly blanked: readonly BlankedBlock[];
  /** What is wrong with RocksDB's log or manifest, so that the newest writes may be missing. */
  readonly logProblem: string | undefined;
  close(): Promise<void>;
}

/** Throws StoreOpenError while the member runs, and whatever RocksDB cannot be helped past. */
export async function salvageStore(options: StoppedStoreOptions): Promise<SalvagedStore> {
  refuseNewerFormat(options.directory);
  const { temporary, name, remove } = await linkStore(path.resolve(options.directory), options);
  const copy = path.join(temporary, name);
  const blanked: BlankedBlock[] = [];
  let generation: Generation | undefined;
  const close = async (): Promise<void> => {
    await generation?.close();
    await remove();
  };
  try {
    const verdict = await inspectGeneration(copy);
    generation = await openReadable(copy, blanked);
    const hasMeta = !blanked.some(({ isMeta }) => isMeta);
    // This also rolls back a transaction that was written in part.
    const state = await loadState(generation).catch((error: unknown) => {
      if (hasMeta || !(error instanceof StoreOpenError)) throw error;
    });
    const layout = hasMeta ? state?.layout : undefined;
    return {
      view: new BackendView(generation, { main: 0, sub: 0 }),
      directory: layout instanceof BlockLayout ? layout.directory : undefined,
      logProblem:
        'reason' in verdict ? verdict.reason.replaceAll(temporary, options.directory) : undefined,
      blanked,
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

async function openReadable(directory: string, blanked: BlankedBlock[]): Promise<Generation> {
  const readTo = new Map<ColumnName, Uint8Array>();
  for (;;) {
    let generation: Generation | undefined;
    try {
      generation = await Generation.open(directory, FLUSH_BYTES_MAX);
      for (const column of ['meta', 'revisions'] as const) await readOn(generation, column, readTo);
      return generation;
    } catch (error) {
      await generation?.close();
      if (!blankBlock(directory, error, blanked)) throw error;
    }
  }
}

async function readOn(
  generation: Generation,
  column: ColumnName,
  readTo: Map<ColumnName, Uint8Array>,
): Promise<void> {
  const stream = generation.openStream(column, readTo.get(column), false);
  for (let isFinished = false; !isFinished; ) {
    const { rows, finished } = await stream.next(VIEW_ROWS);
    const last = rows.at(-2);
    if (last !== undefined) readTo.set(column, last);
    isFinished = finished;
  }
  await stream.close();
}
