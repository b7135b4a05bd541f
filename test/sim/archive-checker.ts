// What must be true after every change of the bucket: the server's own restore of the end has every
// entry that any head has ever claimed, and the HashKV that the committed log makes. It may refuse
// only while a segment that was taken away on purpose comes after the newest base.
// It gets only the keys that the status names for the end.

import { must } from '../../lib/base/assert.ts';
import type { Bucket } from '../../lib/bucket/bucket.ts';
import { withEncryption } from '../../lib/bucket/encrypted-bucket.ts';
import { ArchiveError } from '../../server/archive/archive-error.ts';
import { inspectArchive } from '../../server/archive/inspect-archive.ts';
import { clusterOfHead, listChains, snapshotName } from '../../server/archive/names.ts';
import { readArchive } from '../../server/archive/read-archive.ts';
import { decodeHead } from '../../server/archive/records.ts';
import { Replay } from '../../server/archive/replay.ts';
import { replayTo } from '../../server/archive/replay-target.ts';
import { MemoryBucket } from '../support/memory-bucket.ts';
import { type BaseShelf, backendOf } from './base-shelf.ts';
import type { SimBucket } from './sim-bucket.ts';
import { simKeys } from './sim-keys.ts';
import { minTtlSeconds } from './sim-process.ts';
import type { SimWorld } from './sim-world.ts';
import { StoreImage } from './store-image.ts';

export class ArchiveChecker {
  readonly counts = { restores: 0, refusals: 0, chains: 0, bases: 0, expired: 0, encrypted: 0 };
  /** By the last restore; 0 when it was refused. */
  restoredIndex = 0;
  readonly #world: SimWorld;
  readonly #bucket: SimBucket;
  readonly #shelf: BaseShelf;
  readonly #chains: Set<string> = new Set();
  /** Names of the segments that were taken away. */
  readonly #lost: string[] = [];
  #claimedIndex = 0;
  /** The committed log, applied without any archive. */
  #reference: Replay = new Replay(backendOf(new StoreImage()));

  constructor(world: SimWorld, bucket: SimBucket, shelf: BaseShelf) {
    this.#world = world;
    this.#bucket = bucket;
    this.#shelf = shelf;
    bucket.onChanged = (name) => this.#onChanged(name);
  }

  /** As a careless lifecycle rule would. */
  lose(segment: string): void {
    this.#lost.push(segment);
    this.#bucket.remove(segment);
  }

  #onChanged(name: string): void {
    const bytes = this.#bucket.files.get(name);
    const isHead = clusterOfHead(name) !== undefined;
    if (isHead && bytes !== undefined) {
      const { chain, last } = decodeHead(bytes, name);
      this.#claimedIndex = Math.max(this.#claimedIndex, last.index);
      this.counts.chains = this.#chains.add(chain).size;
    } else if (name.includes('.db')) this.counts[bytes === undefined ? 'expired' : 'bases']++;
    if (bytes !== undefined && name.endsWith('.age')) {
      this.counts.encrypted++;
      // Every segment has this word.
      if (Buffer.from(bytes).includes('minTtlSeconds'))
        this.#world.fail(`${name} is readable`, undefined);
    }
    const what = `${bytes === undefined ? 'removed' : 'stored'} ${isHead ? 'head' : name.split('.').at(-1)}`;
    this.#world.trace.add(what, 0, this.#claimedIndex, bytes?.length);
    if (this.#claimedIndex === 0) return;
    // Nothing in it waits for simulated time: it has ended before the next event.
    this.#check().catch((error: unknown) =>
      this.#world.fail(`a restore after ${what} ${name}`, error),
    );
  }

  async #check(): Promise<void> {
    const bucket = new MemoryBucket();
    for (const [name, bytes] of this.#bucket.files) bucket.files.set(name, bytes);
    const folder = withEncryption(bucket, simKeys([], await this.#keysOfEnd(bucket)));
    // A restore lists only part of a folder, but all of an object store.
    await this.#restore(folder, bucket);
    await this.#restore({ ...folder, without: undefined }, bucket);
  }

  async #restore(opened: Bucket, bucket: MemoryBucket): Promise<void> {
    const source = this.#shelf.source(opened);
    try {
      await replayTo(source, { kind: 'end' }, async ({ replay }) => this.#compare(replay));
      this.counts.restores++;
    } catch (error) {
      if (!(error instanceof ArchiveError && (await this.#isExcused(bucket)))) throw error;
      this.restoredIndex = 0;
      this.counts.refusals++;
    }
  }

  async #keysOfEnd(bucket: MemoryBucket): Promise<readonly string[]> {
    if (this.counts.encrypted === 0) return [];
    const { keys, problems } = await inspectArchive(
      this.#shelf.source(withEncryption(bucket, simKeys([]))),
      'none',
    );
    // A restore that is refused first reads as far as it can.
    return keys
      .filter(({ untilMs }) => untilMs === Infinity || problems.length > 0)
      .flatMap(({ recipients }) => recipients.slice(-1));
  }

  async #isExcused(bucket: MemoryBucket): Promise<boolean> {
    const { chains, head } = await readArchive(bucket);
    const isLive = ({ chain }: { readonly chain: string }): boolean => chain === head?.chain;
    const stored = chains.find(isLive)?.bases ?? [];
    const base = stored.findLast(({ name }) => bucket.files.has(snapshotName(name)));
    const lost = listChains(this.#lost).find(isLive)?.segments ?? [];
    return base !== undefined && lost.some(({ last }) => last.index > base.at.index);
  }

  #compare(replay: Replay): void {
    const { model } = this.#world;
    const index = replay.appliedIndex;
    this.restoredIndex = index;
    if (index < this.#claimedIndex) {
      throw new Error(`it ends at entry ${index}, and a head has claimed ${this.#claimedIndex}`);
    }
    const { revision, compactRevision, hash } = replay.digest();
    const expected = model.after(index);
    if (revision !== expected?.revision || replay.compactRevision !== expected.compactRevision) {
      throw new Error(`entry ${index} gives revision ${revision}, compacted at ${compactRevision}`);
    }
    const told = this.#referenceAt(index).digest().hash;
    if (hash !== told) throw new Error(`HashKV at entry ${index} is ${hash} instead of ${told}`);
  }

  #referenceAt(index: number): Replay {
    const { raftChecker, scenario } = this.#world;
    if (this.#reference.appliedIndex > index)
      this.#reference = new Replay(backendOf(new StoreImage()));
    const from = this.#reference.appliedIndex + 1;
    const entries = Array.from({ length: index - from + 1 }, (_, i) =>
      must(raftChecker.committedEntry(from + i), 'what is archived was committed'),
    );
    const leases = { minTtlSeconds: minTtlSeconds(scenario), keepsCheckpoints: false };
    this.#reference.apply(entries, leases, Number.MAX_SAFE_INTEGER);
    return this.#reference;
  }
}
