// Manages the generations: each `<directory>/<16 hex digits>/` is a database, and the file CURRENT
// names the live one. To replace the database, the next generation is built and synced, CURRENT is
// replaced, and the old one is deleted. A crash leaves at worst unreferenced directories.
//
//   CURRENT: 0000000000000001        live
//   0000000000000001/                live database
//   0000000000000002/                being built, or left over by a crash: not live until CURRENT names it
//
// Opening validates first (look, inspect-generation.ts) and writes nothing unless the store is
// consistent.

import { createReadStream } from 'node:fs';
import { readdir, readFile, rm, truncate } from 'node:fs/promises';
import path from 'node:path';
import type { StoreCompression } from '../../../../lib/base/backend.ts';
import type { Logger } from '../../../../lib/base/logger.ts';
import { messageOf } from '../../../../lib/base/message-of.ts';
import { diskSpaceOf } from '../../../../lib/process/disk-space.ts';
import {
  ignoreMissing,
  makeDirectories,
  replaceFile,
  syncFile,
} from '../../../../lib/process/durable-files.ts';
import { hasCode } from '../../../../lib/process/files.ts';
import { lockedError, StoreOpenError } from '../errors.ts';
import { isMarkedCompressed, markCompressed } from '../generations/compression.ts';
import { Generation } from '../generations/generation.ts';
import {
  GENERATION_NAME,
  generationName,
  generationNumber,
  parsePointer,
  writePointer,
} from '../generations/pointer.ts';
import { flushBytesWithin } from '../generations/tuning.ts';
import { removeInPieces } from '../writeback/space-release.ts';
import { type GenerationVerdict, inspectGeneration } from './inspect-generation.ts';
import type { LastWrites } from './last-writes.ts';
import { moveStrangers } from './name-conflicts.ts';
import { makeAsideFolder, setAside } from './set-aside.ts';
import { refuseNewerFormat } from './store-format.ts';

const CURRENT = 'CURRENT';

type EarlyEnd = Extract<GenerationVerdict, { kind: 'early' }>;

/** The live generation as found on disk. */
interface Found {
  readonly liveNumber: number;
  /** False if there is no CURRENT yet, as in a new store. */
  readonly isNamed: boolean;
  /** CURRENT has a checksum. */
  readonly isChecked: boolean;
}

/** Inspects the last writes and returns a reason not to open the store, if any. */
export type StoreCheck = (lastWrites: LastWrites) => string | undefined;

/** A `copy` of the live generation frees space, so small files would outlast the shortage. */
export type Purpose = 'copy' | 'import';

export interface OpenHooks {
  /** See Generation.flushBytes. */
  readonly flushBytes: number;
  readonly compression: StoreCompression;
  readonly check: StoreCheck | undefined;
  /** Runs while a thread opens the database in that directory; it may only read. */
  readonly meanwhile: ((directory: string) => void) | undefined;
}

export class GenerationDirectory {
  readonly path: string;
  readonly #logger: Logger;
  readonly flushBytes: number;
  readonly #compression: StoreCompression;
  #liveNumber: number;
  /** The number of the most recently created generation. */
  #lastNumber = 0;
  /** Something was wrong or unverifiable, so leftovers are set aside instead of deleted. */
  #isOdd: boolean;

  private constructor(directory: string, logger: Logger, found: Found, hooks: OpenHooks) {
    this.path = directory;
    this.flushBytes = hooks.flushBytes;
    this.#compression = hooks.compression;
    this.#logger = logger;
    this.#liveNumber = found.liveNumber;
    this.#isOdd = found.isNamed && !found.isChecked;
  }

