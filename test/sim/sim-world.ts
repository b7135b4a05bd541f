// One simulated cluster: machines, network, model and checkers, and the loop that makes the
// next thing happen.

import { promiseHooks } from 'node:v8';
import { EtcdError } from '../../lib/base/errors.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { Prng } from '../../lib/base/prng.ts';
import { decodeRaftRequestEnvelope } from '../../lib/proto/hot.ts';
import { bootstrapLog, initialCluster } from '../../server/cluster/bootstrap.ts';
import { LEADER_QUESTION_MS } from '../../server/member/peers/leader-links.ts';
import type { MemoryLog } from '../../server/raft/memory-log.ts';
import { type Entry, EntryType, type Message, type SoftState } from '../../server/raft/types.ts';
import { EventQueue } from './event-queue.ts';
import { Model, type ModelOutcome } from './model.ts';
import { RaftChecker } from './raft-checker.ts';
import type { Scenario } from './scenario.ts';
import { type Identity, Machine, type SimHost } from './sim-machine.ts';
import { SimNetwork } from './sim-network.ts';
import {
  minTtlSeconds,
  type OpenCall,
  type ProcessParts,
  SimCrash,
  type SimProcess,
} from './sim-process.ts';
import { StoreChecker } from './store-checker.ts';
import { Trace } from './trace.ts';

/** What a client asked for, found again when its entry is committed. */
export interface TrackedRequest {
  onCommitted(outcome: ModelOutcome): void;
}

/** Numbers of a run, for its report. */
export interface SimStats {
  crashes: number;
  bootCount: number;
  repairs: number;
  snapshotsSent: number;
  snapshotsDelivered: number;
  crashPoints: Map<string, number>;
}

/** A promise was made or settled, so its callbacks must run before simulated time moves on. */
let hasMicrotasks = false;
const noteMicrotasks = (): void => {
  hasMicrotasks = true;
};

export class SimWorld implements SimHost {
  readonly queue: EventQueue = new EventQueue();
  readonly scenario: Scenario;
  readonly trace: Trace = new Trace(() => this.queue.nowUs);
  readonly machines: Machine[] = [];
  readonly network: SimNetwork;
  readonly model: Model;
  readonly raftChecker: RaftChecker;
  readonly storeChecker: StoreChecker;
  readonly faultPrng: Prng;
  readonly workloadPrng: Prng;
  readonly stats: SimStats = {
    crashes: 0,
    bootCount: 0,
    repairs: 0,
    snapshotsSent: 0,
    snapshotsDelivered: 0,
    crashPoints: new Map(),
  };
  /** Told how each process ended, so that somebody starts its machine again. */
  onDown: (machine: Machine) => void = () => undefined;
  /** Told of every entry that appears in a log. */
  readonly appendListeners: Set<(process: SimProcess, entry: Entry) => void> = new Set();
  /** Told of every process that has its parts, before it starts. */
  readonly bootListeners: Set<(process: SimProcess) => void> = new Set();
  /** Told of every election that was won, before the winner has told anybody. */
  readonly leaderListeners: Set<(process: SimProcess) => void> = new Set();
  /** Told when a moment has come at which answers say more than usual; see isTense. */
  onTense: () => void = () => undefined;
  /** Told of every committed end of a lease. */
  onRevoked: (id: bigint, entry: Entry) => void = () => undefined;
  /** When set, told every line members log. */
  echoLog: ((text: string) => void) | undefined = undefined;
  failure: Error | undefined = undefined;
  /** The machine that has all current faults, if there is just one. */
  onlyVictim: Machine | undefined = undefined;
  readonly #idsByUrl: Map<string, bigint> = new Map();
  readonly #byId: Map<bigint, Machine> = new Map();
  readonly #requests: Map<string, TrackedRequest> = new Map();
  /** Removed members that were seen to leave a single voter behind. */
  readonly #lastRemoved: Set<bigint> = new Set();
  #isTense = false;
  #isTrouble = false;
  /** When things last stopped going wrong. */
  #calmSinceUs = 0;

