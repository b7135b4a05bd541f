// Three archivers over one committed log and a real store in memory, with a bucket that tests
// break.

import { at } from '../../../lib/base/assert.ts';
import { EMPTY_BYTES, utf8Bytes } from '../../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { MetricRegistry } from '../../../lib/base/metrics.ts';
import { withEncryption } from '../../../lib/bucket/encrypted-bucket.ts';
import {
  createInternalRaftRequest,
  encodeInternalRaftRequest,
  type InternalRaftRequest,
} from '../../../lib/proto/gen/raft-internal.ts';
import { createPutRequest } from '../../../lib/proto/gen/rpc.ts';
import { Archiver } from '../../../server/archive/archiver.ts';
import type { ReplayTarget } from '../../../server/archive/find-replay.ts';
import { createArchiveMetrics } from '../../../server/archive/metrics.ts';
import { keySetFor, listChains } from '../../../server/archive/names.ts';
import { RecentLog, type RecentLogLimits } from '../../../server/archive/recent-log.ts';
import { Replay } from '../../../server/archive/replay.ts';
import type { ReplaySource } from '../../../server/archive/replay-run.ts';
import { replayTo } from '../../../server/archive/replay-target.ts';
import { noVerdict, verifyFromBase } from '../../../server/archive/verify-archive.ts';
import type { Entry } from '../../../server/raft/types.ts';
import { BaseShelf, backendOf } from '../../sim/base-shelf.ts';
import type { SimBackend } from '../../sim/sim-backend.ts';
import { simKeys } from '../../sim/sim-keys.ts';
import { StoreImage } from '../../sim/store-image.ts';
import { MemoryBucket } from '../../support/memory-bucket.ts';
import { SteppedTime } from '../../support/stepped-scheduler.ts';

export const LEASES = { minTtlSeconds: 2, keepsCheckpoints: false } as const;
const EPOCH_MS = 1_780_000_000_000;

interface Member {
  readonly recent: RecentLog;
  readonly archiver: Archiver;
  readonly registry: MetricRegistry;
}

export function commandOf(request: Partial<InternalRaftRequest>): Uint8Array {
  return encodeInternalRaftRequest(createInternalRaftRequest(request));
}

interface WorldOptions {
  readonly retentionMs?: number;
  readonly recipients?: readonly string[];
  readonly verifies?: boolean;
  readonly limits?: RecentLogLimits;
  readonly hasRaftLog?: boolean;
  readonly origin?: string;
}

export class ArchiveWorld {
  readonly bucket: MemoryBucket = new MemoryBucket();
  readonly time: SteppedTime = new SteppedTime();
  /** By which the wall clock is wrong. */
  skewMs = 0;
  leader = 0;
  /** Undefined for a cluster that was restored, or founded by an earlier release. */
  origin: string | undefined = undefined;
  /** Takes effect at the next restart. */
  recipients: readonly string[] = [];
  /** For restores and verifications. */
  identities: readonly string[] = [];
  log: Entry[] = [];
  /** The members' Raft logs have lost the entries up to this one. */
  purgedIndex = 0;
  members: Member[] = [];
  readonly #options: WorldOptions;
  readonly #shelf: BaseShelf = new BaseShelf();
  #backend: SimBackend = backendOf(new StoreImage());
  #store: Replay = new Replay(this.#backend);
  #term = 1;
  #putCount = 0;

  private constructor(options: WorldOptions) {
    this.#options = options;
    this.recipients = options.recipients ?? [];
    this.origin = options.origin;
  }

  /** With a first base and a head. */
  static async start(options: WorldOptions = {}): Promise<ArchiveWorld> {
    const world = new ArchiveWorld(options);
    world.restart(false);
    world.lead(0);
    await world.write();
    return world;
  }

  get nowMs(): number {
    return EPOCH_MS + this.time.wallMs() + this.skewMs;
  }

