// Converts between an in-memory store and bbolt snapshots, both sent and received. Their content
// matches that of a disk-backed member.
import { must } from '../../../lib/base/assert.ts';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { BboltReader } from '../bbolt/bbolt-reader.ts';
import { writeBboltFile } from '../bbolt/bbolt-writer.ts';
import { EXPORT_PIECE_BYTES } from '../limits.ts';
import { BUCKET_NAMES } from '../rocks/bulk/view.ts';
import type { SnapshotBytes, SnapshotExports } from '../snapshot-export.ts';
import { MemoryFile } from './memory-file.ts';
import type { MemoryStore } from './memory-store.ts';

export class MemoryDatabases {
  readonly #store: MemoryStore;
  /** By the index of their raft snapshot. */
  readonly #received: Map<number, MemoryFile> = new Map();

  constructor(store: MemoryStore) {
    this.#store = store;
  }

  /** Abandoned exports are left to the garbage collector. */
  openExports(): Pick<SnapshotExports, 'stream' | 'stop'> {
    return {
      stream: (_lane, onView) => ({ opened: this.#export(onView), abandon: () => undefined }),
      stop: () => Promise.resolve(),
    };
  }

  async receive(body: AsyncIterable<Uint8Array>, index: number): Promise<number> {
    const file = new MemoryFile();
    for await (const piece of body) file.write(piece, piece.length, file.sizeBytes());
    this.#received.set(index, file);
    return file.sizeBytes();
  }

  async install(index: number): Promise<undefined> {
    const file = must(this.#received.get(index), 'the database of a snapshot');
    this.#store.replaceContents(new BboltReader(file));
  }

  async release(index: number): Promise<void> {
    for (const known of this.#received.keys()) if (known <= index) this.#received.delete(known);
  }

  async #export(onView: (() => void) | undefined): Promise<SnapshotBytes> {
    await this.#store.whenCommitted();
    const startMs = performance.now();
    const view = this.#store.openView();
    onView?.();
    const file = new MemoryFile();
    const buckets = BUCKET_NAMES.map((name) => ({
      name: utf8Bytes(name),
      batches: view.pairs(name),
    }));
    await writeBboltFile(file.path, buckets, { fileSystem: { open: () => file } });
    return exportOf(file, performance.now() - startMs);
  }
}

function exportOf({ bytes }: MemoryFile, madeMs: number): SnapshotBytes {
  let rest = bytes;
  const read = async (sizeBytes: number): Promise<Uint8Array> => {
    const piece = rest.subarray(0, sizeBytes);
    rest = rest.subarray(piece.length);
    return piece;
  };
  return {
    totalBytes: bytes.length,
    madeMs,
    read,
    async *chunks() {
      while (rest.length > 0) yield read(EXPORT_PIECE_BYTES);
    },
    close: () => Promise.resolve(),
  };
}