  constructor(scenario: Scenario) {
    this.scenario = scenario;
    const prng = new Prng(scenario.seed);
    this.faultPrng = prng.fork();
    this.workloadPrng = prng.fork();
    this.network = new SimNetwork(this.queue, prng.fork(), {
      deliver: (to, message) => this.#deliver(to, message),
      unreachable: (from, to) => this.#unreachable(from, to),
    });
    this.model = new Model(minTtlSeconds(scenario));
    const fail = (what: string): void => this.fail(what, undefined);
    this.raftChecker = new RaftChecker(fail, (entry) => this.#committed(entry));
    this.storeChecker = new StoreChecker(fail, this.model);
    this.#addVoters(prng);
  }

  /** Machines of members that were not removed. */
  get presentMachines(): readonly Machine[] {
    return this.machines.filter((machine) => !machine.isRetired);
  }

  machineOf(id: bigint): Machine | undefined {
    return this.#byId.get(id);
  }

  /** A machine for a member that was added while the cluster runs. */
  addJoiner(id: bigint): Machine {
    const number = this.machines.length + 1;
    const clusterId = this.machines[0]?.clusterId ?? 0n;
    const identity = { number, id, name: `joiner${number}`, clusterId, bootstrap: undefined };
    return this.#addMachine(identity, this.faultPrng);
  }

  /** Removed members that hear nothing any more learn it from a connection that is refused. */
  retireRemoved(): void {
    const present = this.presentMachines;
    for (const { id } of present) {
      const isKnownRemoved = present.some(
        (other) =>
          other.process?.parts?.membership.isRemoved(id) === true &&
          !this.network.isBlocked(id, other.id),
      );
      if (isKnownRemoved) this.#tellRemoved(id);
    }
  }

  /** The member is gone for good; its machine goes with it. */
  retire(machine: Machine): void {
    if (machine.isRetired) return;
    const calmUs = this.isTrouble ? 0 : this.queue.nowUs - this.#calmSinceUs;
    this.#noteIfLast(machine.id);
    if (calmUs < LAST_TWO_CALM_US && this.#lastRemoved.has(machine.id)) {
      // Of two members the one that stays may not know of the removal, or lose what it knows, and
      // then needs the vote of the other: whoever shrinks a cluster so far in the middle of a
      // disaster had better wait until they have met again.
      this.queue.after(REMOVED_STOP_US, () => this.retire(machine));
      return;
    }
    machine.isRetired = true;
    this.trace.add('retired', machine.number);
    machine.crash('kill');
  }

  /** Things go wrong now. */
  get isTrouble(): boolean {
    return this.#isTrouble;
  }

  set isTrouble(isTrouble: boolean) {
    if (this.#isTrouble && !isTrouble) this.#calmSinceUs = this.queue.nowUs;
    this.#isTrouble = isTrouble;
  }

  /** Clients had better ask a lot now. */
  get isTense(): boolean {
    return this.#isTense;
  }

  set isTense(isTense: boolean) {
    if (isTense === this.#isTense) return;
    this.#isTense = isTense;
    if (isTense) this.onTense();
  }

  // ---- the loop

  /** Lets everything happen that is due in the next `spanUs`. Stops at the first failure. */
  async run(spanUs: number): Promise<void> {
    const untilUs = this.queue.nowUs + spanUs;
    const stopHooks = promiseHooks.createHook({ init: noteMicrotasks, settled: noteMicrotasks });
    try {
      await this.#settle();
      while (this.failure === undefined) {
        hasMicrotasks = false;
        const event = this.queue.take(untilUs);
        if (event === undefined) return;
        event.task();
        if (hasMicrotasks) await this.#settle();
      }
    } finally {
      stopHooks();
    }
  }

  get leader(): SimProcess | undefined {
    let found: SimProcess | undefined;
    for (const { process } of this.machines) {
      const raft = process?.parts?.raft;
      if (raft?.role !== 'leader') continue;
      if (found === undefined || raft.currentTerm > (found.parts?.raft.currentTerm ?? 0)) {
        found = process;
      }
    }
    return found;
  }

  fail(what: string, cause: unknown): void {
    if (this.failure !== undefined || cause instanceof SimCrash) return;
    const text = cause instanceof Error ? `${what}: ${cause.stack ?? cause.message}` : what;
    this.failure = cause === undefined ? new Error(text) : new Error(text, { cause });
  }

  /** Registers a request by the id its entry will carry. */
  track(high: number, low: number, request: TrackedRequest): void {
    this.#requests.set(`${high}.${low}`, request);
  }

  // ---- what processes do

  afterTask(process: SimProcess): void {
    if (process.ending !== undefined && process.isAlive) {
      this.stats.crashes++;
      process.machine.crash(process.ending);
      if (process.isRestarting) this.queue.after(RESTART_US, () => process.machine.boot());
      else this.onDown(process.machine);
      return;
    }
    if (this.failure !== undefined) return;
    this.raftChecker.check(process);
    this.storeChecker.check(process);
  }

  observe(process: SimProcess): void {
    if (this.failure === undefined) this.raftChecker.check(process);
  }

  noteCrashPoint(process: SimProcess, name: string): void {
    this.trace.add(name, process.machine.number);
    this.stats.crashPoints.set(name, (this.stats.crashPoints.get(name) ?? 0) + 1);
  }

  loggerOf(process: SimProcess): Logger {
    const { echoLog } = this;
    if (echoLog === undefined) return SILENT_LOGGER;
    const line = (message: string, fields?: unknown): void =>
      echoLog(`${this.queue.nowUs} m${process.machine.number} ${message} ${printable(fields)}`);
    return { debug: line, info: line, warn: line, error: line, fatal: line };
  }

  send(from: SimProcess, message: Message): void {
    this.raftChecker.sent(message);
    this.trace.add(
      MESSAGE_NAMES[message.type] ?? 'message',
      from.machine.number,
      this.#numberOf(message.to),
      message.term,
      message.index,
    );
    this.network.send(from.machine.id, message);
  }

  sendSnapshot(from: SimProcess, message: Message): void {
    const { raft, snapshots } = from.parts.ports;
    const { to } = message;
    const report = (isDelivered: boolean): void =>
      from.run(() => raft.reportSnapshot(to, isDelivered));
    snapshots.openForSend(message, new AbortController().signal).then(
      (outgoing) =>
        this.#carry(from, outgoing, (isDelivered) => {
          from.run(() => outgoing.close());
          report(isDelivered);
        }),
      () => this.queue.after(100_000, () => report(false)),
    );
  }

  #carry(from: SimProcess, { message, chunks }, done: (isDelivered: boolean) => void): void {
    const { snapshot, to } = message;
    this.stats.snapshotsSent++;
    this.trace.add(
      'send snapshot',
      from.machine.number,
      this.#numberOf(to),
      snapshot.metadata.index,
    );
    const delayUs = this.network.bulkDelayUs(from.machine.id, to);
    this.queue.after(delayUs ?? 100_000, () => {
      const process = this.#byId.get(to)?.process;
      if (delayUs === undefined || process?.isServing !== true || process.isSuspended) {
        done(false);
        return;
      }
      const call: OpenCall = { onLost: () => this.queue.after(1000, () => done(false)) };
      process.calls.add(call);
      const end = (isDelivered: boolean): void => {
        if (process.calls.delete(call)) this.queue.after(1000, () => done(isDelivered));
      };
      process.run(() => {
        process.parts.ports.snapshots.receive(message, chunks).then(
          () => end(true),
          (error) => (error.code === 'ENOSPC' ? end(false) : process.onFatal(error)),
        );
      });
    });
  }

