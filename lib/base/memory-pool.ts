// Decides who may use memory that clients share, who waits for it, and who yields it. Every limit
// on the memory of requests and responses is one of these pools: see docs/clients.md.
//
//   take --room--> held --resize(0)--> free: those who wait get their turn
//     |             ^ +--behind its pace, and in somebody's way--> onYield
//     +--none--> waiting

import { assert } from './assert.ts';
import { Crowd } from './crowd.ts';
import { type Owner, ROOT_OWNER } from './fair-share.ts';
import {
  LAST_STEP_RATIO,
  MEDIUM_RESPONSE_BYTES,
  OVERDRAWN_RATIO,
  RESERVE_RATIO,
  SLOW_HOLD_TICKS,
  STEP_BYTES,
} from './limits.ts';

/** A connection. Its holds count together, and so do those of its owner. */
export interface Client {
  readonly owner: Owner;
  /** The connection's socket is full, so more memory would not speed it up. */
  readonly isBlocked?: boolean;
}

/** Something whose memory is freed by what its client does. */
export interface Holder {
  /** The bytes that the client has moved since the last call; Infinity while it is not its turn. */
  takeMovedBytes(): number;
  /** Must release or `lapse` the hold. */
  onYield(): void;
}

/** A holder is stalled once it has needed this many ticks for fewer bytes. */
export interface Pace {
  readonly bytes: number;
  readonly ticks: number;
  /** A holder gets more ticks while many others are slow too: see crowd.ts. */
  readonly allowsForCrowds?: boolean;
}

export interface PoolOptions {
  readonly limitBytes: number;
  /** `overflow` is for bytes that cannot wait: the owner with the most loses its oldest. */
  readonly yields: Pace | 'overflow' | 'never';
  /** Runs a task in a later turn. Memory is freed at times when nothing new may start. */
  readonly soon: (task: () => void) => void;
}

/** The memory of one request, response or socket. Only its pool writes its fields. */
export class Hold {
  readonly pool: MemoryPool;
  readonly client: Client;
  readonly holder: Holder | undefined;
  sizeBytes = 0;
  owner: Owner = undefined;
  isLapsed = false;
  idleTicks = 0;
  movedBytes = 0;

  constructor(pool: MemoryPool, client: Client, holder?: Holder) {
    this.pool = pool;
    this.client = client;
    this.holder = holder;
  }

  /**
   * Takes `sizeBytes` in all and returns true, or calls `onRoom` once it has them. From the reserve
   * it gets only `leastBytes`.
   */
  take(sizeBytes: number, onRoom: () => void, leastBytes: number = sizeBytes): boolean {
    return this.pool.take(this, { sizeBytes, leastBytes: Math.min(leastBytes, sizeBytes), onRoom });
  }

  /** Counts bytes that are in memory already, and ends a wait. */
  resize(sizeBytes: number): void {
    this.pool.resize(this, sizeBytes, this.isLapsed && sizeBytes > 0);
  }

  /** Until it is released, it counts only against its own connection. */
  lapse(): void {
    this.pool.resize(this, this.sizeBytes, true);
  }
}

interface Wish {
  readonly sizeBytes: number;
  readonly leastBytes: number;
  readonly onRoom: () => void;
}

const SHORTEST: Wish = { sizeBytes: 1, leastBytes: 1, onRoom: () => undefined };

export class MemoryPool {
  readonly limitBytes: number;
  readonly #options: PoolOptions;
  /** Oldest first. None is empty. */
  readonly #holds: Set<Hold> = new Set();
  readonly #clientBytes: Map<Client, number> = new Map();
  readonly #ownerBytes: Map<Owner, number> = new Map();
  /** Clients in the order in which they were served last. */
  readonly #waiting: Map<Client, Map<Hold, Wish>> = new Map();
  readonly #crowd: Crowd<Client> | undefined;
  #heldBytes = 0;
  #tickCount = 0;
  #isAdmissionDue = false;
  #isNewestNext = false;

  /** The last hold that is admitted may exceed the limit, so none is too large. */
  constructor(options: PoolOptions) {
    this.limitBytes = options.limitBytes;
    this.#options = options;
    const pace = options.yields;
    const hasCrowd = typeof pace !== 'string' && pace.allowsForCrowds === true;
    this.#crowd = hasCrowd ? new Crowd(pace.ticks) : undefined;
  }

  get heldBytes(): number {
    return this.#heldBytes;
  }

  get tickCount(): number {
    return this.#tickCount;
  }

  get isWanted(): boolean {
    return this.#waiting.size > 0;
  }

  /** True when even what need not wait is too much. */
  get isOverdrawn(): boolean {
    return this.#heldBytes >= OVERDRAWN_RATIO * this.limitBytes;
  }

  bytesOf(client: Client): number {
    return this.#clientBytes.get(client) ?? 0;
  }

