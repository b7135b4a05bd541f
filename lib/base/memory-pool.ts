// A pool of memory that clients share. It grants or queues requests for memory, and evicts stalled
// clients. Every limit on the memory of requests and responses is such a pool: see ADR 26.
//
//   take --granted--> held --resize(0)--> released: pending requests are admitted
//     |                ^ +--stalled, and blocking a waiter--> onEvict
//     +--no room--> pending

import { assert } from './assert.ts';
import { Crowd } from './crowd.ts';
import { addCount, type Owner, ROOT_OWNER } from './fair-share.ts';
import { MEDIUM_RESPONSE_BYTES, RESERVE_FACTOR, STEP_BYTES } from './limits.ts';

/**
 * The multiple for a response's last step. It is higher so that long responses cannot crowd out
 * short ones.
 */
const LAST_STEP_FACTOR = 1.875;

/**
 * The multiple of its limit at which a pool admits no waiting request. Only bytes that cannot wait
 * fill it this far.
 */
const OVERDRAWN_FACTOR = 2;

/** A hold is slow once it has been behind its pace for a whole tick. */
const SLOW_HOLD_TICKS = 2;

/**
 * Writes that wait for watchers can fill their pool for seconds. Up to this multiple of it, a
 * connection with no write in progress still gets one in.
 */
const NEWCOMER_FACTOR = 9 / 8;

/** A connection. A pool limits the total of each connection, and of each owner. */
export interface Client {
  readonly owner: Owner;
  /** The connection's socket is full, so more memory would not speed it up. */
  readonly isBlocked?: boolean;
}

/** The user of a hold whose release depends on the client's progress. */
export interface Holder {
  /** The bytes transferred since the last call; Infinity while it waits for the server. */
  takeMovedBytes(): number;
  /** Called on eviction. It must release the hold or call `expireReservation`. */
  onEvict(): void;
}

/** A minimum rate. A holder is stalled once it has moved fewer than `bytes` in `ticks`. */
export interface Pace {
  readonly bytes: number;
  readonly ticks: number;
  /** A holder gets more ticks while many others are slow too: see crowd.ts. */
  readonly allowsForCrowds?: boolean;
}

export interface PoolOptions {
  readonly limitBytes: number;
  /**
   * When holds are evicted: below a pace, on overflow, or never. `overflow` is for bytes that
   * cannot wait, and evicts the oldest hold of the owner with the most bytes.
   */
  readonly eviction: Pace | 'overflow' | 'never';
  /** Runs a task in a later turn, since code that frees memory may not be reentrant. */
  readonly soon: (task: () => void) => void;
}

/** The memory of one request, response or socket. Only its pool writes its fields. */
export class Hold {
  readonly pool: MemoryPool;
  readonly client: Client;
  readonly holder: Holder | undefined;
  sizeBytes = 0;
  owner: Owner = undefined;
  isExpired = false;
  idleTicks = 0;
  movedBytes = 0;

  constructor(pool: MemoryPool, client: Client, holder?: Holder) {
    this.pool = pool;
    this.client = client;
    this.holder = holder;
  }

  /**
   * Grows the hold to `sizeBytes` and returns true, or queues the request and calls `onRoom` when
   * it is granted. A grant from the reserve is only `minBytes`.
   */
  take(sizeBytes: number, onRoom: () => void, minBytes: number = sizeBytes): boolean {
    return this.pool.take(this, { sizeBytes, minBytes: Math.min(minBytes, sizeBytes), onRoom });
  }

  /** Sets the size without waiting, for bytes already in memory. Cancels a pending request. */
  resize(sizeBytes: number): void {
    this.pool.resize(this, sizeBytes, this.isExpired && sizeBytes > 0);
  }

  /** Stops charging the hold to the pool and the owner. Its connection is still charged. */
  expireReservation(): void {
    this.pool.resize(this, this.sizeBytes, true);
  }
}

interface PendingRequest {
  readonly sizeBytes: number;
  readonly minBytes: number;
  readonly onRoom: () => void;
}

const SMALLEST_REQUEST: PendingRequest = { sizeBytes: 1, minBytes: 1, onRoom: () => undefined };

export class MemoryPool {
  readonly limitBytes: number;
  readonly #options: PoolOptions;
  /** The holds that are not empty, oldest first. */
  readonly #holds: Set<Hold> = new Set();
  readonly #clientBytes: Map<Client, number> = new Map();
  readonly #ownerBytes: Map<Owner, number> = new Map();
  /** The pending requests of each client, least recently served client first. */
  readonly #waiting: Map<Client, Map<Hold, PendingRequest>> = new Map();
  readonly #crowd: Crowd<Client> | undefined;
  #heldBytes = 0;
  #tickCount = 0;
  #isAdmissionDue = false;
  #isNewestNext = false;

