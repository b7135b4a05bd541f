// Compresses a base into a temporary file while it is exported, since an upload needs its size
// first. The uncompressed snapshot never takes room on the disk.

import { createHash } from 'node:crypto';
import { rm, stat } from 'node:fs/promises';
import { writeScratchFile } from '../../lib/process/durable-files.ts';
import { noteBuffers } from '../../lib/process/garbage.ts';
import { gzipped } from '../../lib/process/gzip.ts';
import type { SnapshotBytes } from '../storage/snapshot-export.ts';
import type { BaseSource } from './base-writer.ts';
import { PACKED_POLL_BYTES } from './limits.ts';

export type PackedBase = Pick<BaseSource, 'path' | 'sizeBytes' | 'isPacked' | 'close'>;

/** Closes `exported`. Throws, and leaves no file, before the disk is full. */
export async function packBase(
  exported: SnapshotBytes,
  path: string,
  freeBytes: () => Promise<number>,
): Promise<PackedBase> {
  const close = (): Promise<void> => rm(path, { force: true });
  const checked = async function* (pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let uncheckedBytes = PACKED_POLL_BYTES;
    for await (const piece of pieces) {
      uncheckedBytes += piece.length;
      if (uncheckedBytes >= PACKED_POLL_BYTES) {
        uncheckedBytes = 0;
        if ((await freeBytes()) < 0) throw new Error('the disk is nearly full');
      }
      yield piece;
    }
  };
  try {
    await writeScratchFile(path, checked(gzipped(withHash(exported))));
    return { path, sizeBytes: (await stat(path)).size, isPacked: true, close };
  } catch (error) {
    await close();
    throw error;
  } finally {
    await exported.close();
  }
}

async function* withHash(exported: SnapshotBytes): AsyncGenerator<Uint8Array> {
  const hash = exported.digest === undefined ? createHash('sha256') : undefined;
  for await (const chunk of exported.chunks()) {
    hash?.update(chunk);
    noteBuffers(chunk.length);
    // The export reuses its buffer.
    yield new Uint8Array(chunk);
  }
  yield hash?.digest() ?? (await exported.digest?.()) ?? new Uint8Array(0);
}