  /** A connection gets half. So does a user, and n busy users leave 1/(n+1) for a newcomer. */
  hasRoom(client: Client, limitBytes: number = this.limitBytes): boolean {
    const { owner } = client;
    const ownerBytes = owner === ROOT_OWNER ? 0 : (this.#ownerBytes.get(owner) ?? 0);
    return ownerBytes < limitBytes - this.#heldBytes && 2 * this.bytesOf(client) < limitBytes;
  }

  take(hold: Hold, wish: Wish): boolean {
    const { client } = hold;
    const isNext = !this.#isAdmissionDue && !this.#waiting.has(client);
    if ((isNext || this.#mayPass(hold, wish)) && this.#grant(hold, wish)) return true;
    const queue = this.#waiting.get(client) ?? new Map<Hold, Wish>();
    this.#waiting.set(client, queue.set(hold, wish));
    return false;
  }

  resize(hold: Hold, sizeBytes: number, isLapsed: boolean): void {
    const queue = this.#waiting.size === 0 ? undefined : this.#waiting.get(hold.client);
    if (queue?.delete(hold) && queue.size === 0) this.#waiting.delete(hold.client);
    if (sizeBytes === hold.sizeBytes && isLapsed === hold.isLapsed) return;
    if (hold.sizeBytes === 0) this.#begin(hold);
    const moreBytes = (isLapsed ? 0 : sizeBytes) - (hold.isLapsed ? 0 : hold.sizeBytes);
    add(this.#clientBytes, hold.client, sizeBytes - hold.sizeBytes);
    if (hold.owner !== undefined) add(this.#ownerBytes, hold.owner, moreBytes);
    this.#heldBytes += moreBytes;
    hold.sizeBytes = sizeBytes;
    hold.isLapsed = isLapsed;
    if (sizeBytes === 0 && this.#holds.delete(hold)) this.#noteProgress(hold);
    assert(sizeBytes >= 0 && this.#heldBytes >= 0, 'more memory was released than held');
    assert(this.#holds.size > 0 || this.#heldBytes === 0, 'memory is counted that nobody holds');
    if (moreBytes <= 0) this.#planAdmission();
    else if (this.#options.yields === 'overflow') this.#shed();
  }

  /** Ticks, unlike times, do not pass while the event loop is blocked and serves no client. */
  tick(): void {
    this.#tickCount++;
    const pace = this.#options.yields;
    if (typeof pace === 'string') return;
    for (const hold of this.#holds) this.#countTick(hold, pace);
    this.#crowd?.tick();
    if (!this.isWanted && !this.#isOverfull) return;
    // The clients of a crowd may use the reserve again once the crowd has dissolved.
    this.#planAdmission();
    const stallTicks = this.#crowd?.stallTicks ?? pace.ticks;
    const stalled = [...this.#holds].filter(
      (hold) => !hold.isLapsed && hold.idleTicks >= stallTicks,
    );
    for (const hold of stalled.sort((a, b) => b.idleTicks - a.idleTicks)) {
      if (this.#isAdmissionDue) this.#admit();
      if (hold.sizeBytes > 0 && this.#isInTheWay(hold)) this.#evict(hold);
    }
  }

  #countTick(hold: Hold, pace: Pace): void {
    if (hold.holder === undefined || hold.isLapsed) return;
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
    return this.#heldBytes > RESERVE_RATIO * this.limitBytes;
  }

  /** What ends within one step does not wait behind the long responses of its own connection. */
  #mayPass(hold: Hold, wish: Wish): boolean {
    return wish.sizeBytes < STEP_BYTES && this.#hasReserve(hold, wish);
  }

  #grantNext(queue: ReadonlyMap<Hold, Wish>): Wish | undefined {
    for (const [hold, wish] of queue) {
      if (this.#grant(hold, wish)) return wish;
      // Only a shorter one could fare better.
      if (!this.#mayPass(hold, SHORTEST)) break;
    }
    return undefined;
  }

  #grant(hold: Hold, wish: Wish): boolean {
    const hasRoom = this.hasRoom(hold.client);
    if (!hasRoom && !this.#hasReserve(hold, wish)) return false;
    this.resize(hold, hasRoom ? wish.sizeBytes : wish.leastBytes, false);
    return true;
  }

  /** The reserve is for one step of a connection that has kept up, where clients can stall. */
  #hasReserve({ client, sizeBytes: ownBytes }: Hold, { sizeBytes, leastBytes }: Wish): boolean {
    if (typeof this.#options.yields === 'string' || leastBytes > STEP_BYTES) return false;
    const hasKeptUp = this.bytesOf(client) - ownBytes <= MEDIUM_RESPONSE_BYTES;
    const isLastStep = sizeBytes < STEP_BYTES;
    // More memory would not speed up a crowd, and faster clients would have to queue behind it.
    if (!isLastStep && this.#crowd?.includes(client)) return false;
    const ratio = isLastStep ? LAST_STEP_RATIO : RESERVE_RATIO;
    return hasKeptUp && this.hasRoom(client, ratio * this.limitBytes);
  }

  #begin(hold: Hold): void {
    hold.owner = hold.client.owner;
    this.#holds.add(hold);
  }

  #planAdmission(): void {
    if (this.#isAdmissionDue || !this.isWanted) return;
    this.#isAdmissionDue = true;
    this.#options.soon(() => this.#admit());
  }

  #admit(): void {
    this.#isAdmissionDue = false;
    while (this.#admitRound());
  }

  /**
   * Serves each client once. The oldest and the newest alternate, so that none waits for ever, and
   * a newcomer does not wait for a crowd that stalls one by one.
   */
  #admitRound(): boolean {
    const clients = [...this.#waiting.keys()];
    let hasAdmitted = false;
    for (let first = 0; first < clients.length && !this.isOverdrawn; ) {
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

  #isInTheWay({ client, owner }: Hold): boolean {
    if (this.#isOverfull) return true;
    for (const waiter of this.#waiting.keys()) {
      if (waiter.isBlocked === true) continue;
      if (waiter === client) return true;
      // One that has used up its connection's share gains nothing from others.
      if (2 * this.bytesOf(waiter) >= this.limitBytes) continue;
      if (this.#heldBytes >= this.limitBytes || waiter.owner === owner) return true;
    }
    return false;
  }

  #shed(): void {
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
    hold.holder?.onYield();
    // The release of an evicted client's memory is not progress.
    this.#crowd?.remove(hold.client);
    assert(hold.sizeBytes === 0 || hold.isLapsed, 'a holder has yielded and kept its memory');
  }
}

function add<Key>(counts: Map<Key, number>, key: Key, amount: number): void {
  const count = (counts.get(key) ?? 0) + amount;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}
