// One simulated machine: what survives a process (disk, clock, identity) and the process that
// runs on it now.

import type { EtcdError } from '../../lib/base/errors.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import type { Prng } from '../../lib/base/prng.ts';
import type { BootstrapLog } from '../../server/cluster/bootstrap.ts';
import type { ServerConfig } from '../../server/config/config.ts';
import { configOf } from '../../server/embed/flag-config.ts';
import type { FoundCluster } from '../../server/member/parts/storage-options.ts';
import type { MemoryLog } from '../../server/raft/memory-log.ts';
import type { Entry, Message, SoftState } from '../../server/raft/types.ts';
import { NO_RECORD } from '../../server/repair/repair-record.ts';
import type { Operation } from '../server/storage/wal/memory-file-system.ts';
import type { EventQueue } from './event-queue.ts';
import type { Scenario } from './scenario.ts';
import { type CrashKind, StoreDisk } from './sim-backend.ts';
import { SimClock } from './sim-clock.ts';
import { SimFileSystem } from './sim-file-system.ts';
import { type ProcessParts, SimProcess } from './sim-process.ts';
import { SimVolume } from './sim-volume.ts';
import type { SimStats } from './sim-world.ts';
import type { StoreImage } from './store-image.ts';
import type { Trace } from './trace.ts';

/** The world, as machines and processes see it. */
export interface SimHost {
  readonly queue: EventQueue;
  readonly scenario: Scenario;
  readonly trace: Trace;
  readonly stats: SimStats;
  /** Something is wrong: the run fails. */
  fail(what: string, cause: unknown): void;
  /** A process did something; also called when it ended. */
  afterTask(process: SimProcess): void;
  /**
   * A process may have committed and applied more since its task began: the model has to know
   * before answers are judged.
   */
  observe(process: SimProcess): void;
  noteCrashPoint(process: SimProcess, name: string): void;
  loggerOf(process: SimProcess): Logger;
  send(from: SimProcess, message: Message): void;
  sendSnapshot(from: SimProcess, message: Message): void;
  /** Asks another member, over the network; notLeader when no answer comes. */
  ask<T>(
    from: SimProcess,
    to: bigint,
    ask: (parts: ProcessParts, answer: (value: T | EtcdError) => void) => void,
    done: (answer: T | EtcdError) => void,
    timeoutMs?: number,
  ): void;
  /** The member with that peer URL, or 0n. */
  idOf(url: string): bigint;
  /** Since when a peer answers, on the clock of `process`; undefined while it does not. */
  activeSinceMs(process: SimProcess, id: bigint): number | undefined;
  /** The member was removed, and has stopped. */
  onLeft(process: SimProcess): void;
  /** Calls back after the other members were asked something and answered. */
  askOthers(from: SimProcess, done: () => void): void;
  onBooted(process: SimProcess): void;
  onAppend(process: SimProcess, log: MemoryLog, entries: readonly Entry[]): void;
  onLeaderChanged(process: SimProcess, state: SoftState): void;
}

/**
 * The slowest sync: one that begins in trouble must not eat up the time the calm has to recover.
 */
const SYNC_MAX_US = 5_000_000;

const DEFAULTS = configOf(
  { 'data-dir': '/simulated', 'memory-limit-bytes': 2 ** 33, 'quota-backend-bytes': -1 },
  'disk',
  SILENT_LOGGER,
);

function configFor(scenario: Scenario, { name, number }: Identity): ServerConfig {
  const { heartbeatIntervalMs, electionTicks, preVote, snapshotCount, maxWalFiles } = scenario;
  return {
    ...DEFAULTS,
    ...{ name, heartbeatIntervalMs, preVote, snapshotCount, maxWalFiles },
    electionTimeoutMs: heartbeatIntervalMs * electionTicks,
    snapshotCatchupEntries: scenario.catchupEntries,
    compactionBatchLimit: scenario.compactionBatchLimit,
    backendBatchIntervalMs: scenario.commitIntervalMs,
    backendBatchLimit: scenario.commitEntriesMax,
    quotaMode: scenario.quotaMode ?? (scenario.volumeBytes.length > 0 ? 'in-use' : 'size'),
    quotaBackendBytes: scenario.quotaBytes,
    leaderPriority: scenario.priorities[number - 1] ?? 0,
    disk: {
      ...DEFAULTS.disk,
      scrubIntervalMs: scenario.scrubIntervalMs,
      stallTimeoutMs: scenario.stallTimeoutMs,
    },
  };
}

/** Who a machine is. */
export type Identity = Pick<Machine, 'number' | 'id' | 'name' | 'clusterId' | 'bootstrap'>;

