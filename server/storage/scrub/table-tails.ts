// Detects damage to the index and footer of tables. RocksDB verifies them when it opens a table and
// then keeps them in memory, so only the next start would notice. Tables never change, so a
// checksum taken when a table is first seen is enough.

import { open, readdir } from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import { freeBuffers } from '../rocks/free-buffers.ts';

/** Covers the index, properties and footer of the largest table. */
const TABLE_TAIL_BYTES = 1024 * 1024;

/** The last bytes of a complete table. RocksDB: kBlockBasedTableMagicNumber. */
const MAGIC: Buffer = Buffer.from('f7cff485b741e288', 'hex');

export class TableTails {
  readonly #checksums: Map<string, number> = new Map();

  /** Takes the checksums of new tables, and forgets those that are gone. */
  async refresh(directory: string, pause: () => Promise<void>): Promise<void> {
    const names = (await readdir(directory)).filter((name) => name.endsWith('.sst'));
    const paths = new Set(names.map((name) => `${directory}/${name}`));
    for (const path of this.#checksums.keys()) if (!paths.has(path)) this.#checksums.delete(path);
    for (const path of paths) {
      if (this.#checksums.has(path)) continue;
      await this.verify(path).catch(() => undefined);
      await pause();
    }
  }

  /** Takes the checksum of a table that has none yet. */
  async verify(path: string): Promise<string | undefined> {
    if (!path.endsWith('.sst')) return undefined;
    const known = this.#checksums.get(path);
    const checksum = await checksumOf(path);
    if (checksum !== undefined && !this.#checksums.has(path)) this.#checksums.set(path, checksum);
    if (known === undefined || known === checksum) return undefined;
    return 'the table has changed since it was written';
  }
}

/** Undefined for a table that is still being written. */
async function checksumOf(path: string): Promise<number | undefined> {
  await using handle = await open(path, 'r');
  const { size } = await handle.stat();
  const tail = Buffer.alloc(Math.min(size, TABLE_TAIL_BYTES));
  await handle.read(tail, 0, tail.length, size - tail.length);
  const checksum = tail.subarray(-MAGIC.length).equals(MAGIC) ? crc32(tail) : undefined;
  freeBuffers([tail]);
  return checksum;
}
