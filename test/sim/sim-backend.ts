// The store of a simulated member, and of unit tests. It keeps apart what is staged, what was
// committed and what is on the platter: the end of the process loses the first, a power failure
// also a suffix of the batches not synced yet.

import type { Backend, MetaBucket, RevisionRecord } from '../../lib/base/backend.ts';
import { Prng } from '../../lib/base/prng.ts';
import { wait } from '../../lib/process/scheduler.ts';
import { DamagedReadError, StoreOpenError } from '../../server/storage/rocks/errors.ts';
import type { SimProcess } from './sim-process.ts';
import { type StoreChange, StoreImage } from './store-image.ts';

/** What became of the machine. */
export type CrashKind = 'kill' | 'power';

/** Batches not synced before the store writes some of them back by itself, as RocksDB does. */
const UNSYNCED_MAX = 200;

/** What survives the process: owned by the machine, used by one backend after the other. */
export class StoreDisk {
  /** Chance that a read fails, although nothing is wrong with the data. */
  readFailChance = 0;
  /** A record that cannot be read. `isCold`: a start does not read it, as with a checkpoint. */
  damage: { readonly main: number; readonly isCold: boolean } | undefined = undefined;
  /** A repair has set the store aside, and not yet put another in its place. */
  isMissing = false;
  /** Deleted records, which keep their room until they are removed. */
  garbageBytes = 0;
  /** If above 0, a removal takes this long, and needs room for a copy of the store meanwhile. */
  rewriteMs = 0;
  /** The size of that copy while it exists. */
  copyBytes = 0;
  rewriteCount = 0;
  /** A running backup, and the size of the replaced tables that it keeps on the disk. */
  backup: { heldBytes: number } | undefined = undefined;
  /** The part of it that each deletion has made, until the deletion is durable. */
  readonly #deleted: Map<StoreChange, number> = new Map();
  #isInspected = false;
  #durable: StoreImage = new StoreImage();
  #batches: StoreChange[][] = [];
  readonly #prng: Prng;

  constructor(prng: Prng = new Prng(1)) {
    this.#prng = prng;
  }