  ask<T>(
    from: SimProcess,
    to: bigint,
    ask: (parts: ProcessParts, answer: (value: T | EtcdError) => void) => void,
    done: (answer: T | EtcdError) => void,
    timeoutMs: number = LEADER_QUESTION_MS,
  ): void {
    const { network, queue } = this;
    const delayUs = (): number => network.delayUs() + network.extraUs(from.machine.id, to);
    let isOver = false;
    const back = (answer: T | EtcdError = new EtcdError('notLeader')): void => {
      if (isOver) return;
      isOver = true;
      timeout.isCancelled = true;
      queue.after(delayUs(), () => from.run(() => done(answer)));
    };
    const timeout = queue.after(timeoutMs * 1000, () => back());
    const peer = this.#byId.get(to);
    if (!peer || network.isBlocked(from.machine.id, to) || network.isBlocked(to, from.machine.id)) {
      back();
      return;
    }
    queue.after(delayUs(), () => {
      const { process } = peer;
      if (process?.isServing !== true) {
        back();
        return;
      }
      const call: OpenCall = { onLost: () => back() };
      process.calls.add(call);
      process.run(() =>
        ask(process.parts, (answer) => {
          if (process.ending === undefined && process.calls.delete(call)) back(answer);
        }),
      );
    });
  }

