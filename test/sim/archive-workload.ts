// The archive in a simulated cluster: every life of a member has the server's own archiver, with
// retention, on one bucket. Beside the faults of the cluster and of the bucket, wall clocks jump,
// leadership goes away and comes back between two rounds, and now and then a segment disappears.
// With even seeds, each life has its own recipients or none, and no member has a private key.

import { must } from '../../lib/base/assert.ts';
import { MetricRegistry } from '../../lib/base/metrics.ts';
import { Prng } from '../../lib/base/prng.ts';
import { withEncryption } from '../../lib/bucket/encrypted-bucket.ts';
import { type ArchivedMember, Archiver } from '../../server/archive/archiver.ts';
import { BASE_AGE_MS_MAX, BASE_RETRY_MS } from '../../server/archive/base-keeper.ts';
import type { BaseSource } from '../../server/archive/base-writer.ts';
import { createArchiveMetrics } from '../../server/archive/metrics.ts';
import { keySetFor } from '../../server/archive/names.ts';
import { RecentLog } from '../../server/archive/recent-log.ts';
import { dataPaths } from '../../server/storage/data-dir.ts';
import { CommittedReader } from '../../server/storage/wal/read-committed.ts';
import { ArchiveChecker } from './archive-checker.ts';
import { BaseShelf } from './base-shelf.ts';
import { pick } from './scenario.ts';
import { HANG_US_MAX, SimBucket } from './sim-bucket.ts';
import { simKeys } from './sim-keys.ts';
import type { Machine } from './sim-machine.ts';
import { minTtlSeconds, type ProcessParts, type SimProcess } from './sim-process.ts';
import type { SimWorld } from './sim-world.ts';

const SECOND_US = 1_000_000;
const INTERVALS_MS = [300, 300, 1000, 5000, 5000];
/** The small ones forget what the archive lacks, so that chains break. */
const MEMORY_BYTES = [1 << 20, 1 << 20, 20_000, 3000];
/** A day makes a base due, and lets everything before it expire. */
const JUMPS_MS = [3000, 60_000, BASE_AGE_MS_MAX + 60_000, 400 * BASE_AGE_MS_MAX];
const RECIPIENTS = [['old'], ['old'], ['new'], ['new', 'offline'], []];

export class ArchiveWorkload {
  readonly checker: ArchiveChecker;
  readonly #world: SimWorld;
  readonly #prng: Prng;
  readonly #keyPrng: Prng;
  readonly #bucket: SimBucket;
  readonly #shelf: BaseShelf = new BaseShelf();
  readonly #retentionMs: number;
  readonly #losesSegments: boolean;
  /** By which each machine's wall clock was set. Only the archive reads these clocks. */
  readonly #jumpsMs: Map<Machine, number> = new Map();
  readonly #recents: Map<Machine, RecentLog> = new Map();
  /** The machines that run without the recipients that others have. */
  readonly #unrolled: Set<Machine> = new Set();
  #isEnding = false;

