// Lets RocksDB open a linked copy of a store that lacks a table, or has one whose footer or index
// is unreadable: the table is removed from the copy's manifest.

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { writeScratchFile } from '../../../../lib/process/durable-files.ts';
import { deletionOf, Manifest, type ManifestTable } from '../opening/manifest.ts';
import { framed } from '../opening/record-log.ts';

export interface DroppedTable extends ManifestTable {
  readonly problem: string;
}

function manifestFileOf(directory: string): string {
  return join(directory, readFileSync(join(directory, 'CURRENT'), 'latin1').trim());
}

export function readManifest(directory: string): Manifest {
  const file = manifestFileOf(directory);
  return Manifest.read(file, Number(basename(file).slice('MANIFEST-'.length)));
}

/** The tables that are missing or have another size than the manifest says. */
export function incompleteTables(directory: string): DroppedTable[] {
  const names = new Set(readdirSync(directory));
  return [...readManifest(directory).tables.values()].flatMap((table) => {
    if (!names.has(table.name)) return [{ ...table, problem: 'is missing' }];
    const { size } = statSync(join(directory, table.name));
    const problem = `has ${size} bytes instead of ${table.sizeBytes}`;
    return size === table.sizeBytes ? [] : [{ ...table, problem }];
  });
}

/** The live table that a message of RocksDB is about, if any. */
export function tableNamedIn(directory: string, message: string): DroppedTable | undefined {
  const table = readManifest(directory).tables.get(Number(/(\d+)\.sst\b/.exec(message)?.[1]));
  return table && { ...table, problem: 'has an unreadable footer or index' };
}

export async function dropTable(directory: string, table: ManifestTable): Promise<void> {
  const file = manifestFileOf(directory);
  const edits = readFileSync(file).subarray(0, readManifest(directory).goodBytes);
  await writeScratchFile(file, [edits, framed(deletionOf(table), edits.length)]);
}
