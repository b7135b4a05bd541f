// Chooses RocksDB's options for the memory and the disk that a member has.
//
// When it opens a database, the binding can set the size of a memtable only through a preset that
// also compresses the older tables with zstd. That costs processor time, so it is used only where
// memory or disk is small.
// Its other form of compression covers all tables, and always trains a dictionary for each: it has
// no option for the level or the dictionary. RocksDB holds a table in memory for that training,
// unless native-compaction.ts can set a limit.

import path from 'node:path';
import type { ColumnOptions, OpenOptions } from '@nxtedition/rocksdb/binding.js';
import { FLUSH_BYTES_MAX } from '../../../../lib/base/memory-budget.ts';
import { type DiskSpace, diskSpaceSync } from '../../../../lib/process/disk-space.ts';
import { processBudget } from '../../../../lib/process/memory-tuning.ts';
import { BACKGROUND_JOBS, MEMTABLES_PER_FLUSH, META_MEMTABLE_BYTES } from '../limits.ts';

/**
 * On a disk up to this size a flush is a small share of it, so that the last few percent are
 * usable. On larger ones RocksDB's default of 64 MiB is about 3 % or less.
 */
const SMALL_DISK_BYTES_MAX = 1800 * 1024 * 1024;
const FLUSHES_PER_SMALL_DISK = 64;

/** RocksDB sets aside a little more than a flush for each of two logs and a table. */
const PREALLOCATED_FLUSHES = 4;

/** The preset's tables are a quarter of a flush; smaller ones would be too many open files. */
const FLUSH_BYTES_MIN = 4 * 1024 * 1024;

/** Block cache of the meta column: it is read once, at open. */
const META_CACHE_BYTES = 256 * 1024;

/** A table's dictionary is trained on 1.6 MB of samples, which are drawn from this much of it. */
const DICTIONARY_SOURCE_BYTES = 4 * 1024 * 1024;

/**
 * The input of one step of RocksDB's compaction, whose output needs free space: four flushes, as
 * its first level has, and on a small disk a quarter of the largest reserve.
 */
const STEP_FLUSHES = 4;
const STEP_DISK_FRACTION = 1 / 16;

/**
 * Lowers the size of a flush on a small disk: a flush needs free space for its table before it
 * releases the log, and the member exits when it fails. `directory` need not exist yet.
 */
export function flushBytesOn(directory: string, wantedBytes: number): number {
  const diskBytes = diskBytesOf(path.resolve(directory));
  if (diskBytes === 0 || diskBytes > SMALL_DISK_BYTES_MAX) return wantedBytes;
  const fittingBytes = Math.max(FLUSH_BYTES_MIN, Math.floor(diskBytes / FLUSHES_PER_SMALL_DISK));
  return Math.min(wantedBytes, fittingBytes);
}

/** Lowers the size of a flush for a generation that is built on a nearly full disk. */
export function flushBytesWithin(space: DiskSpace, wantedBytes: number): number {
  const fits = space.totalBytes === 0 || space.freeBytes >= PREALLOCATED_FLUSHES * wantedBytes;
  return fits ? wantedBytes : Math.min(wantedBytes, FLUSH_BYTES_MIN);
}

/**
 * The revisions have no cache, since mvcc caches hot values and the operating system the files.
 * They need the default filters: with up to three tables, RocksDB looks for a key in each.
 */
export function openOptionsOf(flushBytes: number, isCompressed: boolean): OpenOptions {
  // The preset gives a memtable a quarter of its budget, and flushes two together.
  const preset: ColumnOptions =
    flushBytes < FLUSH_BYTES_MAX
      ? { compaction: 'level', memtableMemoryBudget: 2 * flushBytes }
      : {};
  return {
    createIfMissing: false,
    parallelism: BACKGROUND_JOBS,
    walCompression: false,
    compression: false,
    cacheSize: 0,
    columns: {
      default: { compression: isCompressed, cacheSize: 0, ...preset },
      meta: {
        compression: false,
        compaction: 'level',
        memtableMemoryBudget: META_MEMTABLE_BYTES,
        cacheSize: META_CACHE_BYTES,
      },
    },
  };
}

/** What the binding sets when it opens a column with compression. */
export const COMPRESSION_OPTIONS: string =
  'compression=kZSTD;compression_opts.max_dict_bytes=16384;' +
  'compression_opts.zstd_max_train_bytes=1638400';

/**
 * Gives a database that was opened with the preset the options that a start with larger flushes
 * would. It still flushes two memtables together, which RocksDB cannot change.
 */
export function flushOptionsOf(flushBytes: number, stepBytes: number): string {
  // Without the preset, these are RocksDB's defaults.
  const levels =
    flushBytes < FLUSH_BYTES_MAX
      ? `target_file_size_base=${Math.floor(flushBytes / 4)};max_bytes_for_level_base=${2 * flushBytes}`
      : `target_file_size_base=${flushBytes};max_bytes_for_level_base=${4 * flushBytes};` +
        'level0_file_num_compaction_trigger=4;compression_per_level=';
  const memtableBytes = Math.floor(flushBytes / MEMTABLES_PER_FLUSH);
  // Of an option that is given twice, the last value counts.
  return `write_buffer_size=${memtableBytes};${levels};${stepOptionsOf(flushBytes, stepBytes)}`;
}

/** The most input of one compaction step on this disk; see STEP_FLUSHES. */
export function stepBytesOn(directory: string, flushBytes: number): number {
  return stepBytesWithin(diskBytesOf(path.resolve(directory)), flushBytes);
}

/** The same for a disk of a known size. */
export function stepBytesWithin(diskBytes: number, flushBytes: number): number {
  const fittingBytes = Math.floor(STEP_DISK_FRACTION * diskBytes);
  return Math.min(STEP_FLUSHES * flushBytes, fittingBytes || Infinity);
}

/**
 * Limits the steps of compactions. By default one may read 25 tables, and a table of evenly spread
 * deletions makes it do so. Also limits the buffer for training a table's dictionary.
 */
export function stepOptionsOf(flushBytes: number, stepBytes: number): string {
  const training = `compression_opts.max_dict_buffer_bytes=${DICTIONARY_SOURCE_BYTES}`;
  const limit = `${training};max_compaction_bytes=${stepBytes}`;
  if (stepBytes === STEP_FLUSHES * flushBytes) return limit;
  // The first two levels are merged in one step, whatever their size.
  return `${limit};max_bytes_for_level_base=${stepBytes};level0_file_num_compaction_trigger=2`;
}

/** 0 where it is not known. */
export function diskBytesOf(directory: string): number {
  try {
    return diskSpaceSync(directory).totalBytes;
  } catch {
    const parent = path.dirname(directory);
    return parent === directory ? 0 : diskBytesOf(parent);
  }
}

/** A tool has one budget for all the stores that it opens. */
export function defaultFlushBytes(): number {
  return processBudget()?.flushBytes ?? FLUSH_BYTES_MAX;
}
