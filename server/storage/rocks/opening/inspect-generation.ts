// Inspects a database directory, read-only, before RocksDB opens it. Opening writes and deletes
// files and treats some missing data as never written. Checks that RocksDB makes before writing are
// not repeated: that all tables exist with the right size and intact indexes.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { messageOf } from '../../../../lib/base/message-of.ts';
import { readSyncedLogs } from '../generations/synced-logs.ts';
import { FormatError } from './field-reader.ts';
import { LastWrites } from './last-writes.ts';
import { Manifest } from './manifest.ts';
import { newReadBuffer, RecordLog } from './record-log.ts';
import { judgeLogs, type LogSummary, type LogsVerdict } from './validate-logs.ts';

/**
 * Trailing log records searched for the last commit. Only ballast and the first parts of an
 * interrupted transaction can follow it.
 */
const TAIL_RECORDS = 8;

export type GenerationVerdict =
  | Exclude<LogsVerdict, { kind: 'whole' }>
  | (Extract<LogsVerdict, { kind: 'whole' }> & { readonly lastWrites: LastWrites })
  /** No database yet: its creation never began or did not end. */
  | { readonly kind: 'none' };

const CURRENT = 'CURRENT';
const CURRENT_CONTENT = /^(MANIFEST-([0-9]+))\n$/;
const LOG_NAME = /^([0-9]+)\.log$/;
const ROCKSDB_NAME = /^(?:CURRENT|MANIFEST-[0-9]+|[0-9]+\.(?:log|sst))$/;
const DATA_NAME = /^[0-9]+\.(?:log|sst)$/;
/**
 * A log's record begins with its sequence number (8 bytes) and how many writes it has (4 bytes).
 */
const BATCH_HEAD_BYTES = 12;
const COLUMNS = ['default', 'meta'];

/** Propagates I/O errors. */
export async function inspectGeneration(directory: string): Promise<GenerationVerdict> {
  const entries = existsSync(directory) ? readdirSync(directory, { withFileTypes: true }) : [];
  // It may have replaced a data file, so it is not moved away like other conflicting names.
  const folder = entries.find((entry) => entry.isDirectory() && ROCKSDB_NAME.test(entry.name));
  if (folder !== undefined) return lost(`${path.join(directory, folder.name)} is a directory`);
  const names = entries.map(({ name }) => name);
  if (!names.includes(CURRENT)) {
    if (!names.some((name) => DATA_NAME.test(name))) return { kind: 'none' };
    return lost(`${path.join(directory, CURRENT)} is missing`);
  }
  const [, manifestName = '', manifestNumber = ''] =
    CURRENT_CONTENT.exec(readFileSync(path.join(directory, CURRENT), 'latin1')) ?? [];
  if (manifestName === '') return lost(`${path.join(directory, CURRENT)} is damaged`);
  const manifestFile = path.join(directory, manifestName);
  if (!names.includes(manifestName)) return lost(`${manifestFile} is missing`);
  let manifest: Manifest;
  try {
    manifest = Manifest.read(manifestFile, Number(manifestNumber));
  } catch (error) {
    if (error instanceof FormatError) return lost(`${manifestFile}: ${messageOf(error)}`);
    throw error;
  }
  const buffer = newReadBuffer();
  const logs = names
    .map((name) => ({ name, number: Number(LOG_NAME.exec(name)?.[1] ?? -1) }))
    .filter(({ number }) => number >= manifest.firstLogNumber)
    .sort((a, b) => a.number - b.number)
    .map(({ name, number }) => readLog(path.join(directory, name), { name, number, buffer }));
  const hasTables = names.some((name) => name.endsWith('.sst'));
  if (!hasColumns(manifest) && (hasTables || logs.some(({ first }) => first !== undefined))) {
    return lost(`${manifestFile} was cut`);
  }
  const verdict = judgeLogs(manifest, logs, await readSyncedLogs(directory));
  if (manifest.hasHole) return withHole(verdict, manifest, manifestFile, names);
  if (verdict.kind === 'lost') return lost(`${directory}: ${verdict.reason}`);
  if (verdict.kind === 'early') return verdict;
  return { ...verdict, lastWrites: new LastWrites(directory, logs, columnOf(manifest, 'meta')) };
}

/**
 * Judges a manifest with a torn last edit. RocksDB deletes obsolete files only after it has synced
 * the edit. If they all still exist, the edits before the hole describe the whole database.
 */
function withHole(
  verdict: LogsVerdict,
  { tables, goodBytes }: Manifest,
  file: string,
  names: readonly string[],
): GenerationVerdict {
  const present = new Set(names);
  if (verdict.kind === 'lost' || [...tables.values()].some(({ name }) => !present.has(name))) {
    return lost(`${file}: damaged at byte ${goodBytes}`);
  }
  const name = path.basename(file);
  const reason = `${name} has an unfinished edit at byte ${goodBytes}`;
  const early = verdict.kind === 'early' ? verdict : { reason, damaged: [], unusable: [] };
  // RocksDB would delete the tables of the edit. They are kept, in case the hole is damage.
  const added = names.filter(
    (one) => one.endsWith('.sst') && !tables.has(Number.parseInt(one, 10)),
  );
  return {
    kind: 'early',
    reason: early.reason,
    damaged: [...early.damaged, { name, goodBytes }],
    unusable: [...added.map((one) => ({ name: one })), ...early.unusable],
  };
}

function lost(reason: string): GenerationVerdict {
  return { kind: 'lost', reason };
}

/** RocksDB would recreate a column missing from a truncated manifest and delete its old tables. */
function hasColumns({ columns }: Manifest): boolean {
  const names = [...columns.values()].map(({ name }) => name);
  return COLUMNS.every((name) => names.includes(name));
}

function columnOf({ columns }: Manifest, name: string): number | undefined {
  return [...columns].find(([, column]) => column.name === name)?.[0];
}

function readLog(
  file: string,
  { name, number, buffer }: { name: string; number: number; buffer: Buffer },
): LogSummary {
  using log = new RecordLog(file, BATCH_HEAD_BYTES, buffer);
  let first: number | undefined;
  let next: number | undefined;
  let goodBytes = 0;
  const starts = new Array<number>(TAIL_RECORDS).fill(0);
  const summary = (end: LogSummary['end']): LogSummary => {
    return { name, number, end, goodBytes, tailStart: Math.min(...starts), first, next };
  };
  for (let i = 0, record = log.next(); record !== undefined; i++, record = log.next()) {
    const isBatch = record.length === BATCH_HEAD_BYTES;
    const sequence = isBatch ? record.readUInt32LE(4) * 2 ** 32 + record.readUInt32LE(0) : -1;
    if (!isBatch || (next !== undefined && sequence !== next)) {
      return summary('damaged');
    }
    first ??= sequence;
    next = sequence + record.readUInt32LE(8);
    starts[i % TAIL_RECORDS] = goodBytes;
    goodBytes = log.goodBytes;
  }
  return summary(log.end);
}