  /** Revision and HashKV, as `restore` returns them. */
  get state(): string {
    return stateOf(this.#store);
  }

  get revision(): number {
    return this.#store.revision;
  }

  get source(): ReplaySource<SimBackend> {
    return this.#shelf.source(withEncryption(this.bucket, simKeys([], this.identities)));
  }

  get chainCount(): number {
    return listChains(this.names('')).length;
  }

  names(suffix: string): string[] {
    return [...this.bucket.files.keys()].filter((name) => name.endsWith(suffix)).sort();
  }

  /** Of the leader. */
  metric(series: string): number {
    const lines = at(this.members, this.leader).registry.print().split('\n');
    return Number(lines.find((line) => line.startsWith(`etcd_archive_${series} `))?.split(' ')[1]);
  }

  commit(data: Uint8Array): void {
    this.time.advance(10);
    const entry = { type: 0, term: this.#term, index: this.log.length + 1, data };
    this.log.push(entry);
    this.#store.apply([entry], LEASES, Number.MAX_SAFE_INTEGER);
    for (const { recent } of this.members) recent.add([entry], this.nowMs);
  }

  put(): void {
    const key = utf8Bytes(`key ${++this.#putCount}`);
    this.commit(commandOf({ put: createPutRequest({ key }) }));
  }

  /** A put and a round for each. */
  async write(count: number = 1): Promise<void> {
    for (let i = 0; i < count; i++) {
      this.put();
      await this.round();
    }
  }

  lead(member: number): void {
    this.leader = member;
    this.#term++;
    this.commit(EMPTY_BYTES);
  }

  /** After `spanMs`; ends when the work beside the round has ended too, or hangs. */
  async round(spanMs: number = 5000): Promise<void> {
    this.time.advance(spanMs);
    void at(this.members, this.leader).archiver.tick();
    await settle();
  }

  /** All members start again, remembering the log or not. */
  restart(remembers: boolean, isFork: boolean = false): void {
    const last = this.log.at(-1) ?? { index: 0, term: 0 };
    this.members = [0, 1, 2].map((number) => {
      const recent = new RecentLog(
        remembers ? { index: 0, term: 0 } : last,
        LEASES,
        this.#options.limits,
        this.#options.hasRaftLog ? { read: (from, to) => this.#read(from, to.index) } : undefined,
      );
      if (remembers) recent.add(this.log, this.nowMs);
      return this.#member(number, recent, isFork);
    });
  }

  /** The cluster goes on, under its id, from its first entries and their term. */
  fork(keptCount: number, isKnown: boolean = true): void {
    this.log = this.log.slice(0, keptCount);
    this.#term = this.log.at(-1)?.term ?? 1;
    this.#backend = backendOf(new StoreImage());
    this.#store = new Replay(this.#backend);
    this.#store.apply(this.log, LEASES, Number.MAX_SAFE_INTEGER);
    this.restart(true, isKnown);
  }

  restore(target: ReplayTarget = { kind: 'end' }): Promise<string> {
    return replayTo(this.source, target, async ({ replay }) => stateOf(replay));
  }

  async *#read(fromIndex: number, lastIndex: number) {
    yield this.log.slice(Math.max(fromIndex - 1, this.purgedIndex), lastIndex);
  }

  #member(number: number, recent: RecentLog, isFork: boolean): Member {
    const { time, recipients } = this;
    const bucket = withEncryption(this.bucket, simKeys(recipients));
    const registry = new MetricRegistry();
    const verifier = {
      verify: (name: string) => verifyFromBase(this.source, name).catch(noVerdict),
      stop: () => Promise.resolve(),
    };
    const archiver = new Archiver(
      {
        ...{ bucket, recent, isFork, scheduler: time, logger: SILENT_LOGGER },
        writer: { clusterId: 1n, memberId: BigInt(number + 1), keySet: keySetFor(recipients) },
        member: {
          isLeader: () => this.leader === number,
          confirm: () => Promise.resolve(),
          origin: () => this.origin,
          digests: () => [],
          databaseBytes: () => 0,
          openBase: async () => {
            const { index, term } = at(this.log, this.log.length - 1);
            const base = { at: { index, term }, timeMs: this.nowMs, digest: this.#store.digest() };
            return this.#shelf.open(this.#backend.disk.open(), base);
          },
        },
        verifier: this.#options.verifies === true ? verifier : undefined,
        clock: { wallMs: () => this.nowMs, monotonicMs: () => time.monotonicMs() },
        metrics: createArchiveMetrics(registry),
      },
      { intervalMs: 5000, retentionMs: this.#options.retentionMs ?? 0 },
    );
    return { recent, archiver, registry };
  }
}

/** A bucket in memory needs no turn of the event loop: after one, all that can be done is done. */
export function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

function stateOf(replay: Replay): string {
  return `revision ${replay.revision}, hash ${replay.digest().hash}`;
}
