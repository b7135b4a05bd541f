// One life of a simulated member: the server's RunningServer, with the machine's simulated disk,
// clock and network as its host. It ends at a crash point, by an error of its own, or in good
// order; its machine then starts another.

import { MetricRegistry } from '../../lib/base/metrics.ts';
import type { Prng } from '../../lib/base/prng.ts';
import { minLeaseTtlSeconds } from '../../server/lease/lessor.ts';
import { DiskStallError } from '../../server/member/components/disk-health.ts';
import type { PeerPorts } from '../../server/member/parts/member-edges.ts';
import type { MemberParts } from '../../server/member/parts/member-parts.ts';
import { RunningServer } from '../../server/member/serve.ts';
import type { LeaseAccess } from '../../server/node/lease/lease-access.ts';
import type { KvReader } from '../../server/node/read/kv-reader.ts';
import { type Entry, type Message, MessageType } from '../../server/raft/types.ts';
import { damageOf } from '../../server/storage/rocks/errors.ts';
import type { Scenario } from './scenario.ts';
import type { CrashKind, SimBackend } from './sim-backend.ts';
import { SimScheduler } from './sim-clock.ts';
import { simEdges } from './sim-edges.ts';
import type { Machine, SimHost } from './sim-machine.ts';
import { openSimStorage, simDirectory } from './sim-storage.ts';

/** Ends a process from the inside. */
export class SimCrash extends Error {
  override readonly name: string = 'SimCrash';
}

/** A request of a client that a process is busy with. */
export interface OpenCall {
  /** The process is gone; nobody will answer. */
  onLost(): void;
  /** For a stream, which the member ends when it begins to refuse clients. */
  close?(): void;
}

/** What a process is made of once its disk is open. */
export interface ProcessParts extends MemberParts {
  readonly backend: SimBackend;
  readonly ports: PeerPorts;
  readonly reader: KvReader;
  readonly leases: LeaseAccess;
}

export class SimProcess {
  readonly machine: Machine;
  readonly host: SimHost;
  readonly scheduler: SimScheduler;
  readonly calls: Set<OpenCall> = new Set();
  readonly listening: Set<'peers' | 'clients'> = new Set();
  readonly server: RunningServer;
  readonly #prng: Prng;
  /** What the checkers remember of this life. */
  readonly seen = { commit: 0, term: 0, applied: 0 };
  parts: ProcessParts | undefined = undefined;
  /** Told of entries before they are applied. */
  onCommitted: ((entries: readonly Entry[]) => void) | undefined = undefined;
  /** How it ends, once it is decided. */
  ending: CrashKind | undefined = undefined;
  /** It has asked to be started again. */
  isRestarting = false;
  /** It has closed its Raft connections. */
  isSuspended = false;
  isAlive = true;
  #pausedUntilUs = 0;
  /** Crash points left before the process ends by itself; negative for never. */
  #fuse = -1;
  #fuseKind: CrashKind = 'kill';
  #outbox: (() => void)[] = [];
  #isFlushDue = false;

  constructor(machine: Machine, host: SimHost, prng: Prng) {
    this.machine = machine;
    this.host = host;
    this.#prng = prng;
    this.scheduler = new SimScheduler(host.queue, machine.clock.rate, (task) => this.run(task));
    const logger = host.loggerOf(this);
    const { maxSizePerMessageBytes, maxInflightMessages } = host.scenario;
    this.server = new RunningServer(
      machine.config,
      { logger: () => logger },
      {
        ...{ clock: machine.clock, expiryClock: machine.clock, scheduler: this.scheduler },
        registry: new MetricRegistry(),
        random: (limit) => this.#prng.below(limit),
        raftLimits: { maxSizePerMessageBytes, maxInflightMessages },
        openStorage: (options) => openSimStorage(this, options),
        openDirectory: () => simDirectory(this),
        openEdges: (context) => simEdges(this, context),
        onStep: (name) => this.crashPoint(name),
        onBuilt: () => host.onBooted(this),
        onRemoved: () => host.onLeft(this),
        onFatal: (error) => this.onFatal(error),
        restart: () => {
          this.isRestarting = this.ending === undefined;
          this.exit();
        },
      },
    );
  }

  /** Peers can reach it. */
  get isServing(): boolean {
    return this.isAlive && this.listening.has('peers');
  }