  constructor(world: SimWorld) {
    this.#world = world;
    // Its own numbers: a seed has the same cluster with and without an archive.
    this.#prng = new Prng(world.scenario.seed ^ 0x5eed).fork();
    this.#keyPrng = new Prng(world.scenario.seed ^ 0xa6e).fork();
    this.#bucket = new SimBucket(world, this.#prng.fork());
    this.checker = new ArchiveChecker(world, this.#bucket, this.#shelf);
    this.#retentionMs = pick(this.#prng, [0, 1, 1, 10_000]);
    this.#losesSegments = this.#prng.chance(0.4);
  }

  start(): void {
    this.#world.bootListeners.add((process) => this.#archive(process));
    this.#disturbNowAndThen();
  }

  /** Liveness: in the end everything is archived, and a segment that was lost is bridged. */
  async checkComplete(): Promise<void> {
    const world = this.#world;
    this.#isEnding = true;
    // A leader without recipients writes nothing to an encrypted archive, so the roll has to end.
    for (const machine of [...this.#unrolled]) {
      machine.crash('kill');
      machine.boot();
    }
    const { committedIndex } = world.raftChecker;
    const untilUs = world.queue.nowUs + BASE_RETRY_MS * 1000 + 4 * HANG_US_MAX;
    while (this.checker.restoredIndex < committedIndex && world.failure === undefined) {
      if (world.queue.nowUs > untilUs) {
        world.fail(
          `the archive stays at ${this.checker.restoredIndex} of ${committedIndex}`,
          undefined,
        );
      }
      // The next survey is ten minutes away; a clock that is set back brings a base as well.
      for (const machine of world.machines) this.#jump(machine, -BASE_AGE_MS_MAX);
      await world.run(5 * SECOND_US);
    }
  }

  #disturbNowAndThen(): void {
    const [world, prng] = [this.#world, this.#prng];
    world.queue.after(prng.between(0, 3 * SECOND_US), () => {
      if (this.#isEnding) return;
      const dice = prng.below(10);
      const machine = world.leader?.machine ?? pick(prng, world.machines);
      if (dice < 4) this.#jump(machine, pick(prng, [1, -1]) * pick(prng, JUMPS_MS));
      else if (dice < 9 && world.isTrouble) this.#lendLeadership();
      else if (dice === 9 && this.#losesSegments) this.#loseSegment();
      this.#disturbNowAndThen();
    });
  }

  #jump(machine: Machine, spanMs: number): void {
    this.#world.trace.add('clock jumps', machine.number, spanMs);
    this.#jumpsMs.set(machine, (this.#jumpsMs.get(machine) ?? 0) + spanMs);
  }

  #lendLeadership(): void {
    const [world, prng] = [this.#world, this.#prng];
    const handTo = ({ id }: Machine): void => {
      const { leader } = world;
      leader?.run(() => {
        leader.parts?.raft.transferLeadership(id);
        leader.parts?.node.wake();
      });
    };
    const owner = world.leader?.machine;
    if (owner === undefined) return;
    const borrower = pick(prng, world.presentMachines);
    // As if its memory had run over: it begins a chain beside the one of the owner.
    if (borrower !== owner && prng.chance(0.5)) {
      const recent = this.#recents.get(borrower);
      recent?.finishSegment([]);
      recent?.release(Number.MAX_SAFE_INTEGER);
    }
    handTo(borrower);
    world.queue.after(prng.between(0.3 * SECOND_US, 2 * SECOND_US), () => handTo(owner));
  }

  #loseSegment(): void {
    const newest = [...this.#bucket.files.keys()].filter((name) => name.includes('.log')).slice(-3);
    if (newest.length > 0) this.checker.lose(pick(this.#prng, newest));
  }

  /** As server/member/duties/log-archive.ts does it. */
  #archive(process: SimProcess): void {
    const [world, prng, { machine }] = [this.#world, this.#prng, process];
    const parts = must(process.parts, 'a process that has booted has parts');
    const clock = {
      wallMs: () => Math.floor(machine.clock.wallMs()) + (this.#jumpsMs.get(machine) ?? 0),
      monotonicMs: () => machine.clock.monotonicMs(),
    };
    const { log, position } = parts.storage;
    const [before, totalBytesMax] = [log.firstIndex - 1, pick(prng, MEMORY_BYTES)];
    const pause = () => new Promise<void>((resolve) => process.scheduler.soon(resolve));
    const stored = new CommittedReader(machine.files, dataPaths(machine.config.dataDir).wal, pause);
    const recent = new RecentLog(
      { index: before, term: log.term(before) },
      { minTtlSeconds: minTtlSeconds(world.scenario), keepsCheckpoints: false },
      { segmentBytesMax: Math.min(totalBytesMax / 4, 8000), totalBytesMax },
      prng.chance(0.7) ? stored : undefined,
    );
    if (prng.chance(0.7)) parts.storage.wal.keepFrom(() => recent.neededIndex);
    if (position.index > before)
      recent.add(log.slice(before + 1, position.index + 1), clock.wallMs());
    this.#recents.set(machine, recent);
    process.onCommitted = (entries) => recent.add(entries, clock.wallMs());
    const isEncrypted = world.scenario.seed % 2 === 0;
    const choices = RECIPIENTS.filter(({ length }) => length > 0 || !this.#isEnding);
    const recipients = isEncrypted ? pick(this.#keyPrng, choices) : [];
    if (isEncrypted && recipients.length === 0) this.#unrolled.add(machine);
    else this.#unrolled.delete(machine);
    new Archiver(
      {
        bucket: withEncryption(this.#bucket.open(process), simKeys(recipients)),
        writer: {
          clusterId: machine.clusterId,
          memberId: machine.id,
          keySet: keySetFor(recipients),
        },
        member: this.#member(process, parts, clock.wallMs),
        ...{ verifier: undefined, recent, isFork: false, clock },
        scheduler: process.scheduler,
        logger: world.loggerOf(process),
        metrics: createArchiveMetrics(new MetricRegistry()),
      },
      { intervalMs: pick(prng, INTERVALS_MS), retentionMs: this.#retentionMs },
    ).start();
  }

  #member(process: SimProcess, parts: ProcessParts, wallMs: () => number): ArchivedMember {
    const { node, store, backend } = parts;
    const inProcess = <T>(work: (done: (result: T | Error) => void) => void): Promise<T> =>
      new Promise((resolve, reject) =>
        process.scheduler.soon(() =>
          work((result) => {
            if (result instanceof Error) reject(result);
            else resolve(result);
          }),
        ),
      );
    const openBase = (): BaseSource | Error => {
      if (!store.isReady) return new Error('a snapshot is being installed');
      const job = store.hashKv(0);
      backend.disk.inspect(() => {
        while (!job.step(1000));
      });
      const digest = must(job.result, 'nothing happens between the steps');
      const at = { index: node.appliedIndex, term: node.appliedTerm };
      return this.#shelf.open(backend.disk.open(), { at, timeMs: wallMs(), digest });
    };
    return {
      isLeader: () => node.isLeader && node.appliedTerm === node.term,
      confirm: () => inProcess<undefined>((done) => node.readIndex({ onReadable: done })),
      digests: () => store.compactionHashes(),
      databaseBytes: () => backend.sizeInUseBytes(),
      openBase: () =>
        inProcess<BaseSource>((done) => {
          backend.whenCommitted(() => done(openBase()));
          node.wake();
        }),
    };
  }
}
