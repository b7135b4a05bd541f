// The Lease type and the table of leases by ID.

import type { DueItem } from '../../lib/base/due-heap.ts';

/**
 * Shards of the lease table, a power of two. With a million leases each holds about 4000 and grows
 * in under a millisecond; a single Map would pause for 100 ms.
 */
const LEASE_SHARDS = 256;

/** A follower's leases never expire: only the leader counts down. */
export const FOREVER: number = Number.POSITIVE_INFINITY;

/** The countdown starts when the lessor is next given the time. */
export const NOT_STARTED: number = Number.NaN;

/**
 * `dueMs` is the next check of the lease: its expiry, or the retry time once it was reported as
 * expired.
 */
export interface Lease extends DueItem {
  readonly id: bigint;
  readonly ttlSeconds: number;
  /** The remaining TTL at the last checkpoint, or 0 if there was none since the last renewal. */
  remainingTtlSeconds: number;
  /** NOT_STARTED on a leader until the time is known. A time is valid only during a countdown. */
  expiryMs: number;
  /** First of the attached keys, see KeyTable; -1 when there is none. */
  firstItem: number;
  itemCount: number;
  /** The lease's number in KeyTable; -1 as long as no key was attached. */
  slot: number;
  /** Counts the keys that were attached or detached. */
  changeCount: number;
  /** For each recently checked set of permissions, how many attached keys lie outside it. */
  outside: Map<KeySet, number> | undefined;
  /** Its one place in the leader's schedule of checkpoints, once it has needed one. */
  checkpoint: CheckpointDue | undefined;
}

export interface CheckpointDue extends DueItem {
  readonly lease: Lease;
  /** A checkpoint is on its way through the log, so a renewal must take it back first. */
  isProposed: boolean;
}

/** The keys that a user may access. It must never change. */
export interface KeySet {
  covers(key: Uint8Array, rangeEnd: Uint8Array): boolean;
}

export function createLease(
  id: bigint,
  ttlSeconds: number,
  remainingTtlSeconds: number,
  expiryMs: number,
): Lease {
  return {
    dueMs: 0,
    heapIndex: -1,
    id,
    ttlSeconds,
    remainingTtlSeconds,
    expiryMs,
    firstItem: -1,
    itemCount: 0,
    slot: -1,
    changeCount: 0,
    outside: undefined,
    checkpoint: undefined,
  };
}

/** The duration of a restarted countdown. etcd: lease.go getRemainingTTL. */
export function lifeMs(lease: Lease): number {
  const { remainingTtlSeconds, ttlSeconds } = lease;
  return (remainingTtlSeconds > 0 ? remainingTtlSeconds : ttlSeconds) * 1000;
}

/** All leases by id, in many small maps so that growing never takes long. */
export class LeaseTable {
  readonly #shards: readonly Map<bigint, Lease>[];
  #size = 0;

  constructor() {
    this.#shards = Array.from({ length: LEASE_SHARDS }, () => new Map());
  }

  get size(): number {
    return this.#size;
  }

  get(id: bigint): Lease | undefined {
    return this.#shardOf(id).get(id);
  }

  /** Adds a lease whose id is not in the table. */
  add(lease: Lease): void {
    this.#shardOf(lease.id).set(lease.id, lease);
    this.#size++;
  }

  delete(id: bigint): void {
    if (this.#shardOf(id).delete(id)) this.#size--;
  }

  clear(): void {
    for (const shard of this.#shards) shard.clear();
    this.#size = 0;
  }

  /** All leases in parts, in arbitrary order. V8 copies a million in a few milliseconds. */
  copy(): Lease[][] {
    return this.#shards.map((shard) => [...shard.values()]);
  }

  #shardOf(id: bigint): Map<bigint, Lease> {
    // Ids are made of a counter in their low bits, which spreads them evenly.
    return this.#shards[Number(BigInt.asUintN(32, id)) & (LEASE_SHARDS - 1)] as Map<bigint, Lease>;
  }
}
