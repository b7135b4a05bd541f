// Limits the memory of responses that clients have not read yet, across all connections. A read
// checks for room before it starts, and waits if there is none. Connections are admitted
// round-robin, so that none waits for another's hundred requests. Both queued responses and the
// rows of reads in progress count.
//
//   read --hasBudget--> rows (gathered) --> answer (held) --client reads--> gone, admit() lets the next begin
//     +-- no room --> wait ---------------------------------------------------^

import { ADMITTED_AT_ONCE_MAX, READ_BYTES_COUNTED_MIN } from './limits.ts';

/** One connection may use 1/SHARES of the budget, so that a stalled client cannot block others. */
const SHARES = 4;

const CROWDED_RATIO = 1.25;

/** A read that waits for room. */
export interface BudgetWaiter {
  /** True if the response is no longer needed. */
  readonly finished: boolean;
  /** Called when the read may start. */
  onBudget(): void;
}

/** A read in progress. Only this module writes its field. */
export interface BudgetReader {
  gatheredBytes: number;
}

/** The memory held by one connection, one user, or all connections together. */
export class Holdings {
  readonly limitBytes: number;
  /** Responses and rows. */
  heldBytes = 0;
  /** Rows only. */
  gatheredBytes = 0;
  /** The part of the responses that is freed only when their last byte is sent. */
  orderBytes = 0;
  /** Reads in progress, oldest first. */
  readonly readers: Set<BudgetReader> = new Set();

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes;
  }

  get isFull(): boolean {
    return this.heldBytes >= this.limitBytes;
  }

  /** The part that only clients can free, by reading. */
  get unreadBytes(): number {
    return this.heldBytes - this.gatheredBytes - this.orderBytes;
  }

  get isCongested(): boolean {
    return this.unreadBytes >= CROWDED_RATIO * this.limitBytes;
  }

  gather(reader: BudgetReader, moreBytes: number): void {
    this.readers.add(reader);
    this.gatheredBytes += moreBytes;
    this.heldBytes += moreBytes;
  }

  settle(reader: BudgetReader): void {
    this.readers.delete(reader);
    this.gatheredBytes -= reader.gatheredBytes;
    this.heldBytes -= reader.gatheredBytes;
  }

  /**
   * If rows fill the budget, the oldest read continues, since one read must finish first. If
   * responses fill half of it or more, reads wait for clients to consume them.
   */
  mayGrow(reader: BudgetReader): boolean {
    if (!this.isFull) return true;
    if (2 * this.unreadBytes >= this.limitBytes) return false;
    const [oldest] = this.readers;
    return oldest === reader;
  }
}

export class ResponseBudget {
  /** The total of all connections. Used only by ConnectionBudget. */
  readonly all: Holdings;
  /** The number of users that hold memory. Used only by ConnectionBudget. */
  holderCount = 0;
  /** Responses that wait for budget in order to produce their next bytes. */
  blockedFeeds = 0;
  #hasUsers = false;
  /** Connections with waiting reads, in round-robin order. */
  readonly #waiting: ConnectionBudget[] = [];

  constructor(limitBytes: number) {
    this.all = new Holdings(limitBytes);
  }

  /** Bytes of responses and rows in memory. */
  get heldBytes(): number {
    return this.all.heldBytes;
  }

  /** True while a read waits for room. */
  get isWanted(): boolean {
    return this.#waiting.length > 0 || this.blockedFeeds > 0;
  }

  /** Creates the budget of a new connection. */
  open(): ConnectionBudget {
    return new ConnectionBudget(this);
  }

  /** Creates the budget that one user's connections share. */
  openUser(isRoot: boolean): Holdings {
    this.#hasUsers = true;
    return new Holdings(this.all.limitBytes / (isRoot ? 1 : 2));
  }

