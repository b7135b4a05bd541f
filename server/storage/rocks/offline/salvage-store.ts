// Opens the readable part of a stopped member's store, without modifying its directory.

import { rm, truncate } from 'node:fs/promises';
import path from 'node:path';
import { utf8Bytes } from '../../../../lib/base/bytes.ts';
import { FLUSH_BYTES_MAX } from '../../../../lib/base/memory-budget.ts';
import { CONSISTENT_INDEX } from '../../../../lib/base/revision-key.ts';
import type { BlockDirectory } from '../../blocks/block-directory.ts';
import { BackendView } from '../bulk/view.ts';
import { damageOf, StoreOpenError } from '../errors.ts';
import { type ColumnName, Generation } from '../generations/generation.ts';
import { SYNCED_FILE } from '../generations/synced-logs.ts';
import { VIEW_ROWS } from '../limits.ts';
import { type GenerationVerdict, inspectGeneration } from '../opening/inspect-generation.ts';
import type { Manifest, ManifestTable } from '../opening/manifest.ts';
import { refuseNewerFormat } from '../opening/store-format.ts';
import { BlockLayout } from '../records/block-layout.ts';
import { loadState } from '../records/stored-state.ts';
import { type BlankedBlock, blankBlock } from './blank-block.ts';
import {
  type DroppedTable,
  dropTable,
  incompleteTables,
  readManifest,
  tableNamedIn,
} from './drop-tables.ts';
import { linkStore, type StoppedStoreOptions } from './stopped-store.ts';

export interface SalvagedStore {
  /** Every row in it has passed its checksum. */
  readonly view: BackendView;
  /** The blocks that the store should have; undefined if that is not known. */
  readonly directory: BlockDirectory | undefined;
  readonly blanked: readonly BlankedBlock[];
  readonly dropped: readonly DroppedTable[];
  /** Some of the blanked blocks or dropped tables were of the small buckets, or of revisions. */
  readonly lacksMeta: boolean;
  readonly lacksRevisions: boolean;
  /** An older table may show rows of the small buckets that a lost one had changed. */
  readonly hasOutdatedMeta: boolean;
  /** The newest revision in a damaged table; 0 without one. */
  readonly damagedRevisionMax: number;
  /** The stored index is that of the newest stored write, so the Raft log can continue from it. */
  readonly isIndexReliable: boolean;
  /** The damage to RocksDB's log or manifest, if any. The newest writes may then be missing. */
  readonly logProblem: string | undefined;
  close(): Promise<void>;
}

interface Losses {
  readonly blanked: BlankedBlock[];
  readonly dropped: DroppedTable[];
}

const INDEX_KEY = utf8Bytes(CONSISTENT_INDEX);

/** Throws StoreOpenError while the member runs, and whatever RocksDB cannot be helped past. */
export async function salvageStore(options: StoppedStoreOptions): Promise<SalvagedStore> {
  refuseNewerFormat(options.directory);
  const { temporary, name, remove } = await linkStore(path.resolve(options.directory), options);
  const copy = path.join(temporary, name);
  const losses: Losses = { blanked: [], dropped: [] };
  let generation: Generation | undefined;
  const close = async (): Promise<void> => {
    await generation?.close();
    await remove();
  };
  try {
    const verdict = await inspectGeneration(copy);
    const rest = await trimLogs(copy);
    if (rest.kind === 'lost' && /CURRENT|MANIFEST/.test(rest.reason)) {
      throw new StoreOpenError('unreadable', rest.reason.replaceAll(temporary, options.directory));
    }
    const hasIndexInLog =
      rest.kind === 'whole' ? rest.lastWrites.get('meta', INDEX_KEY) !== undefined : undefined;
    const manifest = readManifest(copy);
    generation = await openReadable(copy, losses);
    const extent = extentOf(losses, manifest, hasIndexInLog);
    const hasMeta = !extent.lacksMeta;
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
      ...losses,
      ...extent,
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Cuts RocksDB's logs and manifest back to their last consistent state, if they have one. */
async function trimLogs(directory: string): Promise<GenerationVerdict> {
  // A start refuses to lose synced writes, but a salvage accepts that loss.
  await rm(path.join(directory, SYNCED_FILE), { force: true });
  const verdict = await inspectGeneration(directory);
  if (verdict.kind !== 'early') return verdict;
  for (const { name, goodBytes } of verdict.damaged) {
    await truncate(path.join(directory, name), goodBytes);
  }
  for (const { name } of verdict.unusable) await rm(path.join(directory, name));
  return await inspectGeneration(directory);
}

/** `hasIndexInLog` is undefined if RocksDB's logs do not fit its tables. */
function extentOf(
  { blanked, dropped }: Losses,
  { tables, columns }: Manifest,
  hasIndexInLog: boolean | undefined,
): Omit<SalvagedStore, 'view' | 'directory' | 'logProblem' | 'close' | keyof Losses> {
  const isMeta = ({ columnId }: ManifestTable): boolean => columns.get(columnId)?.name === 'meta';
  const all = [...tables.values()];
  const harmed = [...dropped, ...all.filter(({ name }) => blanked.some((b) => b.table === name))];
  const revisions = harmed.filter((table) => !isMeta(table));
  // The index is written with every batch, so the log or else the newest table has the last one.
  const metaTables = all.filter(isMeta).sort((a, b) => b.lastSequence - a.lastSequence);
  const [newest, oldest] = [metaTables[0], metaTables.at(-1)];
  const hasIndexInTable = !harmed.some(({ name }) => name === newest?.name);
  return {
    lacksMeta: harmed.some(isMeta) || blanked.some((block) => block.isMeta),
    lacksRevisions: revisions.length > 0 || blanked.some((block) => !block.isMeta),
    hasOutdatedMeta: harmed.some((table) => isMeta(table) && table.name !== oldest?.name),
    damagedRevisionMax: Math.max(0, ...revisions.map(({ lastMain }) => lastMain)),
    isIndexReliable: hasIndexInLog !== undefined && (hasIndexInLog || hasIndexInTable),
  };
}

async function openReadable(directory: string, { blanked, dropped }: Losses): Promise<Generation> {
  const drop = (table: DroppedTable): Promise<void> => {
    dropped.push(table);
    return dropTable(directory, table);
  };
  for (const table of incompleteTables(directory)) await drop(table);
  const readTo = new Map<ColumnName, Uint8Array>();
  for (;;) {
    let generation: Generation | undefined;
    try {
      generation = await Generation.open(directory, FLUSH_BYTES_MAX);
      for (const column of ['meta', 'revisions'] as const) await readOn(generation, column, readTo);
      return generation;
    } catch (error) {
      await generation?.close();
      if (blankBlock(directory, error, blanked)) continue;
      const table = tableNamedIn(directory, damageOf(error) ?? '');
      if (table === undefined) throw error;
      await drop(table);
    }
  }
}

async function readOn(
  generation: Generation,
  column: ColumnName,
  readTo: Map<ColumnName, Uint8Array>,
): Promise<void> {
  const stream = generation.openStream(column, readTo.get(column), false);
  for (let isFinished = false; !isFinished;) {
    const { rows, finished } = await stream.next(VIEW_ROWS);
    const last = rows.at(-2);
    if (last !== undefined) readTo.set(column, last);
    isFinished = finished;
  }
  await stream.close();
}
