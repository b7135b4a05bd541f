// Writes a base to a temporary file while it is exported, since an upload needs its size first. A
// compressed one never takes its full size on the disk.

import { createHash } from 'node:crypto';
import { rm, stat } from 'node:fs/promises';
import { EtcdError } from '../../lib/base/errors.ts';
import { writeScratchFile } from '../../lib/process/durable-files.ts';
import { noteBuffers } from '../../lib/process/garbage.ts';
import { gzipped } from '../../lib/process/gzip.ts';
import type { SnapshotBytes } from '../storage/snapshot-export.ts';
import type { BaseSource } from './base-writer.ts';

/** A compressed base looks at the free disk space after writing this much. */
const PACKED_POLL_BYTES = 8 * 1024 * 1024;

export type PackedBase = Pick<BaseSource, 'path' | 'sizeBytes' | 'close'>;

interface PackOptions {
  readonly path: string;
  readonly isCompressed: boolean;
  readonly freeBytes: () => Promise<number>;
}

/** Closes `exported`. Throws, and leaves no file, before the disk is full. */
export async function packBase(
  exported: SnapshotBytes,
  { path, isCompressed, freeBytes }: PackOptions,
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
    if (!isCompressed && (await freeBytes()) < exported.totalBytes)
      throw new EtcdError('noSpaceForSnapshot');
    const pieces = withHash(exported);
    await writeScratchFile(path, checked(isCompressed ? gzipped(pieces) : pieces));
    return { path, sizeBytes: (await stat(path)).size, close };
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
