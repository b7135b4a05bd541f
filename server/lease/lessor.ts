// Manages a member's leases and their attached keys. Grants and revocations are replicated, but
// only the leader counts down. There is no clock here: callers pass in monotonic time.
//
// No time is available during apply, so a lease granted on the leader waits in `#fresh` until the
// next call that passes the time, at the latest at the end of the turn. A new leader starts the
// countdowns in steps. Until its step comes, a lease cannot expire, and a renewal starts it early.
// etcd: server/lease/lessor.go.

import type { Backend } from '../../lib/base/backend.ts';
import { EMPTY_BYTES, uint64Bytes } from '../../lib/base/bytes.ts';
import { DueHeap } from '../../lib/base/due-heap.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import { compareMinorVersions } from '../../lib/base/version.ts';
import { type KeyList, KeyTable } from './key-table.ts';
import {
  type CheckpointDue,
  createLease,
  FOREVER,
  type KeySet,
  type Lease,
  LeaseTable,
  lifeMs,
  NOT_STARTED,
} from './lease.ts';
import { decodeLeaseRecord, encodeLeaseRecord } from './lease-record.ts';
import { KEY_SHARDS, LEASE_STEP_COUNT, LEASES_REVOKED_PER_SECOND } from './limits.ts';
import type { LeaseMetrics } from './metrics.ts';
import { spreadExpiries } from './spread.ts';

/** Longest time to live in seconds. etcd: server/lease/lessor.go MaxLeaseTTL. */
const LEASE_TTL_SECONDS_MAX = 9_000_000_000;

/**
 * An expired lease that still exists after this long is reported again, because its revocation was
 * lost. etcd: defaultExpiredleaseRetryInterval.
 */
const EXPIRED_RETRY_MS = 3000;

/**
 * The checkpoint interval. Only leases with a longer TTL are checkpointed. etcd:
 * defaultLeaseCheckpointInterval.
 */
export const CHECKPOINT_INTERVAL_MS: number = 5 * 60 * 1000;

/** Keys of a lease that are visited in one step: about half a millisecond. */
export const WALK_STEP_KEYS = 1000;

/** Checking fewer keys costs less than keeping a count of them. */
const COUNTED_KEYS_MIN = 16;

/**
 * Sets of permissions that a lease keeps a count for. Each costs a lookup when a key is attached.
 */
const COUNTED_SETS_MAX = 32;

/** Memory for a lease without keys, with its record in the store: measured with 200,000. */
const LEASE_BYTES = 550;

/** The outcome of a renewal. */
export type RenewResult =
  | { readonly kind: 'renewed'; readonly ttlSeconds: number }
  /** Unknown, or revoked. */
  | { readonly kind: 'notFound' }
  /** Only the leader renews. */
  | { readonly kind: 'notPrimary' }
  /** Expired but not yet revoked. Retry after the revocation is applied or leadership is lost. */
  | { readonly kind: 'expired' }
  /** A zero checkpoint must be applied first, or the next leader would use the old one. */
  | { readonly kind: 'checkpointed' };

/** Seconds are whole ones, rounded towards zero. */
export interface TimeToLive {
  readonly ttlSeconds: number;
  readonly grantedTtlSeconds: number;
}

/** Leases in no order, with the times at which they end; zeros where those are not known. */
export interface LeaseList {
  readonly ids: readonly bigint[];
  readonly expiriesMs: Float64Array;
}

export interface LeaseCheckpoint {
  readonly id: bigint;
  readonly remainingTtlSeconds: number;
}

export interface LessorOptions {
  /** Shorter TTLs are raised to this; see `minLeaseTtlSeconds`. */
  readonly minTtlSeconds: number;
  /**
   * Whether the leader replicates the remaining TTL of long leases (feature gate LeaseCheckpoint).
   */
  readonly checkpoints: boolean;
  readonly metrics?: LeaseMetrics;
}

/**
 * One and a half election timeouts, so that a lease outlives a change of leader. etcd: server.go
 * minTTL.
 */
export function minLeaseTtlSeconds(electionTicks: number, tickMs: number): number {
  return Math.ceil((Math.floor((3 * electionTicks) / 2) * tickMs) / 1000);
}