  get takesClients(): boolean {
    return this.isAlive && this.listening.has('clients') && this.parts?.disk.outage === undefined;
  }

  // ---- how things happen to it

  /** Everything the process does happens in here. */
  run(task: () => void): void {
    if (!this.isAlive) return;
    const { queue } = this.host;
    if (this.#pausedUntilUs > queue.nowUs) {
      queue.after(this.#pausedUntilUs - queue.nowUs, () => this.run(task));
      return;
    }
    try {
      task();
    } catch (error) {
      this.server.onCrash(error);
      this.onFatal(error);
    }
    this.host.afterTask(this);
  }

  /** The process stands still for a while, as if the machine had no time for it. */
  pause(spanUs: number): void {
    this.#pausedUntilUs = Math.ceil(this.host.queue.nowUs + spanUs);
  }

  /** Ends the process at the crash point that comes after `points` others. */
  lightFuse(points: number, kind: CrashKind): void {
    this.#fuse = points;
    this.#fuseKind = kind;
  }

  /** A place between two effects. Throws when the process ends here, and ever after. */
  crashPoint(name: string): void {
    if (this.ending !== undefined || !this.isAlive) throw new SimCrash('ended');
    const kind = this.#fuse >= 0 && this.#fuse-- === 0 ? this.#fuseKind : this.machine.trap?.(name);
    if (kind === undefined) return;
    this.ending = kind;
    this.host.noteCrashPoint(this, name);
    throw new SimCrash(name);
  }

  /** Ends the process from the inside. */
  exit(): never {
    this.ending ??= 'kill';
    throw new SimCrash('exit');
  }

  /** Resolves when a sync begun now ends. */
  sync(): Promise<void> {
    return new Promise((resolve) => this.machine.afterSync(this, resolve));
  }

  // ---- life

  boot(): void {
    this.server.start().catch((error: unknown) => this.onFatal(error));
  }

  /** Ends in good order, as on SIGTERM. */
  stop(): void {
    this.server.stop().then(
      () => {
        this.ending ??= 'kill';
      },
      (error: unknown) => this.onFatal(error),
    );
  }

  loseStreams(): void {
    for (const call of [...this.calls]) {
      if (call.close === undefined) continue;
      call.close();
      call.onLost();
    }
  }

  /** After the end: nobody who waited gets an answer. */
  loseCalls(): void {
    this.#outbox = [];
    const calls = [...this.calls];
    this.calls.clear();
    for (const call of calls) call.onLost();
  }

  // ---- what it does to others

  /** An answer to a client: it leaves with the next flush, as from a real connection. */
  answer(deliver: () => void): void {
    this.#outbox.push(deliver);
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    this.scheduler.soon(() => this.flush());
  }

  flush(): void {
    this.#isFlushDue = false;
    // After this the log may be cut up to what was just committed: last chance to look at it.
    this.host.observe(this);
    if (this.#outbox.length === 0) return;
    this.crashPoint('before answers leave');
    const outbox = this.#outbox;
    this.#outbox = [];
    for (const deliver of outbox) deliver();
    this.crashPoint('after answers left');
  }

  send(messages: readonly Message[]): void {
    if (this.isSuspended) return;
    this.crashPoint('before messages leave');
    for (const message of messages) {
      if (message.type === MessageType.snap) this.host.sendSnapshot(this, message);
      else this.host.send(this, message);
    }
    this.crashPoint('after messages left');
  }

  /**
   * The process dies of a disk that fails; anything else that ends it is an error of the program.
   */
  onFatal(error: unknown): void {
    if (!this.isAlive || this.ending !== undefined) return;
    const isStall = error instanceof DiskStallError;
    if (isStall || isDiskError(error) || damageOf(error) !== undefined) this.ending = 'kill';
    else this.host.fail(`member ${this.machine.number} cannot go on`, error);
  }
}

/** What a disk that is broken or full answers; the member stops, and somebody starts it again. */
function isDiskError(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (error.cause !== undefined) return isDiskError(error.cause);
  return 'code' in error && (error.code === 'EIO' || error.code === 'ENOSPC');
}

export function electionTimeoutMs(scenario: Scenario): number {
  return scenario.heartbeatIntervalMs * scenario.electionTicks;
}

export function minTtlSeconds(scenario: Scenario): number {
  return minLeaseTtlSeconds(scenario.electionTicks, scenario.heartbeatIntervalMs);
}
