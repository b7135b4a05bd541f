// The file that records how much of each RocksDB log is synced. WAL segments are released only
// after a store sync, so data lost after these offsets can be replayed, but data lost before them
// cannot.
//
//   000012.log 1756979       a log and its size, one a line
//   crc32 0a1b2c3d           of the lines before

import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { isFullDisk } from '../../../../lib/base/message-of.ts';
import { replaceFile, syncDirectory } from '../../../../lib/process/durable-files.ts';
import { hasCode } from '../../../../lib/process/files.ts';
import { hexCrc } from './pointer.ts';

export const SYNCED_FILE = 'SYNCED';

const LINE = /^([0-9]+\.log) ([0-9]+)$/;
const END = /crc32 ([0-9a-f]{8})\n$/;

/** Names of logs and the bytes of each that were synced. */
export type SyncedLogs = ReadonlyMap<string, number>;

const NOTHING: SyncedLogs = new Map();

/** Writes one database's file, serializing the calls. */
export class SyncedLogsFile {
  readonly #file: string;
  #logs: SyncedLogs;
  #writing: Promise<void>;

  constructor(directory: string) {
    this.#file = path.join(directory, SYNCED_FILE);
    this.#logs = NOTHING;
    this.#writing = Promise.resolve();
  }

  /** Records a completed sync. Resolves once the file and all directory entries are durable. */
  add(logs: SyncedLogs): Promise<void> {
    const merged = new Map(logs);
    const newest = Math.max(...[...logs.keys()].map(numberOf));
    // A later sync may have finished first, so keep its larger sizes and newer logs. Older logs
    // that this sync did not find have been deleted.
    for (const [name, sizeBytes] of this.#logs) {
      const known = logs.get(name) ?? (numberOf(name) > newest ? 0 : Number.POSITIVE_INFINITY);
      if (sizeBytes > known) merged.set(name, sizeBytes);
    }
    this.#logs = merged;
    const written = this.#writing.then(() => this.#write());
    this.#writing = written.catch(() => undefined);
    return written;
  }

  async #write(): Promise<void> {
    try {
      await replaceFile(this.#file, contentOf(this.#logs));
    } catch (error) {
      if (!isFullDisk(error)) throw error;
      // The previous file is a valid lower bound, so a full disk need not fail a completed sync.
      await syncDirectory(path.dirname(this.#file));
    }
  }
}

function contentOf(logs: SyncedLogs): string {
  const lines = [...logs].map(([name, sizeBytes]) => `${name} ${sizeBytes}\n`).join('');
  return `${lines}crc32 ${hexCrc(lines)}\n`;
}

/** Empty if the file is missing or corrupt, since it only adds a check. */
export async function readSyncedLogs(directory: string): Promise<SyncedLogs> {
  const text = await readFile(path.join(directory, SYNCED_FILE), 'latin1').catch((error) => {
    if (hasCode(error, 'ENOENT', 'EISDIR')) return '';
    throw error;
  });
  const end = END.exec(text);
  const lines = text.slice(0, end?.index ?? 0);
  if (end?.[1] !== hexCrc(lines)) return NOTHING;
  const logs = new Map<string, number>();
  for (const line of lines.split('\n')) {
    const [, name, sizeBytes] = LINE.exec(line) ?? [];
    if (name !== undefined) logs.set(name, Number(sizeBytes));
  }
  return logs;
}

function numberOf(name: string): number {
  return Number.parseInt(name, 10);
}
