// Lets RocksDB read past damage in a table, which otherwise fails every iterator that seeks near
// it. The link to the table is replaced with a copy in which the damaged block is empty. To RocksDB
// a block of zeros has no entries (table/block_based/block.cc), and its error message gives the
// place and the checksum that it expects (table/block_based/reader_common.cc).

import * as fs from 'node:fs';
import { basename, join } from 'node:path';
import { hasCode } from '../../../../lib/process/files.ts';
import { damageOf } from '../errors.ts';

/** A salvage copies a damaged table in pieces of this size, since disks fail by sectors. */
const SECTOR_BYTES = 4096;

/** A table's properties lie within this many bytes of its end. */
const TABLE_PROPERTIES_BYTES = 4096;

const MISMATCH = /stored[^=]*= (\d+), computed = (\d+).* in (.*\.sst) offset (\d+) size (\d+)/;
const UNREADABLE = /While pread .*?: (.*\.sst): Input\/output error/;

/** How the table properties name the column of the small buckets. */
const META_COLUMN = 'namemeta';

export interface BlankedBlock {
  readonly table: string;
  readonly offset: number;
  /** What the block held, damage included. */
  readonly bytes: Uint8Array;
  /** It held leases, users, members or other rows of the small buckets. */
  readonly isMeta: boolean;
}

/**
 * Takes one step against the error of a read, which is then to be repeated. Adds to `blanked`.
 * Returns false if the error is of another kind, or the step has not helped.
 */
export function blankBlock(directory: string, error: unknown, blanked: BlankedBlock[]): boolean {
  const damage = damageOf(error) ?? '';
  const unreadable = UNREADABLE.exec(damage)?.[1];
  if (unreadable !== undefined) return makeCopy(join(directory, basename(unreadable)));
  const [, stored, computed, file, offsetText, sizeText] = MISMATCH.exec(damage) ?? [];
  if (file === undefined) return false;
  const [table, offset, size] = [basename(file), Number(offsetText), Number(sizeText)];
  makeCopy(join(directory, table));
  const fd = fs.openSync(join(directory, table), 'r+');
  try {
    // A byte for the compression and four for the checksum follow the block.
    const bytes = Buffer.alloc(size + 5);
    fs.readSync(fd, bytes, 0, bytes.length, offset);
    const checksum = bytes.readUInt32LE(size + 1);
    const blank = Buffer.alloc(bytes.length);
    const isKnown = blanked.some((block) => block.table === table && block.offset === offset);
    if (isKnown && checksum !== 0) return false;
    if (isKnown) blank.writeUInt32LE((Number(computed) - Number(stored)) >>> 0, size + 1);
    else blanked.push({ table, offset, bytes, isMeta: isOfMeta(fd) });
    fs.writeSync(fd, blank, 0, blank.length, offset);
    return true;
  } finally {
    fs.closeSync(fd);
  }
}

function isOfMeta(fd: number): boolean {
  const { size } = fs.fstatSync(fd);
  const tail = Buffer.alloc(Math.min(size, TABLE_PROPERTIES_BYTES));
  fs.readSync(fd, tail, 0, tail.length, size - tail.length);
  return tail.includes(META_COLUMN);
}

/** Replaces a link with a copy, with zeros for what cannot be read. False if it is no link. */
function makeCopy(link: string): boolean {
  if (!fs.lstatSync(link).isSymbolicLink()) return false;
  const from = fs.openSync(link, 'r');
  fs.rmSync(link);
  const to = fs.openSync(link, 'wx', 0o600);
  try {
    const { size } = fs.fstatSync(from);
    const sector = Buffer.alloc(SECTOR_BYTES);
    for (let at = 0; at < size; at += SECTOR_BYTES) {
      try {
        fs.readSync(from, sector, 0, SECTOR_BYTES, at);
      } catch (error) {
        if (!hasCode(error, 'EIO')) throw error;
        sector.fill(0);
      }
      fs.writeSync(to, sector, 0, Math.min(SECTOR_BYTES, size - at));
    }
    return true;
  } finally {
    fs.closeSync(from);
    fs.closeSync(to);
  }
}