  flipBit(prng: Prng): void {
    const records = this.open().scan(0, 0, Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
    const record = records[prng.below(records.length || 1)];
    if (record !== undefined) this.damage ??= { main: record.main, isCold: prng.chance(0.5) };
  }

  /** RocksDB's message for a read of these revisions, if it fails. */
  problemOf(fromMain: number, toMain: number, isStart: boolean): string | undefined {
    if (this.#isInspected) return undefined;
    const { main = -1, isCold = false } = this.damage ?? {};
    if (main >= fromMain && main <= toMain && !(isStart && isCold)) {
      return 'Corruption: block checksum mismatch';
    }
    const isFailing = this.readFailChance > 0 && this.#prng.chance(this.readFailChance);
    return isFailing ? 'IO error: While pread offset 0: Input/output error' : undefined;
  }

  /** The checkers read without faults. */
  inspect<T>(read: () => T): T {
    this.#isInspected = true;
    try {
      return read();
    } finally {
      this.#isInspected = false;
    }
  }

  /** Everything a process that starts now sees. */
  open(): StoreImage {
    const image = new StoreImage(this.#durable);
    for (const batch of this.#batches) applyAll(image, batch);
    return image;
  }

  append(batch: StoreChange[]): void {
    this.#batches.push(batch);
    if (this.#batches.length > UNSYNCED_MAX) this.#writeBack(UNSYNCED_MAX / 2);
  }

  /** A mark of everything appended so far, to be handed to `synced` when a sync begun now ends. */
  mark(): StoreChange[] | undefined {
    return this.#batches.at(-1);
  }

  synced(mark: StoreChange[] | undefined): void {
    if (mark !== undefined) this.#writeBack(this.#batches.indexOf(mark) + 1);
  }

  /** Power is lost: of the batches since the last sync the first `keep(count)` are there. */
  losePower(keep: (count: number) => number): void {
    this.#writeBack(keep(this.#batches.length));
    this.#batches = [];
  }

  addGarbage(deletion: StoreChange, sizeBytes: number): void {
    this.garbageBytes += sizeBytes;
    this.#deleted.set(deletion, sizeBytes);
  }

  /** After a crash: a record whose deletion was lost takes its room once, not also as garbage. */
  undoLostGarbage(): void {
    const kept = new Set(this.#batches.flat());
    for (const [deletion, sizeBytes] of this.#deleted) {
      if (kept.has(deletion)) continue;
      this.garbageBytes = Math.max(0, this.garbageBytes - sizeBytes);
      this.#deleted.delete(deletion);
    }
  }

  /** Another database takes the place of this one, durably and at once. */
  replace(image: StoreImage): void {
    this.damage = undefined;
    this.isMissing = false;
    this.garbageBytes = 0;
    this.#deleted.clear();
    this.#durable = new StoreImage(image);
    this.#batches = [];
  }

  #writeBack(count: number): void {
    for (const batch of this.#batches.splice(0, count)) {
      applyAll(this.#durable, batch);
      for (const change of batch) this.#deleted.delete(change);
    }
  }
}

type Owner = Pick<SimProcess, 'crashPoint'> &
  Partial<Pick<SimProcess, 'sync' | 'parts' | 'scheduler'>>;

export class SimBackend implements Backend {
  readonly #disk: StoreDisk;
  readonly #process: Owner;
  readonly hasCheckpoint = false;
  onDamage: ((damage: string) => void) | undefined = undefined;
  #image: StoreImage;
  #staged: StoreChange[] = [];
  commits = 0;
  readonly #waiters: (() => void)[] = [];

  /** Without a process, nothing crashes. */
  constructor(disk: StoreDisk = new StoreDisk(), process: Owner = { crashPoint: () => undefined }) {
    this.#process = process;
    this.#disk = disk;
    if (this.#disk.isMissing) throw new StoreOpenError('unreadable', 'CURRENT is missing');
    this.#image = this.#disk.open();
  }

  get disk(): StoreDisk {
    return this.#disk;
  }

  putRevision(main: number, sub: number, tombstone: boolean, value: Uint8Array): void {
    this.#stage({ kind: 'addRecord', record: { main, sub, tombstone, value } });
  }

  deleteRevision(main: number, sub: number, tombstone: boolean): void {
    if (this.#image.record(main, sub)?.tombstone !== tombstone) return;
    const sizeBytes = this.#image.sizeBytes;
    const deletion: StoreChange = { kind: 'deleteRecord', main, sub };
    this.#stage(deletion);
    this.#disk.addGarbage(deletion, sizeBytes - this.#image.sizeBytes);
  }

  getRevision(main: number, sub: number): Uint8Array | undefined {
    this.#read(main, main);
    const record = this.#image.record(main, sub);
    return record === undefined || record.tombstone ? undefined : record.value;
  }

  getRevisions(mains: ArrayLike<number>, subs: ArrayLike<number>): (Uint8Array | undefined)[] {
    return Array.from({ length: mains.length }, (_, i) =>
      this.getRevision(mains[i] as number, subs[i] as number),
    );
  }

  scanRevisions(
    fromMain: number,
    fromSub: number,
    toMain: number,
    limit: number,
  ): RevisionRecord[] {
    const records = this.#image.scan(fromMain, fromSub, toMain, limit);
    if (records.length > 0) this.#read(records[0].main, records.at(-1).main);
    return records;
  }

  /** The error with which a read of all records fails, if it does. */
  readAll(): Error | undefined {
    return this.#failureOf(0, Number.MAX_SAFE_INTEGER, false);
  }

  async sync(): Promise<void> {
    const mark = this.#disk.mark();
    await this.#process.sync();
    this.#process.crashPoint('before store sync ends');
    this.#disk.synced(mark);
    this.#process.crashPoint('after store sync ended');
  }

  close(): Promise<void> {
    return this.sync();
  }

  dropCheckpoint(): void {}

  countOnlyUse(): void {}

  get garbage() {
    const { garbageBytes: sizeBytes, rewriteMs } = this.#disk;
    const neededBytes = this.#image.sizeBytes / (rewriteMs > 0 ? 1 : 16);
    // The real estimate leaves some room to the log, too.
    const keptBytes = rewriteMs > 0 ? neededBytes / 2 : 0;
    const remove = async (): Promise<void> => {
      this.#disk.rewriteCount++;
      if (rewriteMs > 0) {
        this.#disk.copyBytes = neededBytes;
        await wait(this.#process.scheduler, rewriteMs);
        this.#disk.copyBytes = 0;
      }
      await this.sync();
      if (this.#disk.backup) this.#disk.backup.heldBytes ||= this.#image.sizeBytes + sizeBytes;
      this.#disk.garbageBytes = Math.max(0, this.#disk.garbageBytes - sizeBytes);
    };
    return { sizeBytes, neededBytes: neededBytes + keptBytes, remove };
  }

  put(bucket: MetaBucket, key: Uint8Array, value: Uint8Array): void {
    this.#stage({ kind: 'put', bucket, pair: [key.slice(), value.slice()] });
  }

  delete(bucket: MetaBucket, key: Uint8Array): void {
    this.#stage({ kind: 'delete', bucket, key: key.slice() });
  }

  get(bucket: MetaBucket, key: Uint8Array): Uint8Array | undefined {
    return this.#image.get(bucket, key);
  }

  entries(bucket: MetaBucket): [key: Uint8Array, value: Uint8Array][] {
    return this.#image.entries(bucket);
  }

  /** What is staged may stay so: the end of the process takes it back anyway. */
  writePart(_main: number): void {}

  commit(): void {
    this.commits++;
    if (this.#staged.length === 0) return;
    this.#process.crashPoint('before store commit');
    this.#disk.append(this.#staged);
    this.#staged = [];
    this.#process.crashPoint('after store commit');
    for (const done of this.#waiters.splice(0)) done();
  }

  get isCommitAwaited(): boolean {
    return this.#waiters.length > 0;
  }

  /** Calls back in a moment without staged writes. */
  whenCommitted(done: () => void): void {
    if (this.#staged.length === 0) done();
    else this.#waiters.push(done);
  }

  sizeBytes(): number {
    return this.#image.sizeBytes;
  }

  sizeInUseBytes(): number {
    return this.#image.sizeBytes;
  }

  /** All records as reads see them. */
  records(): readonly RevisionRecord[] {
    return this.#image.scan(0, 0, Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
  }

  /** Loses what was not committed, as the end of the process does. */
  crash(): void {
    this.#image = this.#disk.open();
    this.#staged = [];
    this.#disk.undoLostGarbage();
  }

  /** An independent copy of what a crash would leave, which is also what a snapshot carries. */
  lost(): SimBackend {
    const disk = new StoreDisk();
    disk.replace(this.#disk.open());
    return new SimBackend(disk);
  }

  /** Goes on with another database, received from the leader. */
  replace(image: StoreImage): void {
    this.#disk.replace(image);
    this.#image = new StoreImage(image);
    this.#staged = [];
  }

  #read(fromMain: number, toMain: number): void {
    const failure = this.#failureOf(fromMain, toMain, this.#process.parts === undefined);
    if (failure !== undefined) throw failure;
  }

  #failureOf(fromMain: number, toMain: number, isStart: boolean): Error | undefined {
    const problem = this.#disk.problemOf(fromMain, toMain, isStart);
    if (problem === undefined) return undefined;
    this.onDamage?.(problem);
    return new DamagedReadError('cannot read the store', { cause: new Error(problem) });
  }

  #stage(change: StoreChange): void {
    this.#staged.push(change);
    this.#image.apply(change);
  }
}

function applyAll(image: StoreImage, batch: readonly StoreChange[]): void {
  for (const change of batch) image.apply(change);
}
