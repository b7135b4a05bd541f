// Owns the file that says how much of RocksDB's logs was synced last. Segments of the raft log are
// only released after a sync of the store, so what is missing behind these bytes comes back from
// there, and what is missing of them does not.
//
//   000012.log 1756979       a log and its size, one a line
//   crc32 0a1b2c3d           of the lines before

import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { crc32 } from 'node:zlib';
import { syncDirectory } from '../../../../lib/process/files.ts';
import { codeOf } from '../errors.ts';
import { replaceFile } from '../files.ts';

export const SYNCED_FILE = 'SYNCED';

const LINE = /^([0-9]+\.log) ([0-9]+)$/;
const END = /crc32 ([0-9a-f]{8})\n$/;

/** Names of logs and the bytes of each that were synced. */
export type SyncedLogs = ReadonlyMap<string, number>;

const NOTHING: SyncedLogs = new Map();

/** Writes the file of one database, one call after the other. */
export class SyncedLogsFile {
  readonly #file: string;
  #logs: SyncedLogs;
  #writing: Promise<void>;

  constructor(directory: string) {
    this.#file = path.join(directory, SYNCED_FILE);
    this.#logs = NOTHING;
    this.#writing = Promise.resolve();
  }

  /**
   * Takes the logs of a finished sync in. What resolves is durable, and so are all names in the
   * directory.
   */
  add(logs: SyncedLogs): Promise<void> {
    const merged = new Map(logs);
    const newest = Math.max(...[...logs.keys()].map(numberOf));
    // A sync that began later may have ended before this one: it knows more of the same logs, and
    // newer ones. Older ones that this one did not find are gone.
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
      if (codeOf(error) !== 'ENOSPC' && codeOf(error) !== 'EDQUOT') throw error;
      // The file before asks for less, and a full disk is no reason to fail a sync that is done.
      await syncDirectory(path.dirname(this.#file));
    }
  }
}

function contentOf(logs: SyncedLogs): string {
  const lines = [...logs].map(([name, sizeBytes]) => `${name} ${sizeBytes}\n`).join('');
  return `${lines}crc32 ${hexCrc(lines)}\n`;
}

/**
 * Nothing for a store that never wrote the file, and where it is damaged: it only ever adds a
 * demand.
 */
export async function readSyncedLogs(directory: string): Promise<SyncedLogs> {
  const text = await readFile(path.join(directory, SYNCED_FILE), 'latin1').catch((error) => {
    if (codeOf(error) === 'ENOENT' || codeOf(error) === 'EISDIR') return '';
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

function hexCrc(text: string): string {
  return crc32(text).toString(16).padStart(8, '0');
}