export class Machine {
  readonly number: number;
  readonly id: bigint;
  readonly name: string;
  readonly clusterId: bigint;
  /** What its log begins with; undefined for a member that joins. */
  readonly bootstrap: BootstrapLog | undefined;
  readonly config: ServerConfig;
  readonly files: SimFileSystem = new SimFileSystem();
  readonly store: StoreDisk;
  /** Undefined for a disk without an end. */
  readonly volume: SimVolume | undefined;
  repairRecord = NO_RECORD;
  scrubRecord = { completedMs: 0, part: '', position: '' };
  /** Asked at every crash point of every life whether the process ends there. */
  trap: ((point: string) => CrashKind | undefined) | undefined = undefined;
  readonly clock: SimClock;
  /** Databases received with snapshots, durable, by index. */
  readonly received: Map<number, StoreImage> = new Map();
  /** Syncs take this many times longer than usual. */
  slowness = 1;
  /** Every sync takes this much longer. */
  extraSyncUs = 0;
  /** No copy of the store fits on the disk. */
  isFull = false;
  /** The syncs that wait while the disk hangs; undefined while it answers. */
  #hung: (() => void)[] | undefined = undefined;
  /** Chance that an operation of the disk fails. */
  diskFailChance = 0;
  /** Removed from the cluster: it never runs again. */
  isRetired = false;
  /** When the process that runs was started. */
  bootedAtUs = 0;
  readonly #host: SimHost;
  readonly #prng: Prng;
  #process: SimProcess | undefined = undefined;

  constructor(host: SimHost, prng: Prng, identity: Identity) {
    this.#host = host;
    this.#prng = prng;
    this.number = identity.number;
    this.id = identity.id;
    this.name = identity.name;
    this.clusterId = identity.clusterId;
    this.bootstrap = identity.bootstrap;
    this.config = configFor(host.scenario, identity);
    this.store = new StoreDisk(prng.fork());
    const volumeBytes = host.scenario.volumeBytes[this.number - 1];
    this.volume = volumeBytes === undefined ? undefined : new SimVolume(this, volumeBytes);
    const { clockDrift, clockOffsetMs } = host.scenario;
    const rate = 1 + (prng.unit() * 2 - 1) * clockDrift;
    this.clock = new SimClock(host.queue, rate, (prng.unit() * 2 - 1) * clockOffsetMs);
  }

  get cluster(): FoundCluster {
    return { memberId: this.id, clusterId: this.clusterId, log: this.bootstrap, others: [] };
  }

  /** A sync on the event loop takes no simulated time, which would hide this fault. */
  get isSlow(): boolean {
    return this.extraSyncUs > 0;
  }

  /** The process that runs, if one does. */
  get process(): SimProcess | undefined {
    return this.#process?.isAlive === true ? this.#process : undefined;
  }

  get isUp(): boolean {
    return this.process !== undefined;
  }

  boot(): void {
    if (this.isUp || this.isRetired) return;
    this.bootedAtUs = this.#host.queue.nowUs;
    const process = new SimProcess(this, this.#host, this.#prng.fork());
    this.#process = process;
    this.#host.trace.add('boot', this.number);
    this.files.host = {
      afterSync: (task) => this.afterSync(process, task),
      crashPoint: (name) => process.crashPoint(name),
      failureOf: (operation) => this.#failureOf(operation),
    };
    process.run(() => process.boot());
  }

  /** The process ends now, with or without the power of its machine. */
  crash(kind: CrashKind): void {
    const { process } = this;
    if (process === undefined) return;
    const freeBytes = this.volume?.freeBytes ?? 0;
    process.isAlive = false;
    process.ending = kind;
    this.#host.trace.add(kind === 'kill' ? 'killed' : 'power lost', this.number);
    if (kind === 'kill') {
      this.files.kill();
    } else {
      // Usually most of what was written lately is there or most of it is not.
      const share = this.#prng.unit();
      this.files.crash(() => this.#prng.chance(share));
      this.store.losePower((count) => this.#prng.below(count + 1));
    }
    this.volume?.afterCrash(freeBytes);
    process.loseCalls();
  }

  /** Runs `task` of a process when a sync begun now ends. */
  afterSync(process: SimProcess, task: () => void): void {
    const { syncMinUs, syncMaxUs } = this.#host.scenario;
    const delayUs = this.#prng.between(syncMinUs, syncMaxUs) * this.slowness + this.extraSyncUs;
    this.#host.queue.after(Math.min(delayUs, SYNC_MAX_US), () => {
      if (this.#hung === undefined) process.run(task);
      else this.#hung.push(() => process.run(task));
    });
  }

  /** No sync ends until `releaseDisk`. */
  hangDisk(): void {
    this.#hung ??= [];
  }

  releaseDisk(): void {
    for (const finish of this.#hung ?? []) this.#host.queue.after(0, finish);
    this.#hung = undefined;
  }

  #failureOf(operation: Operation): string | undefined {
    if (this.diskFailChance === 0 || !this.#prng.chance(this.diskFailChance)) return undefined;
    if (operation === 'sync') return 'EIO';
    return operation === 'write' || operation === 'truncate' ? 'ENOSPC' : undefined;
  }
}
