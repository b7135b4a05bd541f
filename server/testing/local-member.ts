// A test member in this thread, with the state that survives its restarts: data, clock and faults.
// Arguments and results are plain data, so another thread or process can control it too.

import type { Clock } from '../../lib/base/clock.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { SYSTEM_CLOCK } from '../../lib/process/system-clock.ts';
import { EmbeddedMember } from '../embed/embedded-member.ts';
import { configOf, type ServerFlags } from '../embed/flag-config.ts';
import { MemoryDisk } from '../embed/memory-disk.ts';
import { CallFaults } from './call-faults.ts';
import { erase } from './erase.ts';
import type { FailureCode } from './types.ts';

/** A running member's view of its cluster. IDs are decimal, and "0" means none. */
export interface MemberView {
  readonly id: string;
  readonly leader: string;
  readonly voters: readonly string[];
  /** It leads, and has applied the first entry of its term. */
  readonly isLeading: boolean;
  readonly appliedIndex: number;
}

/** Controls a local or remote member. */
export type MemberControl = Pick<LocalMember, keyof LocalMember>;

export class LocalMember {
  readonly #logger: Logger;
  readonly #disk: MemoryDisk = new MemoryDisk();
  readonly #faults: CallFaults = new CallFaults(() => this.#life?.parts?.host.scheduler);
  readonly #clock: Clock = {
    wallMs: () => SYSTEM_CLOCK.wallMs() + this.#aheadMs,
    monotonicMs: () => SYSTEM_CLOCK.monotonicMs() + this.#aheadMs,
  };
  #aheadMs = 0;
  #unreachable: readonly bigint[] = [];
  #life: EmbeddedMember | undefined = undefined;
  /** The last start or kill. They are serialized so that two members never share the disk. */
  #change: Promise<void> = Promise.resolve();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Kills any running member, starts a new one, and resolves when its ports are open. */
  start(flags: ServerFlags): Promise<void> {
    this.#change = this.kill().then(() => {
      this.#life = new EmbeddedMember({
        config: configOf(flags, 'memory', this.#logger),
        logger: this.#logger,
        disk: this.#disk,
        expiryClock: this.#clock,
        wrapService: (table) => this.#faults.wrap(table),
        reaches: (id) => !this.#unreachable.includes(id),
      });
      return this.#life.whenListening();
    });
    return this.#change;
  }

  kill(): Promise<void> {
    const kill = async (): Promise<void> => await this.#life?.kill();
    this.#change = this.#change.then(kill, kill);
    return this.#change;
  }

  /** Stops the member permanently. */
  close(): Promise<void> {
    return this.kill();
  }

  async whenReady(): Promise<void> {
    await this.#life?.whenReady();
  }

  /** Returns undefined if the member is not running. */
  async view(): Promise<MemberView | undefined> {
    const parts = this.#life?.parts;
    if (parts === undefined) return undefined;
    const { membership, node, lessor } = parts;
    return {
      id: String(membership.localId),
      leader: String(node.leader),
      voters: membership.voters().map(({ id }) => String(id)),
      isLeading: lessor.isPrimary,
      appliedIndex: node.appliedIndex,
    };
  }

  /** Starts an election without waiting for the election timeout. */
  async campaign(): Promise<void> {
    this.#life?.parts?.raft.campaign();
    this.#life?.parts?.node.wake();
  }

  /** Sets the members to which messages are dropped, replacing the previous list. */
  async cutOff(ids: readonly string[]): Promise<void> {
    this.#unreachable = ids.map(BigInt);
  }

  async advance(ms: number): Promise<void> {
    // A new lease's countdown starts only at the first expiry check.
    this.#life?.parts?.node.expireLeases();
    this.#aheadMs += ms;
  }

  /** Begins to revoke expired leases; true when none is left. */
  async expireLeases(): Promise<boolean> {
    const parts = this.#life?.parts;
    parts?.node.expireLeases();
    return parts?.lessor.hasExpired(parts.node.stalls.leaseClock.monotonicMs()) === false;
  }

  async erase(): Promise<boolean> {
    const parts = this.#life?.parts;
    return parts !== undefined && (await erase(parts));
  }

  async failNext(method: string, code: FailureCode): Promise<void> {
    this.#faults.failNext(method, code);
  }

  async delay(method: string, ms: number): Promise<void> {
    this.#faults.delay(method, ms);
  }

  async clearFaults(): Promise<void> {
    this.#faults.clear();
  }
}