  /**
   * Opens the live generation, or makes the first one of a new directory. Throws StoreOpenError and
   * StoreFormatError.
   */
  static async open(
    directory: string,
    logger: Logger,
    hooks: OpenHooks,
  ): Promise<{ generations: GenerationDirectory; live: Generation }> {
    refuseNewerFormat(directory);
    const before = await namedGeneration(directory);
    try {
      const found = await look(directory);
      const generations = new GenerationDirectory(directory, logger, found, hooks);
      const live = await generations.#openLive(found, hooks);
      return { generations, live };
    } catch (cause) {
      if (cause instanceof StoreOpenError && cause.failure !== 'unreadable') throw cause;
      await refuseIfReplaced(directory, before);
      // RocksDB's messages contain newlines.
      const reason = messageOf(cause).replace(/\s+/g, ' ').trim();
      const message = `the store in ${directory} cannot be opened: ${reason}`;
      throw new StoreOpenError('unreadable', message, { cause });
    }
  }

  /** An empty generation beside the live one, and compressed if that is or if `pays`. */
  async create(purpose: Purpose, pays: boolean = false): Promise<Generation> {
    const directory = await this.makeDirectory();
    try {
      if (pays || isMarkedCompressed(this.#pathOf(this.#liveNumber)))
        await markCompressed(directory);
      const isCompressed = this.#isCompressed(directory);
      // Small flushes turn that compression off, so the copy could need more room, not less.
      const keepsTuning = isCompressed || purpose === 'copy';
      const flushBytes = keepsTuning
        ? this.flushBytes
        : flushBytesWithin(await diskSpaceOf(directory), this.flushBytes);
      return await Generation.create(directory, flushBytes, isCompressed);
    } catch (error) {
      await rm(directory, { recursive: true, force: true });
      throw error;
    }
  }

  /** The empty directory of a further generation. */
  async makeDirectory(): Promise<string> {
    // Skip existing numbers, since a non-live generation may hold a received snapshot.
    const numbers = (await listGenerations(this.path)).map(generationNumber);
    this.#lastNumber = Math.max(this.#lastNumber, ...numbers.filter(Number.isSafeInteger)) + 1;
    const directory = this.#pathOf(this.#lastNumber);
    await makeDirectories(directory);
    return directory;
  }

  /** Opens a complete generation that is not live. Throws StoreOpenError. */
  async reopen(number: number): Promise<Generation> {
    const directory = this.#pathOf(number);
    let verdict = await inspectGeneration(directory);
    // The power may have failed during a compaction. Only the manifest may end early then.
    if (verdict.kind === 'early' && isOfManifest(verdict)) {
      await this.#endEarly(directory, verdict);
      verdict = await inspectGeneration(directory);
    }
    if (verdict.kind !== 'whole') {
      throw new StoreOpenError('unreadable', `the snapshot in ${directory} is missing or damaged`);
    }
    return Generation.open(directory, this.flushBytes, this.#isCompressed(directory));
  }

  /** Makes a generation the live one, durably. It must be synced. */
  async makeCurrent(generation: Generation): Promise<void> {
    const number = generationNumber(generation.path);
    await writePointer(path.join(this.path, CURRENT), number);
    this.#liveNumber = number;
  }

  /** Closes a generation that is not live and removes its files, slowly until `hurry` aborts. */
  async discard(generation: Generation, hurry: AbortSignal = AbortSignal.abort()): Promise<void> {
    // A generation that ran out of space reports it again on close.
    await generation.close().catch(() => undefined);
    await removeInPieces(generation.path, hurry);
  }

  /**
   * Deletes crash leftovers. The caller must have verified that the live generation is the right
   * one.
   */
  async removeLeftovers(): Promise<void> {
    const live = generationName(this.#liveNumber);
    await rm(path.join(this.path, `${CURRENT}.tmp`), { force: true });
    const names = await readdir(this.path);
    const leftovers = names.filter((name) => GENERATION_NAME.test(name) && name !== live);
    if (this.#isOdd && leftovers.length > 0) await this.#putAside(leftovers);
    else {
      for (const name of leftovers) await rm(path.join(this.path, name), { recursive: true });
    }
    if (!this.#isOdd) return;
    await writePointer(path.join(this.path, CURRENT), this.#liveNumber);
    this.#isOdd = false;
  }

  async #openLive({ isNamed }: Found, { check, meanwhile }: OpenHooks): Promise<Generation> {
    const directory = this.#pathOf(this.#liveNumber);
    const verdict = await inspectUnlocked(directory, this.path);
    if (verdict.kind === 'none' && isNamed) {
      throw new StoreOpenError('unreadable', `${directory} holds no database`);
    }
    const reason = verdict.kind === 'whole' ? check?.(verdict.lastWrites) : undefined;
    if (reason !== undefined) throw new StoreOpenError('unfitting', reason);
    await moveStrangers(this.path, directory, this.#logger);
    if (verdict.kind === 'early') await this.#endEarly(directory, verdict);
    if (verdict.kind === 'none') await makeDirectories(this.path, 0o700);
    const open = verdict.kind === 'none' ? Generation.create : Generation.open;
    const opening = open(directory, this.flushBytes, this.#isCompressed(directory));
    meanwhile?.(directory);
    const live = await opening.catch((cause: unknown) => {
      throw isLocked(cause) ? lockedError(this.path, cause) : cause;
    });
    try {
      // A process that replaces a generation updates CURRENT before closing the old one. Holding
      // the lock of the generation still in CURRENT therefore proves that no other process is using
      // the store or its leftovers.
      const named = await readPointer(this.path);
      if (named?.generation !== (isNamed ? this.#liveNumber : undefined)) {
        throw lockedError(this.path);
      }
      if (!isNamed) {
        await live.sync();
        await writePointer(path.join(this.path, CURRENT), this.#liveNumber);
      }
    } catch (error) {
      await live.close();
      throw error;
    }
    return live;
  }

  /** Truncates RocksDB's logs and manifest to their usable part. The Raft log has the rest. */
  async #endEarly(directory: string, { reason, damaged, unusable }: EarlyEnd): Promise<void> {
    const folder = await makeAsideFolder(this.path);
    this.#logger.warn('the end of the store is lost; restoring it from the write-ahead log', {
      path: directory,
      reason,
      'put-aside': folder,
    });
    for (const { name, goodBytes } of damaged) {
      const file = path.join(directory, name);
      await replaceFile(path.join(folder, name), createReadStream(file));
      await truncate(file, goodBytes);
      await syncFile(file);
    }
    // Newest first, so that the logs remain usable after a crash.
    for (const { name } of unusable.toReversed()) {
      await setAside(path.join(directory, name), folder);
    }
    this.#isOdd = true;
  }

  async #putAside(names: readonly string[]): Promise<void> {
    const folder = await makeAsideFolder(this.path);
    for (const name of names) await setAside(path.join(this.path, name), folder);
    this.#logger.warn('set aside unreferenced generations of the store', {
      generations: names,
      path: folder,
    });
  }

  #isCompressed(directory: string): boolean {
    const mode = this.#compression;
    return mode === 'on' || (mode === 'auto' && isMarkedCompressed(directory));
  }

  #pathOf(generation: number): string {
    return path.join(this.path, generationName(generation));
  }
}

/**
 * The generation that holds the data of a store that exists: the live one, or the only one where
 * CURRENT is missing or damaged. Throws StoreOpenError.
 */
export async function findGeneration(
  directory: string,
): Promise<{ readonly name: string; readonly isNamed: boolean }> {
  const named = await namedGeneration(directory);
  const [only, ...others] = await listGenerations(directory);
  if (named === undefined && only !== undefined && others.length === 0) {
    return { name: only, isNamed: false };
  }
  const { isNamed, liveNumber } = await look(directory);
  if (isNamed) return { name: generationName(liveNumber), isNamed };
  throw new StoreOpenError('unreadable', `${path.join(directory, CURRENT)} is missing`);
}

/** The number of the live generation; undefined where CURRENT is missing or damaged. */
export async function namedGeneration(directory: string): Promise<number | undefined> {
  return (await readPointer(directory).catch(() => undefined))?.generation;
}

/**
 * Throws StoreOpenError 'locked' unless the generation that was live `before` still is. The lock
 * belongs to a generation, so a process that replaces one leaves it unlocked and half removed.
 */
export async function refuseIfReplaced(
  directory: string,
  before: number | undefined,
): Promise<void> {
  if (before !== undefined && (await namedGeneration(directory)) !== before) {
    throw lockedError(directory);
  }
}

/** Whether there is a store, whatever its state. */
export async function hasStore(directory: string): Promise<boolean> {
  const names = await readdir(directory).catch((error: unknown) => {
    if (hasCode(error, 'EACCES')) throw error;
    return [];
  });
  return names.some((name) => name === CURRENT || GENERATION_NAME.test(name));
}

/** Whether another process has a store open. Changes nothing. */
export async function isStoreLocked(directory: string): Promise<boolean> {
  const live = await findGeneration(directory).catch(() => undefined);
  return live?.isNamed === true && (await Generation.isLocked(path.join(directory, live.name)));
}

/** Whether a store was ever written to. Read-only. Throws StoreOpenError if that is unclear. */
export async function holdsWrites(directory: string): Promise<boolean> {
  refuseNewerFormat(directory);
  const { liveNumber } = await look(directory);
  const verdict = await inspectGeneration(path.join(directory, generationName(liveNumber)));
  return verdict.kind !== 'none' && !(verdict.kind === 'whole' && verdict.isEmpty);
}

async function listGenerations(directory: string): Promise<string[]> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(ignoreMissing);
  return (entries ?? [])
    .filter((entry) => entry.isDirectory() && GENERATION_NAME.test(entry.name))
    .map((entry) => entry.name);
}

/** Finds the live generation. Read-only. Throws StoreOpenError if that is unclear. */
async function look(directory: string): Promise<Found> {
  const generations = await listGenerations(directory);
  const pointer = await readPointer(directory);
  const file = path.join(directory, CURRENT);
  if (pointer === undefined) {
    // Without CURRENT only the first generation may exist. Any other means that CURRENT was lost.
    if (generations.every((name) => name === generationName(1))) {
      return { liveNumber: 1, isNamed: false, isChecked: false };
    }
    throw new StoreOpenError('unreadable', `${file} is missing${choiceOf(generations)}`);
  }
  const { generation: liveNumber, isChecked } = pointer;
  if (generations.includes(generationName(liveNumber))) {
    return { liveNumber, isNamed: true, isChecked };
  }
  throw new StoreOpenError(
    'unreadable',
    `${file} names ${generationName(liveNumber)}, which is not there${choiceOf(generations)}`,
  );
}

/** Undefined without a CURRENT. */
async function readPointer(directory: string): Promise<ReturnType<typeof parsePointer>> {
  const file = path.join(directory, CURRENT);
  const text = await readFile(file, 'latin1').catch((error: unknown) => {
    if (hasCode(error, 'ENOENT')) return undefined;
    if (hasCode(error, 'EISDIR')) throw new StoreOpenError('unreadable', `${file} is a directory`);
    throw error;
  });
  if (text === undefined) return undefined;
  const pointer = parsePointer(text);
  if (pointer !== undefined) return pointer;
  throw new StoreOpenError('unreadable', `${file} is damaged: it does not name a generation`);
}

function isOfManifest({ damaged, unusable }: EarlyEnd): boolean {
  return ![...damaged, ...unusable].some(({ name }) => name.endsWith('.log'));
}

function choiceOf(generations: readonly string[]): string {
  return generations.length === 0 ? '' : `; there is ${generations.join(', ')}`;
}

/** A directory may look inconsistent while another process has it open. */
async function inspectUnlocked(directory: string, store: string): Promise<GenerationVerdict> {
  // A listed file may have been deleted. Other I/O errors recur below.
  const first = await inspectGeneration(directory).catch(() => undefined);
  if (first?.kind === 'whole' || first?.kind === 'none') return first;
  if (await Generation.isLocked(directory)) throw lockedError(store);
  const verdict = await inspectGeneration(directory);
  if (verdict.kind === 'lost') throw new StoreOpenError('unreadable', verdict.reason);
  return verdict;
}

function isLocked(error: unknown): boolean {
  return hasCode(error, 'LEVEL_LOCKED');
}
