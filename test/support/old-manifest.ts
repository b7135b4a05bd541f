// Gives the manifest of a RocksDB database the length and the file numbers of a long life.

import { appendFileSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { sizeUint64, writeUint64 } from '../../lib/proto/writer.ts';
import { framed } from '../../server/storage/rocks/opening/record-log.ts';

const NEXT_FILE_NUMBER = 3;
/** About the size of the edit of a flush. */
const EDIT_BYTES = 120;

function manifestOf(generation: string): string {
  return join(generation, readFileSync(join(generation, 'CURRENT'), 'latin1').trim());
}

/** Appends edits that change nothing but the number of the next file. */
export function ageManifest(generation: string, sizeBytes: number, nextFile: number): void {
  const field = Buffer.alloc(1 + sizeUint64(nextFile), NEXT_FILE_NUMBER);
  writeUint64(nextFile, field, 1);
  const edit = Buffer.alloc(EDIT_BYTES - (EDIT_BYTES % field.length), field);
  const [file, edits] = [manifestOf(generation), [] as Buffer[]];
  for (let { size } = statSync(file); size < sizeBytes; size += edits[edits.length - 1].length) {
    edits.push(framed(edit, size));
  }
  appendFileSync(file, Buffer.concat(edits));
}
