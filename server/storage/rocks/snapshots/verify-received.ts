// Verifies a generation whose files came from a peer, before anything uses it. The peer has not
// read them, so they may carry damage that it does not know of. Every block is read, which makes
// RocksDB verify its checksum, and is compared with the directory.

import { at } from '../../../../lib/base/assert.ts';
import type { Backend } from '../../../../lib/base/backend.ts';
import type { Revision } from '../../../../lib/base/revision-key.ts';
import { Block, type BlockEntry } from '../../blocks/block.ts';
import { GenerationBuildError } from '../errors.ts';
import { freeBuffers } from '../free-buffers.ts';
import type { Generation } from '../generations/generation.ts';
import { VIEW_ROWS } from '../limits.ts';
import { STAT_KEY } from '../own-keys.ts';
import { BlockLayout } from '../records/block-layout.ts';
import { loadState } from '../records/stored-state.ts';
import type { RecordSink } from './snapshot-file.ts';

export interface Verification {
  /** Gets every record. */
  readonly sink: RecordSink | undefined;
  /** Throws unless the small buckets are those of the expected snapshot. */
  checkBuckets(buckets: Pick<Backend, 'get'>): void;
  /** `part` is verified, from 0 to 1. */
  onProgress(part: number): void;
}

/** Throws GenerationBuildError, or StoreFatalError for a file that cannot be read. */
export async function verifyReceived(generation: Generation, how: Verification): Promise<void> {
  const { layout, meta, accounting } = await loadState(generation);
  if (!(layout instanceof BlockLayout)) throw new GenerationBuildError('the format is an old one');
  how.checkBuckets(meta);
  let next: Revision = layout.first();
  let readBytes = 0;
  const stream = generation.openRevisions(next);
  try {
    // The next rows are decompressed on another thread while these are indexed.
    for (let reading = stream.next(VIEW_ROWS), isLast = false; !isLast;) {
      const { rows, finished } = await reading;
      isLast = finished;
      if (!isLast) reading = stream.next(VIEW_ROWS);
      reading.catch(() => undefined);
      const blocks = rows.filter((_, i) => i % 2 === 1).map((bytes) => new Block(bytes));
      for (const block of blocks) {
        const entry = layout.directory.from(next.main, next.sub);
        if (!isSame(entry, block.entry())) throw mismatchAt(next);
        for (let i = 0; i < block.count; i++) how.sink?.add(block.record(i));
        next = { main: entry.lastMain, sub: entry.lastSub + 1 };
        readBytes += block.payloadBytes;
      }
      freeBuffers(blocks.map((_, i) => at(rows, 2 * i + 1)));
      how.onProgress(readBytes / accounting.inUseBytes);
    }
  } finally {
    await stream.close();
  }
  if (layout.directory.from(next.main, next.sub) !== undefined) throw mismatchAt(next);
  // As after any other snapshot, the sender's deleted records do not count.
  accounting.shrink();
  generation.putMeta(STAT_KEY, accounting.settle());
  generation.write();
}

function isSame(known: BlockEntry | undefined, found: BlockEntry): known is BlockEntry {
  return (
    known?.crc === found.crc && known.lastMain === found.lastMain && known.lastSub === found.lastSub
  );
}

function mismatchAt({ main }: Revision): GenerationBuildError {
  return new GenerationBuildError(`the blocks differ from their directory at revision ${main}`);
}