/** etcd: lessor.go shouldPersistCheckpoints: members of 3.6 and later all keep them. */
export function keepsLeaseCheckpoints(clusterVersion: string | undefined): boolean {
  return clusterVersion !== undefined && compareMinorVersions(clusterVersion, '3.6.0') >= 0;
}

export class Lessor {
  readonly #backend: Backend;
  readonly #options: LessorOptions;
  readonly #leases: LeaseTable = new LeaseTable();
  #keys: KeyTable = new KeyTable();
  /** On a leader: every lease whose countdown runs. */
  readonly #expiries: DueHeap<Lease> = new DueHeap();
  readonly #checkpoints: DueHeap<CheckpointDue> = new DueHeap();
  /** Granted on this leader since the time was last known. */
  #fresh: Lease[] = [];
  #primary = false;
  /** The rest of a promotion, the time that it adds to each lease, and the time of its step. */
  #promotion: Iterator<undefined, void> | undefined = undefined;
  #extendMs = 0;
  #stepMs = 0;

  constructor(backend: Backend, options: LessorOptions) {
    this.#backend = backend;
    this.#options = options;
    this.restore();
  }

  /** Whether this member counts down. */
  get isPrimary(): boolean {
    return this.#primary;
  }

  get count(): number {
    return this.#leases.size;
  }

  /** The total number of attached keys. */
  get attachedCount(): number {
    return this.#keys.count;
  }

  /** An estimate for the leases and their lists of keys. */
  get memoryBytes(): number {
    return this.count * LEASE_BYTES + this.#keys.memoryBytes;
  }

  has(id: bigint): boolean {
    return this.#leases.get(id) !== undefined;
  }

  grantedTtlSeconds(id: bigint): number | undefined {
    return this.#leases.get(id)?.ttlSeconds;
  }

  // ---- replicated: called while the log is applied, alike on every member