  idOf(url: string): bigint {
    if (!this.#idsByUrl.has(url)) {
      for (const { process } of this.machines) {
        for (const { id, peerUrls } of process?.parts?.membership.members() ?? []) {
          this.#idsByUrl.set(peerUrls[0], id);
        }
      }
    }
    return this.#idsByUrl.get(url) ?? 0n;
  }

  activeSinceMs(process: SimProcess, id: bigint): number | undefined {
    const peer = this.#byId.get(id);
    const own = process.machine;
    if (peer?.process?.isServing !== true) return undefined;
    if (peer.process.isSuspended || process.isSuspended) return undefined;
    if (this.network.isBlocked(own.id, id) || this.network.isBlocked(id, own.id)) return undefined;
    const sinceUs = Math.max(peer.bootedAtUs, own.bootedAtUs);
    return own.clock.monotonicMs() - ((this.queue.nowUs - sinceUs) / 1000) * own.clock.rate;
  }

  onLeft(process: SimProcess): void {
    this.#noteIfLast(process.machine.id);
    process.ending ??= 'kill';
    this.queue.after(0, () => this.retire(process.machine));
  }

  askOthers(from: SimProcess, done: () => void): void {
    this.queue.after(2 * this.network.delayUs(), () => from.run(done));
  }

  onBooted(process: SimProcess): void {
    const { parts, machine } = process;
    this.stats.bootCount++;
    this.raftChecker.booted(process);
    this.trace.add(
      'booted',
      machine.number,
      parts?.storage.position.index,
      parts?.storage.log.lastIndex,
    );
    for (const listener of this.bootListeners) listener(process);
  }

