// Exports a store of format 1 or 2 through a temporary file, since a stream is made of blocks. A
// store keeps such a format only while the disk lacks the room to convert it, which takes more.

import { randomUUID } from 'node:crypto';
import { open, rm } from 'node:fs/promises';
import { EtcdError } from '../../lib/base/errors.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { Pair } from './bbolt/bbolt-reader.ts';
import { type BucketSource, writeBboltFile } from './bbolt/bbolt-writer.ts';
import { EXPORT_PIECE_BYTES } from './limits.ts';
import type { ViewOptions } from './rocks/snapshots/snapshot-thread.ts';
import type { ExportSource } from './snapshot-export.ts';

export interface ScratchSpace {
  /** A start deletes the files in it whose names begin with "tmp". */
  readonly directory: string;
  /** The free space that such files may take. */
  spareBytes(): Promise<number>;
}

/** Throws EtcdError before the disk is full. */
export async function exportOldFormat(
  { store, signal, onView }: ViewOptions,
  { directory, spareBytes }: ScratchSpace,
  logger: Logger,
): Promise<ExportSource> {
  const checkRoom = async (neededBytes: number): Promise<void> => {
    const freeBytes = await spareBytes();
    signal?.throwIfAborted();
    if (freeBytes >= neededBytes) return;
    logger.warn('refused a database snapshot: the disk is nearly full', {
      'free-bytes': freeBytes,
      'needed-bytes': neededBytes,
    });
    throw new EtcdError('noSpaceForSnapshot');
  };
  const checked = async function* ({ batches }: BucketSource): AsyncGenerator<readonly Pair[]> {
    for await (const batch of batches) {
      await checkRoom(0);
      yield batch;
    }
  };
  await checkRoom(store.sizeInUseBytes());
  const path = `${directory}/tmp-snapshot-${randomUUID()}.db`;
  try {
    await store.whenCommitted(signal);
    signal?.throwIfAborted();
    onView();
    const view = store.openView();
    const buckets = Array.from(view.buckets(), (one) => ({ ...one, batches: checked(one) }));
    const written = writeBboltFile(path, buckets, { durable: false });
    const { sizeBytes } = await written.finally(() => view.close());
    // The open file outlives its name.
    const file = await open(path);
    const piece = new Uint8Array(EXPORT_PIECE_BYTES);
    const read = async (wantedBytes: number): Promise<Uint8Array> => {
      const { bytesRead } = await file.read(piece, 0, Math.min(wantedBytes, piece.length));
      return piece.subarray(0, bytesRead);
    };
    return { totalBytes: sizeBytes, read, close: () => file.close() };
  } finally {
    await rm(path, { force: true });
  }
}