  /**
   * Grants a lease and returns its TTL. Throws leaseNotFound (ID 0), leaseTtlTooLarge or
   * leaseExist.
   */
  grant(id: bigint, ttlSeconds: number): number {
    if (id === 0n) throw new EtcdError('leaseNotFound');
    if (ttlSeconds > LEASE_TTL_SECONDS_MAX) throw new EtcdError('leaseTtlTooLarge');
    if (this.#leases.get(id) !== undefined) throw new EtcdError('leaseExist');
    const granted = Math.max(ttlSeconds, this.#options.minTtlSeconds);
    const lease = createLease(id, granted, 0, this.#primary ? NOT_STARTED : FOREVER);
    this.#leases.add(lease);
    this.#persist(lease);
    if (this.#primary) this.#fresh.push(lease);
    this.#options.metrics?.granted.inc();
    this.#options.metrics?.ttlSeconds.observe(granted);
    return granted;
  }

  /**
   * Revokes a lease and returns its keys, sorted, for the caller to delete. Throws leaseNotFound.
   */
  revoke(id: bigint): Uint8Array[] {
    const lease = this.#mustGet(id);
    const keys = this.#keys.keysOf(lease);
    this.#keys.detachAll(lease);
    this.#leases.delete(id);
    this.#expiries.remove(lease);
    if (lease.checkpoint !== undefined) this.#checkpoints.remove(lease.checkpoint);
    // It may remain in #fresh or in a promotion, which both skip revoked leases.
    this.#backend.delete('lease', uint64Bytes(id));
    this.#options.metrics?.revoked.inc();
    return keys;
  }

  /** Records the remaining TTL, and stores it if `persist`. A running countdown is unaffected. */
  checkpoint(id: bigint, remainingTtlSeconds: number, persist: boolean): void {
    const lease = this.#leases.get(id);
    if (lease === undefined) return;
    lease.remainingTtlSeconds = remainingTtlSeconds;
    if (lease.checkpoint !== undefined) lease.checkpoint.isProposed = false;
    if (persist) this.#persist(lease);
    if (this.#primary) this.#fresh.push(lease);
  }

  /** Attaches a key, taking it from another lease if need be. False when the lease is unknown. */
  attach(key: Uint8Array, id: bigint): boolean {
    const lease = this.#leases.get(id);
    if (lease === undefined) return false;
    this.#keys.attach(key, lease);
    return true;
  }

  /** Detaches a key from that lease, if it is attached to it. */
  detach(key: Uint8Array, id: bigint): void {
    const lease = this.#leases.get(id);
    if (lease !== undefined) this.#keys.detach(key, lease);
  }

  /** The lease a key is attached to; 0n for none. */
  leaseOf(key: Uint8Array): bigint {
    return this.#keys.leaseOf(key)?.id ?? 0n;
  }

  /** The keys attached to a lease, ascending. Throws leaseNotFound. */
  keysOf(id: bigint): Uint8Array[] {
    return this.#keys.keysOf(this.#mustGet(id));
  }

  /** The number of keys attached to a lease, or 0 for an unknown lease. */
  attachedTo(id: bigint): number {
    return this.#leases.get(id)?.itemCount ?? 0;
  }

  /**
   * Appends up to `max` keys of a lease, unordered, starting at the place returned by the previous
   * call, if any. Returns undefined after the last key. Keys must not be attached or detached
   * between calls.
   */
  readKeys(id: bigint, place: number | undefined, max: number, into: KeyList): number | undefined {
    return this.#keys.readKeys(place ?? this.#mustGet(id).firstItem, max, into);
  }

  /** Appends the keys of a lease in steps. Returns false if they changed between two steps. */
  *walkKeys(id: bigint, into: KeyList): Generator<undefined, boolean, void> {
    const lease = this.#mustGet(id);
    const { changeCount } = lease;
    let place = this.#keys.readKeys(lease.firstItem, WALK_STEP_KEYS, into);
    for (; place !== undefined; place = this.#keys.readKeys(place, WALK_STEP_KEYS, into)) {
      yield;
      if (this.#leases.get(id) !== lease || lease.changeCount !== changeCount) return false;
    }
    return true;
  }

  /**
   * How many keys of a lease lie outside a set; undefined if they changed meanwhile. The count is
   * kept up to date from then on, so only the first call visits the keys.
   */
  *countOutside(id: bigint, keys: KeySet): Generator<undefined, number | undefined, void> {
    const lease = this.#mustGet(id);
    const known = lease.outside?.get(keys);
    if (known !== undefined) return known;
    let count = 0;
    const push = (key: Uint8Array): void => {
      if (!keys.covers(key, EMPTY_BYTES)) count++;
    };
    if (!(yield* this.walkKeys(id, { push }))) return undefined;
    if (lease.itemCount < COUNTED_KEYS_MIN) return count;
    if (lease.outside === undefined || lease.outside.size >= COUNTED_SETS_MAX)
      lease.outside = new Map();
    lease.outside.set(keys, count);
    return count;
  }

  /** Whether the result of `countOutside` is cached. */
  isCounted(id: bigint, keys: KeySet): boolean {
    return this.#leases.get(id)?.outside?.has(keys) === true;
  }

  /**
   * Appends a lease's keys from shard `part`, counting from 0, and returns whether more shards
   * follow. Keys may change between calls. Throws leaseNotFound.
   */
  readPart(id: bigint, part: number, into: KeyList): boolean {
    this.#keys.readShard(this.#mustGet(id), part, into);
    return part + 1 < KEY_SHARDS;
  }

  /**
   * Reloads the leases from the backend, as a follower. mvcc reattaches the keys when it restores.
   */
  restore(): void {
    this.demote();
    this.#keys = new KeyTable();
    this.#leases.clear();
    for (const [, value] of this.#backend.entries('lease')) {
      const record = decodeLeaseRecord(value);
      const ttlSeconds = Math.max(record.ttlSeconds, this.#options.minTtlSeconds);
      this.#leases.add(createLease(record.id, ttlSeconds, record.remainingTtlSeconds, FOREVER));
    }
  }

  // ---- local: the leader's countdown

  /**
   * Begins to start the countdowns; `continuePromotion` does the rest. Each lease gets its full or
   * checkpointed TTL, plus `extendMs`.
   */
  promote(extendMs: number, nowMs: number): void {
    this.demote();
    this.#primary = true;
    this.#extendMs = extendMs;
    this.#promotion = spreadExpiries(this.#leases.copy(), (lease, leftMs) => {
      if (this.#leases.get(lease.id) !== lease) return;
      if (!this.#expiries.has(lease)) this.#start(lease, this.#stepMs + leftMs + extendMs);
      if (this.#options.checkpoints) this.#scheduleCheckpoint(lease, this.#stepMs);
    });
    this.continuePromotion(nowMs);
  }

  /** One step of starting the countdowns; true when there is more to do. */
  continuePromotion(nowMs: number): boolean {
    this.#stepMs = nowMs;
    if (this.#promotion?.next().done === true) this.#promotion = undefined;
    return this.#promotion !== undefined;
  }

  /** Stops counting down: nothing expires here until the next promotion. */
  demote(): void {
    this.#primary = false;
    this.#promotion = undefined;
    for (const lease of this.#fresh) lease.expiryMs = FOREVER;
    this.#fresh = [];
    this.#expiries.clear();
    this.#checkpoints.clear();
  }

  /**
   * Keeps a lease from running out while its renewal waits. `cutoffMs`, here and below, is the time
   * by which a lease must have run out to count as expired.
   */
  prolong(id: bigint, nowMs: number, cutoffMs: number): void {
    const lease = this.#leases.get(id);
    if (lease === undefined || !this.#expiries.has(lease)) return;
    const endMs = nowMs + lifeMs(lease);
    if (lease.expiryMs > cutoffMs && lease.expiryMs < endMs) this.#start(lease, endMs);
  }

  /** Starts the countdown over. */
  renew(id: bigint, nowMs: number, cutoffMs: number = nowMs): RenewResult {
    if (!this.#primary) return { kind: 'notPrimary' };
    this.startFresh(nowMs);
    const lease = this.#leases.get(id);
    if (lease === undefined) return { kind: 'notFound' };
    if (this.#hasEnded(lease, cutoffMs)) return { kind: 'expired' };
    const isCheckpointed = lease.remainingTtlSeconds > 0 || lease.checkpoint?.isProposed === true;
    if (this.#options.checkpoints && isCheckpointed) return { kind: 'checkpointed' };
    this.#start(lease, nowMs + lifeMs(lease));
    this.#options.metrics?.renewed.inc();
    return { kind: 'renewed', ttlSeconds: lease.ttlSeconds };
  }

  /**
   * Returns undefined for an unknown lease. The remaining time is meaningful only on the leader.
   */
  timeToLive(id: bigint, nowMs: number, cutoffMs: number = nowMs): TimeToLive | undefined {
    const lease = this.#leases.get(id);
    if (lease === undefined) return undefined;
    // etcd: counts from the grant and rounds down, so it never reports the whole TTL.
    const elapsedMs = Number.isNaN(lease.expiryMs) ? 1 : 0;
    this.startFresh(nowMs);
    const expiryMs = this.#expiryOf(lease, nowMs);
    const leftSeconds = Math.trunc((expiryMs - nowMs - elapsedMs) / 1000);
    // Clients take a negative time for the end of the lease.
    const ttlSeconds = expiryMs > cutoffMs ? Math.max(0, leftSeconds) : leftSeconds;
    return { ttlSeconds, grantedTtlSeconds: lease.ttlSeconds };
  }

  /** The IDs of all leases, in no order. */
  ids(): bigint[] {
    return this.#leases.copy().flatMap((part) => part.map(({ id }) => id));
  }

  /** Lists the leases that exist at its first step. */
  *list(nowMs: number): Generator<undefined, LeaseList, void> {
    this.startFresh(nowMs);
    const ids: bigint[] = [];
    const expiriesMs = new Float64Array(this.count);
    for (const part of this.#leases.copy()) {
      for (const lease of part) {
        if (this.#primary) expiriesMs[ids.length] = this.#expiryOf(lease, nowMs);
        if (ids.push(lease.id) % LEASE_STEP_COUNT === 0) yield;
      }
    }
    return { ids, expiriesMs };
  }

  /**
   * Returns up to `limit` expired leases for the caller to revoke. Any not revoked is returned
   * again after EXPIRED_RETRY_MS. Call every 500 ms.
   */
  expired(
    nowMs: number,
    limit: number = LEASES_REVOKED_PER_SECOND / 2,
    cutoffMs: number = nowMs,
  ): bigint[] {
    const ids: bigint[] = [];
    if (!this.#primary) return ids;
    this.startFresh(nowMs);
    while (ids.length < limit) {
      const lease = this.#expiries.peek();
      if (lease === undefined || lease.dueMs > cutoffMs) break;
      this.#expiries.schedule(lease, nowMs + EXPIRED_RETRY_MS);
      ids.push(lease.id);
    }
    return ids;
  }

  /** Whether any lease has expired but is not yet revoked. Scans all leases. */
  hasExpired(nowMs: number): boolean {
    this.startFresh(nowMs);
    return this.#leases.copy().some((part) => part.some((lease) => this.#hasEnded(lease, nowMs)));
  }

  /** Returns up to `limit` due checkpoints for the caller to propose. */
  dueCheckpoints(nowMs: number, limit: number): LeaseCheckpoint[] {
    const due: LeaseCheckpoint[] = [];
    if (!this.#primary) return due;
    this.startFresh(nowMs);
    while (due.length < limit) {
      const item = this.#checkpoints.peek();
      if (item === undefined || item.dueMs > nowMs) break;
      this.#checkpoints.remove(item);
      const { lease } = item;
      if (lease.expiryMs <= nowMs) continue;
      const remainingTtlSeconds = Math.ceil((lease.expiryMs - nowMs) / 1000);
      item.isProposed = remainingTtlSeconds < lease.ttlSeconds;
      if (item.isProposed) due.push({ id: lease.id, remainingTtlSeconds });
      else if (lease.remainingTtlSeconds > 0) due.push({ id: lease.id, remainingTtlSeconds: 0 });
      // Renewed a moment ago. etcd: such a lease has no checkpoint any more until there is another
      // leader.
      else this.#checkpoints.schedule(item, nowMs + CHECKPOINT_INTERVAL_MS);
    }
    return due;
  }

  /** True if `startFresh` has work to do. */
  get hasFresh(): boolean {
    return this.#fresh.length > 0;
  }

  /** Starts the countdowns and schedules the checkpoints that were waiting for the current time. */
  startFresh(nowMs: number): void {
    if (this.#fresh.length === 0) return;
    for (const lease of this.#fresh) {
      if (this.#leases.get(lease.id) !== lease) continue;
      if (Number.isNaN(lease.expiryMs)) this.#start(lease, nowMs + lifeMs(lease));
      if (this.#options.checkpoints && this.#expiries.has(lease))
        this.#scheduleCheckpoint(lease, nowMs);
    }
    this.#fresh = [];
  }

  #start(lease: Lease, expiryMs: number): void {
    lease.expiryMs = expiryMs;
    this.#expiries.schedule(lease, expiryMs);
  }

  #hasEnded(lease: Lease, cutoffMs: number): boolean {
    return this.#expiries.has(lease) && lease.expiryMs <= cutoffMs;
  }

  /** For a lease that the promotion has yet to start, the earliest time at which it can end. */
  #expiryOf(lease: Lease, nowMs: number): number {
    if (this.#expiries.has(lease)) return lease.expiryMs;
    return this.#primary ? nowMs + lifeMs(lease) + this.#extendMs : FOREVER;
  }

  #scheduleCheckpoint(lease: Lease, nowMs: number): void {
    // A checkpoint that is proposed again can follow a renewal, and understate the remaining time.
    const isOutdated = lease.remainingTtlSeconds > 0 && lease.expiryMs > nowMs + lifeMs(lease);
    if (!isOutdated && lifeMs(lease) <= CHECKPOINT_INTERVAL_MS) return;
    lease.checkpoint ??= { dueMs: 0, heapIndex: -1, lease, isProposed: false };
    if (isOutdated) this.#checkpoints.schedule(lease.checkpoint, nowMs);
    else if (!this.#checkpoints.has(lease.checkpoint))
      this.#checkpoints.schedule(lease.checkpoint, nowMs + CHECKPOINT_INTERVAL_MS);
  }

  #persist(lease: Lease): void {
    const record = encodeLeaseRecord({
      id: lease.id,
      ttlSeconds: lease.ttlSeconds,
      remainingTtlSeconds: lease.remainingTtlSeconds,
    });
    this.#backend.put('lease', uint64Bytes(lease.id), record);
  }

  #mustGet(id: bigint): Lease {
    const lease = this.#leases.get(id);
    if (lease === undefined) throw new EtcdError('leaseNotFound');
    return lease;
  }
}