  /** The last admitted hold may exceed the limit, so a request of any size can be granted. */
  constructor(options: PoolOptions) {
    this.limitBytes = options.limitBytes;
    this.#options = options;
    const pace = options.eviction;
    const hasCrowd = typeof pace !== 'string' && pace.allowsForCrowds === true;
    this.#crowd = hasCrowd ? new Crowd(pace.ticks) : undefined;
  }

  get heldBytes(): number {
    return this.#heldBytes;
  }

  get tickCount(): number {
    return this.#tickCount;
  }

  get hasWaiters(): boolean {
    return this.#waiting.size > 0;
  }

  /** True when the pool holds twice its limit. No waiting request is admitted then. */
  get isOverdrawn(): boolean {
    return this.#heldBytes >= OVERDRAWN_FACTOR * this.limitBytes;
  }

  bytesOf(client: Client): number {
    return this.#clientBytes.get(client) ?? 0;
  }

  /**
   * True if the client is within its share. A connection or a user may hold half of the pool, and n
   * busy users leave 1/(n+1) for a newcomer.
   */
  hasRoom(client: Client, limitBytes: number = this.limitBytes): boolean {
    const { owner } = client;
    const ownerBytes = owner === ROOT_OWNER ? 0 : (this.#ownerBytes.get(owner) ?? 0);
    return ownerBytes < limitBytes - this.#heldBytes && 2 * this.bytesOf(client) < limitBytes;
  }

  take(hold: Hold, request: PendingRequest): boolean {
    const { client } = hold;
    const isNext = !this.#isAdmissionDue && !this.#waiting.has(client);
    if ((isNext || this.#mayOvertake(hold, request)) && this.#grant(hold, request)) return true;
    const queue = this.#waiting.get(client) ?? new Map<Hold, PendingRequest>();
    this.#waiting.set(client, queue.set(hold, request));
    return false;
  }

  resize(hold: Hold, sizeBytes: number, isExpired: boolean): void {
    const queue = this.#waiting.size === 0 ? undefined : this.#waiting.get(hold.client);
    if (queue?.delete(hold) && queue.size === 0) this.#waiting.delete(hold.client);
    if (sizeBytes === hold.sizeBytes && isExpired === hold.isExpired) return;
    if (hold.sizeBytes === 0) this.#begin(hold);
    const moreBytes = (isExpired ? 0 : sizeBytes) - (hold.isExpired ? 0 : hold.sizeBytes);
    addCount(this.#clientBytes, hold.client, sizeBytes - hold.sizeBytes);
    if (hold.owner !== undefined) addCount(this.#ownerBytes, hold.owner, moreBytes);
    this.#heldBytes += moreBytes;
    hold.sizeBytes = sizeBytes;
    hold.isExpired = isExpired;
    if (sizeBytes === 0 && this.#holds.delete(hold)) this.#noteProgress(hold);
    assert(sizeBytes >= 0 && this.#heldBytes >= 0, 'more memory was released than held');
    assert(this.#holds.size > 0 || this.#heldBytes === 0, 'memory is counted that nobody holds');
    if (moreBytes <= 0) this.#scheduleAdmission();
    else if (this.#options.eviction === 'overflow') this.#evictOverflow();
  }

  /**
   * Measures progress and evicts stalled holds. It counts ticks instead of time, so that a blocked
   * event loop makes no client look stalled.
   */
  tick(): void {
    this.#tickCount++;
    const pace = this.#options.eviction;
    if (typeof pace === 'string') return;
    for (const hold of this.#holds) this.#countTick(hold, pace);
    this.#crowd?.tick();
    if (!this.hasWaiters && !this.#isOverfull) return;
    // The clients of a crowd may use the reserve again once the crowd has dissolved.
    this.#scheduleAdmission();
    const stallTicks = this.#crowd?.stallTicks ?? pace.ticks;
    const stalled = [...this.#holds].filter(
      (hold) => !hold.isExpired && hold.idleTicks >= stallTicks,
    );
    for (const hold of stalled.sort((a, b) => b.idleTicks - a.idleTicks)) {
      if (this.#isAdmissionDue) this.#admit();
      if (hold.sizeBytes > 0 && this.#blocksWaiter(hold)) this.#evict(hold);
    }
  }

  #countTick(hold: Hold, pace: Pace): void {
    if (hold.holder === undefined || hold.isExpired) return;
    hold.movedBytes += hold.holder.takeMovedBytes();
    if (hold.movedBytes < pace.bytes) hold.idleTicks++;
    else this.#noteProgress(hold);
  }

  #noteProgress(hold: Hold): void {
    if (hold.idleTicks >= SLOW_HOLD_TICKS) this.#crowd?.add(hold.client, hold.idleTicks);
    hold.idleTicks = 0;
    hold.movedBytes = 0;
  }

  get #isOverfull(): boolean {
    return this.#heldBytes > RESERVE_FACTOR * this.limitBytes;
  }

  /** A response that fits in one step may overtake longer responses of the same connection. */
  #mayOvertake(hold: Hold, request: PendingRequest): boolean {
    return request.sizeBytes < STEP_BYTES && this.#mayUseReserve(hold, request);
  }

  #grantNext(queue: ReadonlyMap<Hold, PendingRequest>): PendingRequest | undefined {
    for (const [hold, request] of queue) {
      if (this.#grant(hold, request)) return request;
      // Stop early if even the smallest request would be refused.
      if (!this.#mayOvertake(hold, SMALLEST_REQUEST)) break;
    }
    return undefined;
  }

  #grant(hold: Hold, request: PendingRequest): boolean {
    const hasRoom = this.hasRoom(hold.client);
    if (!hasRoom && !this.#mayUseReserve(hold, request)) return false;
    this.resize(hold, hasRoom ? request.sizeBytes : request.minBytes, false);
    return true;
  }

  /**
   * True if the request may use the reserve above the limit, which grants one step to a connection
   * that holds little memory. Without eviction, it is only for a connection that holds none.
   */
  #mayUseReserve(
    { client, sizeBytes: ownBytes }: Hold,
    { sizeBytes, minBytes }: PendingRequest,
  ): boolean {
    const { eviction } = this.#options;
    if (eviction === 'overflow' || minBytes > STEP_BYTES) return false;
    if (eviction === 'never')
      return this.bytesOf(client) === 0 && this.hasRoom(client, NEWCOMER_FACTOR * this.limitBytes);
    const hasKeptUp = this.bytesOf(client) - ownBytes <= MEDIUM_RESPONSE_BYTES;
    const isLastStep = sizeBytes < STEP_BYTES;
    // More memory would not speed up a crowd, and faster clients would have to queue behind it.
    if (!isLastStep && this.#crowd?.includes(client)) return false;
    const ratio = isLastStep ? LAST_STEP_FACTOR : RESERVE_FACTOR;
    return hasKeptUp && this.hasRoom(client, ratio * this.limitBytes);
  }

  #begin(hold: Hold): void {
    hold.owner = hold.client.owner;
    this.#holds.add(hold);
  }

  #scheduleAdmission(): void {
    if (this.#isAdmissionDue || !this.hasWaiters) return;
    this.#isAdmissionDue = true;
    this.#options.soon(() => this.#admit());
  }

  #admit(): void {
    this.#isAdmissionDue = false;
    while (this.#admitRound());
  }

  /**
   * Grants at most one request of each client. It alternates between the oldest and the newest
   * client, so that none starves, and a newcomer need not wait for a queue of stalled clients.
   */
  #admitRound(): boolean {
    const clients = [...this.#waiting.keys()];
    let hasAdmitted = false;
    for (let first = 0; first < clients.length && !this.isOverdrawn;) {
      const client = (this.#isNewestNext ? clients.pop() : clients[first++]) as Client;
      const queue = this.#waiting.get(client);
      const next = queue && this.#grantNext(queue);
      if (queue === undefined || next === undefined) continue;
      if (this.#waiting.delete(client)) this.#waiting.set(client, queue);
      this.#isNewestNext = !this.#isNewestNext;
      hasAdmitted = true;
      next.onRoom();
    }
    return hasAdmitted;
  }

  #blocksWaiter({ client, owner }: Hold): boolean {
    if (this.#isOverfull) return true;
    for (const waiter of this.#waiting.keys()) {
      if (waiter.isBlocked === true) continue;
      if (waiter === client) return true;
      // Evicting other clients cannot help a waiter that has used up its connection's share.
      if (2 * this.bytesOf(waiter) >= this.limitBytes) continue;
      if (this.#heldBytes >= this.limitBytes || waiter.owner === owner) return true;
    }
    return false;
  }

  #evictOverflow(): void {
    while (this.#heldBytes > this.limitBytes) {
      const [largest] = [...this.#ownerBytes].reduce((a, b) => (b[1] > a[1] ? b : a));
      for (const hold of this.#holds) {
        if (hold.owner !== largest) continue;
        this.#evict(hold);
        break;
      }
    }
  }

  #evict(hold: Hold): void {
    hold.holder?.onEvict();
    // The release of an evicted client's memory is not progress.
    this.#crowd?.remove(hold.client);
    assert(hold.sizeBytes === 0 || hold.isExpired, 'a holder was evicted and kept its memory');
  }
}
