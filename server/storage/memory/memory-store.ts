// An in-memory Backend. Writes take effect at once and are recorded in an undo log, which a commit
// discards and closing executes.
import {
  type Backend,
  META_BUCKETS,
  type MetaBucket,
  type RevisionRecord,
} from '../../../lib/base/backend.ts';
import { copyBytes, utf8Bytes } from '../../../lib/base/bytes.ts';
import {
  isRevisionKey,
  isTombstoneKey,
  keyBytesOf,
  mainOf,
  RevisionKeyScratch,
  subOf,
} from '../../../lib/base/revision-key.ts';
import type { BboltReader, Pair } from '../bbolt/bbolt-reader.ts';
import { BboltError } from '../bbolt/page.ts';
import type { ViewedStore } from '../rocks/bulk/store-hash.ts';
import { BUCKET_NAMES, type BucketName } from '../rocks/bulk/view.ts';
import { Accounting } from '../rocks/records/accounting.ts';
import { MetaBuckets } from '../rocks/records/meta-buckets.ts';
import { RevisionList } from './revision-list.ts';

export class MemoryStore implements Backend, ViewedStore {
  /** A commit costs nothing, so every turn may end with one. */
  readonly isCommitAwaited = true;
  /** The index is rebuilt from the records at every start. */
  readonly hasCheckpoint = false;
  #revisions: RevisionList = new RevisionList();
  #meta: MetaBuckets = new MetaBuckets();
  #accounting: Accounting = new Accounting(0, 0);
  #isSizeInUse = false;
  #undo: (() => void)[] = [];
  readonly #onCommitted: (() => void)[] = [];

  putRevision(main: number, sub: number, tombstone: boolean, value: Uint8Array): void {
    this.#revisions.push({ main, sub, tombstone, value: copyBytes(value) });
    this.#accounting.addRecord(keyBytesOf(tombstone), value.length);
    this.#undo.push(() => {
      this.#revisions.pop();
      this.#accounting.removeRecord(keyBytesOf(tombstone), value.length);
    });
  }

  deleteRevision(main: number, sub: number, tombstone: boolean): void {
    const record = this.#revisions.find(main, sub, tombstone);
    if (record === undefined) return;
    this.#revisions.delete(record);
    this.#accounting.removeRecord(keyBytesOf(tombstone), record.value.length);
    this.#undo.push(() => {
      this.#revisions.undelete(record);
      this.#accounting.addRecord(keyBytesOf(tombstone), record.value.length);
    });
  }

  getRevision(main: number, sub: number): Uint8Array | undefined {
    return this.#revisions.find(main, sub, false)?.value;
  }

  getRevisions(mains: ArrayLike<number>, subs: ArrayLike<number>): (Uint8Array | undefined)[] {
    return Array.from(mains, (main, i) => this.getRevision(main, subs[i] ?? 0));
  }

  scanRevisions(
    fromMain: number,
    fromSub: number,
    toMain: number,
    limit: number,
  ): RevisionRecord[] {
    return this.#revisions.scan(fromMain, fromSub, toMain, limit);
  }

  put(bucket: MetaBucket, key: Uint8Array, value: Uint8Array): void {
    this.#noteUndo(bucket, key);
    this.#meta.put(bucket, key, value, this.#accounting);
  }

  delete(bucket: MetaBucket, key: Uint8Array): void {
    this.#noteUndo(bucket, key);
    this.#meta.delete(bucket, key, this.#accounting);
  }

  get(bucket: MetaBucket, key: Uint8Array): Uint8Array | undefined {
    return this.#meta.get(bucket, key);
  }

  entries(bucket: MetaBucket): [key: Uint8Array, value: Uint8Array][] {
    return this.#meta.entries(bucket);
  }

  writePart(): void {}

  commit(): void {
    this.#undo = [];
    this.#revisions.sweep();
    this.#accounting.settle();
    for (const tell of this.#onCommitted.splice(0)) tell();
  }

  sizeBytes(): number {
    if (this.#isSizeInUse) this.#accounting.shrink();
    return this.#accounting.sizeBytes;
  }

  countOnlyUse(): void {
    this.#isSizeInUse = true;
  }

  sizeInUseBytes(): number {
    return this.#accounting.inUseBytes;
  }

  async whenCommitted(): Promise<void> {
    while (this.#undo.length > 0) {
      await new Promise<void>((resolve) => this.#onCommitted.push(resolve));
    }
  }

  openView(): ReturnType<ViewedStore['openView']> {
    const buckets = new Map(BUCKET_NAMES.map((name) => [name, this.#pairsOf(name)]));
    return {
      async *pairs(name) {
        yield buckets.get(name) ?? [];
      },
      close: () => Promise.resolve(),
    };
  }

  /** Replaces everything with the content of a database. Throws BboltError and changes nothing. */
  replaceContents(database: BboltReader): void {
    const next = new MemoryStore();
    for (const [key, value] of database.pairs(utf8Bytes('key'))) {
      if (!isRevisionKey(key)) throw new BboltError('a revision is malformed');
      next.putRevision(mainOf(key), subOf(key), isTombstoneKey(key), value);
    }
    for (const bucket of META_BUCKETS) {
      for (const [key, value] of database.pairs(utf8Bytes(bucket))) next.put(bucket, key, value);
    }
    this.#revisions = next.#revisions;
    this.#meta = next.#meta;
    this.#accounting = next.#accounting;
    this.commit();
  }

  async defragment(): Promise<void> {
    this.#accounting.shrink();
  }

  dropCheckpoint(): void {}

  async beginCheckpoint(): Promise<undefined> {}

  async sync(): Promise<void> {}

  /** Staged writes are lost; the rest stays for the next member. */
  async close(): Promise<void> {
    for (const undo of this.#undo.reverse()) undo();
    this.commit();
  }

  #noteUndo(bucket: MetaBucket, key: Uint8Array): void {
    const before = this.#meta.get(bucket, key);
    this.#undo.push(() => {
      if (before === undefined) this.#meta.delete(bucket, key, this.#accounting);
      else this.#meta.put(bucket, key, before, this.#accounting);
    });
  }

  #pairsOf(bucket: BucketName): Pair[] {
    if (bucket !== 'key') return this.entries(bucket);
    const scratch = new RevisionKeyScratch();
    return this.#revisions
      .all()
      .map(({ main, sub, tombstone, value }) => [
        copyBytes(scratch.encode(main, sub, tombstone)),
        value,
      ]);
  }
}