  onAppend(process: SimProcess, log: MemoryLog, entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) return;
    this.trace.add('append', process.machine.number, first.index, first.term, entries.length);
    this.raftChecker.appended(process, log, entries);
    for (const entry of entries) {
      for (const listener of this.appendListeners) listener(process, entry);
    }
  }

  onLeaderChanged(process: SimProcess, state: SoftState): void {
    const term = process.parts?.raft.currentTerm ?? 0;
    const leader = this.#numberOf(state.leader);
    this.trace.add(state.role, process.machine.number, term, leader);
    if (state.role !== 'leader') return;
    this.raftChecker.leads(process);
    for (const listener of this.leaderListeners) listener(process);
  }

  // ---- inside

  #addVoters(prng: Prng): void {
    const identities = Array.from({ length: this.scenario.members }, (_, i) => ({
      name: `member${i + 1}`,
      peerUrls: [`http://member${i + 1}:2380`],
    }));
    const { clusterId, members } = initialCluster(identities, 'simulation');
    const bootstrap = bootstrapLog(members);
    identities.forEach(({ name }, i) => {
      const id = members.find((member) => member.name === name)?.id ?? 0n;
      this.#addMachine({ number: i + 1, id, name, clusterId, bootstrap }, prng);
    });
  }

  #addMachine(identity: Identity, prng: Prng): Machine {
    const machine = new Machine(this, prng.fork(), identity);
    this.machines.push(machine);
    this.#byId.set(identity.id, machine);
    return machine;
  }

  /** Remembers that a removal leaves one voter: all who know may be down when the member goes. */
  #noteIfLast(id: bigint): void {
    const books = this.machines.map(({ process }) => process?.parts?.membership);
    if (
      books.some(
        (membership) => membership?.isRemoved(id) === true && membership.voters().length === 1,
      )
    ) {
      this.#lastRemoved.add(id);
    }
  }

  #numberOf(id: bigint): number {
    return this.#byId.get(id)?.number ?? 0;
  }

  #deliver(to: bigint, message: Message): void {
    const process = this.#byId.get(to)?.process;
    if (process?.isServing !== true || process.isSuspended) {
      this.#unreachable(message.from, to);
      return;
    }
    if (process.parts?.membership.isRemoved(message.from) === true) {
      this.#tellRemoved(message.from);
      return;
    }
    process.run(() => {
      const result = process.parts.node.step(message);
      if (result?.kind === 'ignored' && FORBIDDEN.has(result.reason)) {
        this.fail(`m${process.machine.number} calls a message ${result.reason}`, undefined);
      }
    });
  }

  /** Peers refuse a member that was removed and tell it so. */
  #tellRemoved(id: bigint): void {
    const process = this.#byId.get(id)?.process;
    this.#noteIfLast(id);
    if (process?.isServing === true) process.run(() => process.parts.ports.onRemoved());
    // It cannot start, and whoever removed it takes its machine away.
    else if (process?.parts === undefined) this.retire(this.#byId.get(id));
  }

  #unreachable(from: bigint, to: bigint): void {
    const process = this.#byId.get(from)?.process;
    if (process?.isServing !== true) return;
    process.run(() => {
      process.parts?.raft.reportUnreachable(to);
      if (this.#byId.get(to)?.process?.isServing !== true) process.parts?.raft.reportGone(to);
      process.parts?.node.wake();
    });
  }

  #committed(entry: Entry): void {
    const outcome = this.model.apply(entry);
    this.trace.add('committed', 0, entry.index, entry.term, outcome.revision);
    if (entry.type === EntryType.normal && entry.data.length > 0) {
      const { idHigh, idLow } = decodeRaftRequestEnvelope(entry.data);
      this.#requests.get(`${idHigh}.${idLow}`)?.onCommitted(outcome);
    }
    if (outcome.revoked !== 0n) this.onRevoked(outcome.revoked, entry);
  }

  /** Runs all microtasks. What they did may have ended processes, too. */
  async #settle(): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve));
    for (const { process } of this.machines) if (process !== undefined) this.afterTask(process);
  }
}

/** How long a process takes to execute itself again. */
const RESTART_US = 300_000;

/** How often to look whether the machine of a removed member may go. */
const REMOVED_STOP_US = 1_000_000;

/** The last of two asks for votes within two election timeouts, and may have to ask twice. */
const LAST_TWO_CALM_US = 5_000_000;

/** Answers of raft that no message of this cluster may get. */
const FORBIDDEN: ReadonlySet<string> = new Set(['badType', 'badAddress', 'malformed', 'beyondLog']);

const MESSAGE_NAMES: Readonly<Record<number, string>> = {
  2: 'send MsgProp',
  3: 'send MsgApp',
  4: 'send MsgAppResp',
  5: 'send MsgVote',
  6: 'send MsgVoteResp',
  8: 'send MsgHeartbeat',
  9: 'send MsgHeartbeatResp',
  13: 'send MsgTransferLeader',
  14: 'send MsgTimeoutNow',
  15: 'send MsgReadIndex',
  16: 'send MsgReadIndexResp',
  17: 'send MsgPreVote',
  18: 'send MsgPreVoteResp',
};

function printable(fields: unknown): string {
  if (fields === undefined) return '';
  return JSON.stringify(fields, (_, value: unknown) =>
    typeof value === 'bigint' ? value.toString(16) : value instanceof Error ? value.message : value,
  );
}
