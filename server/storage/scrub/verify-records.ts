// Reads all rows of a column on the thread pool, which makes RocksDB verify the checksum of each
// block. No iterator stays open between steps, so a slow pass holds back no deletion of files.

import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { RevisionKeyScratch } from '../../../lib/base/revision-key.ts';
import type { ColumnName } from '../rocks/generations/generation.ts';
import type { RocksBackend } from '../rocks/rocks-backend.ts';

/** Rows verified in one step. Their values stay inside RocksDB, so large ones take no memory. */
const SCRUB_ROWS = 128;

/** Yields the key to resume from after each step. Throws StoreFatalError on damage. */
export async function* verifyRecords(
  backend: RocksBackend,
  column: ColumnName,
  start: Uint8Array = EMPTY_BYTES,
): AsyncGenerator<Uint8Array, void> {
  // Writers may be faster than a slow pass.
  const end = column === 'revisions' ? backend.liveGeneration.lastRevisionKey() : undefined;
  let from = start;
  for (;;) {
    if (column === 'revisions') {
      // A seek runs on the event loop, and must not step over what a compaction has deleted.
      const { main, sub } = backend.firstRevision();
      const first = new RevisionKeyScratch().encode(main, sub, false);
      if (Buffer.compare(first, from) > 0) from = first;
    }
    const stream = backend.liveGeneration.openStream(
      column,
      from.length > 0 ? from : undefined,
      false,
    );
    const { rows, finished } = await stream.next(SCRUB_ROWS).finally(() => stream.close());
    const last = rows.at(-2);
    if (finished || last === undefined) return;
    if (end !== undefined && Buffer.compare(last, end) >= 0) return;
    from = last;
    yield from;
  }
}
