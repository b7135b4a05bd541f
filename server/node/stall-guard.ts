// Acts on a stalled or slow log. Once the others commit much faster, it asks for a handover, and
// fails waiting requests if the disk hangs. While all disks are slow, leadership stays where it is.

import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import type { Clock } from '../../lib/base/clock.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { RawNode } from '../raft/raw-node.ts';
import { LeaseClock } from './lease/lease-clock.ts';
import { LEASE_PAUSE_AFTER_MS } from './limits.ts';
import { StallDetector, type StallState } from './stall-detector.ts';

/** A sync counts as stalled after an election timeout, but no sooner than etcd calls it slow. */
const STALL_MS_MIN = 1000;

/** A leader that takes no renewals defers expiry for this long while the cluster takes writes. */
export const LEASE_PAUSE_WRITES_MS_MAX = 5000;

export interface StallGuardDeps {
  readonly raft: RawNode;
  readonly clock: Clock;
  readonly leaseClock?: Clock;
  readonly logger: Logger;
  readonly failRequests: (error: EtcdError) => void;
}

export class StallGuard {
  readonly leaseClock: LeaseClock;
  /** The member refuses clients for another reason, so it takes no renewals either. */
  isSuspended = false;
  /** Called at each tick of a leader, with the reason for a handover if its log gives one. */
  onLeaderTick: (reason: 'stalled' | 'slow' | undefined) => void = () => undefined;
  readonly #deps: StallGuardDeps;
  readonly #detector: StallDetector;
  #committed = 0;
  /** The first and the latest commit since renewals could last be taken. */
  #pausedWrites: { readonly firstMs: number; readonly lastMs: number } | undefined = undefined;

  constructor(deps: StallGuardDeps, tickMs: number, electionTimeoutMs: number) {
    this.#deps = deps;
    this.#detector = new StallDetector(tickMs, Math.max(electionTimeoutMs, STALL_MS_MIN));
    this.leaseClock = new LeaseClock(deps.clock, deps.leaseClock ?? deps.clock, tickMs);
  }

  get state(): StallState {
    return this.#detector.state;
  }

  /** The disk has long been much slower than those of a quorum. */
  get isSlow(): boolean {
    return this.#detector.isSlow;
  }

  /** True if the log lags so much that a handover may soon be due. */
  get isLagging(): boolean {
    return this.isSlow || this.#detector.waitMs >= STALL_MS_MIN / 2;
  }

  /** How long the current stall has lasted; 0 without one. */
  get stalledMs(): number {
    return this.state === 'healthy' ? 0 : this.#detector.waitMs;
  }

  /** Fails the waiting requests of a member that leaves Raft, since they would only time out. */
  failRequests(): void {
    this.#deps.failRequests(new EtcdError('timeout'));
  }

  /** `isHeld`: a failpoint holds the log back, not the disk. */
  tick(isHeld: boolean): void {
    const { raft } = this.#deps;
    const before = this.state;
    if (!isHeld) this.#detector.tick(raft);
    this.leaseClock.setPaused(this.#defersExpiry());
    if (this.state !== before) this.#onChange(before);
    if (raft.leadingTerm === 0) return;
    const { isOvertaken, isWaiting, isSlow } = this.#detector;
    // Without clients that write, this entry shows how fast the others are.
    if (isWaiting && !isOvertaken && raft.committed === raft.lastIndex) raft.propose([EMPTY_BYTES]);
    // At this moment the members that have the last commit are known to be the fast ones.
    const isBehind = isOvertaken || (isSlow && raft.committed > raft.durableIndex);
    this.onLeaderTick(this.state === 'leftBehind' ? 'stalled' : isBehind ? 'slow' : undefined);
  }

  #defersExpiry(): boolean {
    const { raft, clock } = this.#deps;
    const hasCommitted = raft.committed > this.#committed;
    this.#committed = raft.committed;
    // A renewal is answered once the committed entries are applied, which needs this disk.
    const isBlocked =
      this.#detector.waitMs >= LEASE_PAUSE_AFTER_MS && raft.committed > raft.durableIndex;
    if (!isBlocked && !this.isSuspended) {
      this.#pausedWrites = undefined;
      return false;
    }
    if (hasCommitted) {
      const lastMs = clock.monotonicMs();
      this.#pausedWrites = { firstMs: this.#pausedWrites?.firstMs ?? lastMs, lastMs };
    }
    const { firstMs = 0, lastMs = 0 } = this.#pausedWrites ?? {};
    return lastMs - firstMs < LEASE_PAUSE_WRITES_MS_MAX;
  }

  #onChange(before: StallState): void {
    const { logger } = this.#deps;
    if (this.state === 'healthy') logger.info('the disk responds again');
    if (before === 'healthy') logger.warn('the disk is stalled', { took: `${this.stalledMs}ms` });
    if (this.state !== 'leftBehind') return;
    logger.error(
      'the cluster continues without this member; refusing clients until its disk responds',
    );
    this.failRequests();
  }
}