  /** Starts waiting reads, round-robin across connections, while there is room. */
  admit(): void {
    let inVain = 0;
    for (let begun = 0; begun < ADMITTED_AT_ONCE_MAX && (this.#hasUsers || !this.all.isFull); ) {
      if (inVain >= this.#waiting.length) return;
      const connection = this.#waiting.shift() as ConnectionBudget;
      if (connection.admitOne()) {
        begun++;
        inVain = 0;
      } else {
        inVain++;
      }
      if (connection.isWaiting) this.#waiting.push(connection);
    }
  }

  /** Called by a ConnectionBudget when its first read starts to wait. */
  wait(connection: ConnectionBudget): void {
    this.#waiting.push(connection);
  }
}

/** One connection's share of the budget. */
export class ConnectionBudget {
  readonly #budget: ResponseBudget;
  readonly #all: Holdings;
  readonly #own: Holdings;
  #user: Holdings | undefined = undefined;
  #waiters: BudgetWaiter[] = [];
  #nextWaiter = 0;

  constructor(budget: ResponseBudget) {
    this.#budget = budget;
    this.#all = budget.all;
    this.#own = new Holdings(budget.all.limitBytes / SHARES);
  }

  /** A connection is charged to the first user that makes a call on it. */
  assign(user: Holdings): void {
    if (this.#user !== undefined) return;
    this.#user = user;
    for (const reader of this.#own.readers) user.readers.add(reader);
    user.gatheredBytes += this.#own.gatheredBytes;
    user.orderBytes += this.#own.orderBytes;
    this.#countHolder(this.#own.heldBytes);
    user.heldBytes += this.#own.heldBytes;
  }

  /** True when a read may begin at once. */
  get hasBudget(): boolean {
    return !this.isWaiting && !this.#own.isFull && !this.isFull;
  }

  get isWaiting(): boolean {
    return this.#nextWaiter < this.#waiters.length;
  }

  /** True if so much memory is held that streams must send one message at a time. */
  get isFull(): boolean {
    return this.#user?.isFull === true || (this.#all.isFull && !this.#isModest());
  }

  /** True if a queued or running read is waiting for memory that others hold. */
  get isWanted(): boolean {
    return this.#budget.isWanted || (this.#all.isFull && this.#all.readers.size > 0);
  }

  /** Like `isWanted`, but only if the memory of this connection is part of what others wait for. */
  get isInTheWay(): boolean {
    return this.isWanted && (this.#own.isFull || this.#all.isFull || this.#user?.isFull === true);
  }

  /** A response that has begun goes on after new reads have to wait, so they cannot starve it. */
  get mayFeed(): boolean {
    return !this.#own.isCongested && this.#user?.isCongested !== true && !this.isCrowded;
  }

  /**
   * A higher threshold than the one for reads, so that reads cannot starve work that waits on it.
   */
  get isCrowded(): boolean {
    return this.#all.isCongested && !this.#isModest();
  }

  /** True if even responses to writes, which cannot wait, use too much memory. */
  get isOverfull(): boolean {
    return this.#all.unreadBytes >= 2 * this.#all.limitBytes && !this.#isModest();
  }

  /** True if this connection alone has used up its share. */
  get isOverShare(): boolean {
    return this.#own.unreadBytes >= this.#own.limitBytes;
  }

  /** Calls back, in order, once there is room. */
  await(waiter: BudgetWaiter): void {
    if (!this.isWaiting) this.#budget.wait(this);
    this.#waiters.push(waiter);
  }

  /** Counts a response that the client has not read yet. */
  hold(sizeBytes: number): void {
    this.#own.heldBytes += sizeBytes;
    this.#all.heldBytes += sizeBytes;
    if (this.#user === undefined) return;
    this.#countHolder(sizeBytes);
    this.#user.heldBytes += sizeBytes;
  }

  /**
   * Counts, or with a negative size releases, the order of a sorted response that is being sent. It
   * counts for half of the share at most, or one slow client would keep all other reads waiting.
   */
  holdOrder(orderBytes: number): void {
    const bytesMax = Math.floor(this.#own.limitBytes / 2);
    const sizeBytes = Math.max(-bytesMax, Math.min(bytesMax, orderBytes));
    this.hold(sizeBytes);
    this.#own.orderBytes += sizeBytes;
    this.#all.orderBytes += sizeBytes;
    if (this.#user !== undefined) this.#user.orderBytes += sizeBytes;
  }

  /** Releases a response that was read or dropped. */
  release(sizeBytes: number): void {
    this.hold(-sizeBytes);
  }

  /** Counts the rows that a read has collected. Returns false if the read must pause. */
  mayGrow(reader: BudgetReader, sizeBytes: number): boolean {
    const moreBytes = Math.max(sizeBytes, READ_BYTES_COUNTED_MIN) - reader.gatheredBytes;
    if (moreBytes > 0) {
      this.#own.gather(reader, moreBytes);
      this.#all.gather(reader, moreBytes);
      this.#countHolder(moreBytes);
      this.#user?.gather(reader, moreBytes);
      reader.gatheredBytes += moreBytes;
    }
    if (!this.#own.mayGrow(reader) || this.#user?.mayGrow(reader) === false) return false;
    return this.#all.mayGrow(reader) || this.#isModest();
  }

  /** Releases the rows of a read that has produced its response or was canceled. */
  settle(reader: BudgetReader): void {
    this.#own.settle(reader);
    this.#all.settle(reader);
    this.#countHolder(-reader.gatheredBytes);
    this.#user?.settle(reader);
    reader.gatheredBytes = 0;
  }

  /**
   * Starts the longest-waiting read. Returns false if there is none, or no budget for it.
   */
  admitOne(): boolean {
    while (this.isWaiting && !this.#own.isFull && !this.isFull) {
      const waiter = this.#takeWaiter();
      if (waiter.finished) continue;
      waiter.onBudget();
      return true;
    }
    return false;
  }

  /** A user below an equal share of its limit does not wait for memory that others hold. */
  #isModest(): boolean {
    const user = this.#user;
    return user !== undefined && user.heldBytes * (this.#budget.holderCount + 1) < user.limitBytes;
  }

  /** To be called before the user's bytes change. */
  #countHolder(moreBytes: number): void {
    if (this.#user === undefined) return;
    const { heldBytes } = this.#user;
    this.#budget.holderCount += Number(heldBytes + moreBytes > 0) - Number(heldBytes > 0);
  }

  #takeWaiter(): BudgetWaiter {
    const waiter = this.#waiters[this.#nextWaiter++] as BudgetWaiter;
    if (!this.isWaiting) {
      this.#waiters = [];
      this.#nextWaiter = 0;
    }
    return waiter;
  }
}
