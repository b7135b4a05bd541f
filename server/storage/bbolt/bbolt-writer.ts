// Writes a bbolt database in one pass from sorted pairs; this is the snapshot format for clients
// and peers. Pages are sequential from page 2. The meta pages need the root and page count and are
// written last, so a truncated file is never mistaken for a database.
import { resultOf } from '../../../lib/base/result-of.ts';
import type { DiskFile, FileSystem } from '../file-system.ts';
import { NODE_FILE_SYSTEM } from '../node-file-system.ts';
import type { Pair } from './bbolt-reader.ts';
import { BLOCK_BYTES, PAGE_BYTES } from './limits.ts';
import { BUCKET_ELEMENT, BUCKET_HEADER_BYTES, viewOf, writeMeta, writeU64 } from './page.ts';
import { PageBuffer } from './page-buffer.ts';
import { type BuiltTree, TreeBuilder } from './tree-builder.ts';

/** One bucket to write. */
export interface BucketSource {
  readonly name: Uint8Array;
  /**
   * Its pairs, ascending over all lists. The byte strings must not change while the file is
   * written.
   */
  readonly batches: Iterable<readonly Pair[]> | AsyncIterable<readonly Pair[]>;
}

export interface BboltFile {
  readonly sizeBytes: number;
  readonly pairCount: number;
}

export interface BboltWriterOptions {
  readonly fileSystem?: Pick<FileSystem, 'open'>;
  /** False skips the fsync, for a file that is read once and deleted. */
  readonly durable?: boolean;
}

/**
 * Writes `buckets`, which must ascend by name, yielding to the event loop after every MiB. On
 * failure a partial, invalid file remains.
 */
export async function writeBboltFile(
  path: string,
  buckets: Iterable<BucketSource> | AsyncIterable<BucketSource>,
  options: BboltWriterOptions = {},
): Promise<BboltFile> {
  const file = (options.fileSystem ?? NODE_FILE_SYSTEM).open(path, 'create');
  try {
    const pages = new PageBuffer(PAGE_BYTES, BLOCK_BYTES + PAGE_BYTES);
    const root = new TreeBuilder(pages, BUCKET_ELEMENT);
    let pairCount = 0;
    for await (const bucket of buckets) {
      const tree = new TreeBuilder(pages, 0);
      for await (const batch of bucket.batches) {
        pairCount += batch.length;
        for (const [key, value] of batch) {
          tree.add(key, value);
          if (pages.length >= BLOCK_BYTES) await flush(file, pages);
        }
      }
      root.add(bucket.name, bucketValue(tree.finish(PAGE_BYTES / 4)));
    }
    const built = root.finish(0);
    await flush(file, pages);
    if (built.kind === 'page') {
      const metas = encodeMetas(built.rootPage, pages.pageCount);
      file.write(metas, metas.length, 0);
    }
    if (options.durable !== false) await resultOf((done) => file.sync(done));
    return { sizeBytes: pages.pageCount * PAGE_BYTES, pairCount };
  } finally {
    file.close();
  }
}

/**
 * A bucket's value in the root bucket: root page and sequence, plus the inline page of a small
 * bucket.
 */
export function bucketValue(tree: BuiltTree): Uint8Array {
  const inline = tree.kind === 'inline' ? tree.page : new Uint8Array(0);
  const value = new Uint8Array(BUCKET_HEADER_BYTES + inline.length);
  if (tree.kind === 'page') writeU64(viewOf(value), 0, tree.rootPage);
  value.set(inline, BUCKET_HEADER_BYTES);
  return value;
}

export function encodeMetas(rootPage: number, pageCount: number): Uint8Array {
  const bytes = new Uint8Array(2 * PAGE_BYTES);
  const meta = { pageSize: PAGE_BYTES, rootPage, pageCount };
  writeMeta(bytes, 0, { ...meta, txid: 2 });
  writeMeta(bytes.subarray(PAGE_BYTES), 1, { ...meta, txid: 1 });
  return bytes;
}

async function flush(file: DiskFile, pages: PageBuffer): Promise<void> {
  await resultOf((done) => file.writeLater(pages.bytes, pages.length, pages.offset, done));
  pages.clear();
}
