// Limits the memory of responses that clients have not read yet, over all connections. A read asks
// before it begins and waits for its turn when there is no room; connections take turns, so that
// none waits for another's hundred requests. What is held are answers in queues and the rows of
// reads on their way.
//
//   read --hasRoom--> rows (gathered) --> answer (held) --client reads--> gone, admit() lets the next begin
//     +-- no room --> wait ---------------------------------------------------^

import { ADMITTED_AT_ONCE_MAX, READ_BYTES_COUNTED_MIN } from './limits.ts';

/**
 * Share of the room that one connection may take: clients that do not read leave some to others.
 */
const SHARES = 4;

const CROWDED_RATIO = 1.25;

/** A read that waits. */
export interface RoomWaiter {
  /** True when nobody waits for its answer any more. */
  readonly finished: boolean;
  /** There is room: the read is to begin now. */
  onRoom(): void;
}

/** A read on its way; the room alone writes the field. */
export interface RoomReader {
  gatheredBytes: number;
}

/** What is held, and by whom: of one connection, of one user, or of all together. */
export class Holdings {
  readonly limitBytes: number;
  /** Answers and rows. */
  heldBytes = 0;
  /** Rows alone. */
  gatheredBytes = 0;
  /** Reads on their way, the oldest first. */
  readonly readers: Set<RoomReader> = new Set();

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes;
  }

  get isFull(): boolean {
    return this.heldBytes >= this.limitBytes;
  }

  gather(reader: RoomReader, moreBytes: number): void {
    this.readers.add(reader);
    this.gatheredBytes += moreBytes;
    this.heldBytes += moreBytes;
  }

  settle(reader: RoomReader): void {
    this.readers.delete(reader);
    this.gatheredBytes -= reader.gatheredBytes;
    this.heldBytes -= reader.gatheredBytes;
  }

  /**
   * The oldest read goes on though others fill the room with their rows: one of them must end
   * first. While much of the room is answers, clients will make some by reading.
   */
  mayGrow(reader: RoomReader): boolean {
    if (!this.isFull) return true;
    if (2 * (this.heldBytes - this.gatheredBytes) >= this.limitBytes) return false;
    const [oldest] = this.readers;
    return oldest === reader;
  }
}

export class AnswerRoom {
  /** Of all connections. For ConnectionRoom alone. */
  readonly all: Holdings;
  /** Users who hold anything. For ConnectionRoom alone. */
  holderCount = 0;
  #hasUsers = false;
  /** Connections with reads that wait, in the order of their turns. */
  readonly #waiting: ConnectionRoom[] = [];

  constructor(limitBytes: number) {
    this.all = new Holdings(limitBytes);
  }

  /** Bytes of answers and rows in memory. */
  get heldBytes(): number {
    return this.all.heldBytes;
  }

  /** True while a read waits for room. */
  get isWanted(): boolean {
    return this.#waiting.length > 0;
  }

  /** The room of a new connection. */
  open(): ConnectionRoom {
    return new ConnectionRoom(this);
  }

  /** The part of all connections of one user. */
  openUser(isRoot: boolean): Holdings {
    this.#hasUsers = true;
    return new Holdings(this.all.limitBytes / (isRoot ? 1 : 2));
  }

  /** Lets reads begin that have waited, connection after connection, as far as there is room. */
  admit(): void {
    let inVain = 0;
    for (let begun = 0; begun < ADMITTED_AT_ONCE_MAX && (this.#hasUsers || !this.all.isFull); ) {
      if (inVain >= this.#waiting.length) return;
      const connection = this.#waiting.shift() as ConnectionRoom;
      if (connection.admitOne()) {
        begun++;
        inVain = 0;
      } else {
        inVain++;
      }
      if (connection.isWaiting) this.#waiting.push(connection);
    }
  }

  /** For ConnectionRoom: it has got its first read that waits. */
  wait(connection: ConnectionRoom): void {
    this.#waiting.push(connection);
  }
}

/** The part of one connection. */
export class ConnectionRoom {
  readonly #room: AnswerRoom;
  readonly #all: Holdings;
  readonly #own: Holdings;
  #user: Holdings | undefined = undefined;
  #waiters: RoomWaiter[] = [];
  #nextWaiter = 0;

  constructor(room: AnswerRoom) {
    this.#room = room;
    this.#all = room.all;
    this.#own = new Holdings(room.all.limitBytes / SHARES);
  }

  /** A connection counts for the first user who calls on it. */
  assign(user: Holdings): void {
    if (this.#user !== undefined) return;
    this.#user = user;
    for (const reader of this.#own.readers) user.readers.add(reader);
    user.gatheredBytes += this.#own.gatheredBytes;
    this.#countHolder(this.#own.heldBytes);
    user.heldBytes += this.#own.heldBytes;
  }

  /** True when a read may begin at once. */
  get hasRoom(): boolean {
    return !this.isWaiting && !this.#own.isFull && !this.isFull;
  }

  get isWaiting(): boolean {
    return this.#nextWaiter < this.#waiters.length;
  }

  /**
   * True when all connections together hold so much that streams are to send one message at a time.
   */
  get isFull(): boolean {
    return this.#user?.isFull === true || (this.#all.isFull && !this.#isModest());
  }

  /** True when a read waits for what others hold, whether it has begun or not. */
  get isWanted(): boolean {
    return this.#room.isWanted || (this.#all.isFull && this.#all.readers.size > 0);
  }

  /**
   * True well after reads have begun to wait, so that they cannot starve what waits from here on.
   */
  get isCrowded(): boolean {
    return this.#all.heldBytes >= CROWDED_RATIO * this.#all.limitBytes && !this.#isModest();
  }

  /** True when even what cannot wait, answers to writes, takes too much. */
  get isOverfull(): boolean {
    return this.#all.heldBytes >= 2 * this.#all.limitBytes && !this.#isModest();
  }

  /** Calls back, in order, once there is room. */
  await(waiter: RoomWaiter): void {
    if (!this.isWaiting) this.#room.wait(this);
    this.#waiters.push(waiter);
  }

  /** An answer waits for its client. */
  hold(sizeBytes: number): void {
    this.#own.heldBytes += sizeBytes;
    this.#all.heldBytes += sizeBytes;
    if (this.#user === undefined) return;
    this.#countHolder(sizeBytes);
    this.#user.heldBytes += sizeBytes;
  }

  /** It was read, or dropped. */
  release(sizeBytes: number): void {
    this.hold(-sizeBytes);
  }

  /** Counts the rows of a read so far; false when it is to wait with what it has. */
  mayGrow(reader: RoomReader, sizeBytes: number): boolean {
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

  /** The rows of a read have become its answer, or are not wanted any more. */
  settle(reader: RoomReader): void {
    this.#own.settle(reader);
    this.#all.settle(reader);
    this.#countHolder(-reader.gatheredBytes);
    this.#user?.settle(reader);
    reader.gatheredBytes = 0;
  }

  /**
   * For AnswerRoom: begins the read that waits longest; false when there is none or no room of its
   * own.
   */
  admitOne(): boolean {
    while (this.isWaiting && !this.#own.isFull && !this.isFull) {
      const waiter = this.#takeWaiter();
      if (waiter.finished) continue;
      waiter.onRoom();
      return true;
    }
    return false;
  }

  /** A user below an equal share of its limit does not wait for what others hold. */
  #isModest(): boolean {
    const user = this.#user;
    return user !== undefined && user.heldBytes * (this.#room.holderCount + 1) < user.limitBytes;
  }

  /** To be called before the user's bytes change. */
  #countHolder(moreBytes: number): void {
    if (this.#user === undefined) return;
    const { heldBytes } = this.#user;
    this.#room.holderCount += Number(heldBytes + moreBytes > 0) - Number(heldBytes > 0);
  }

  #takeWaiter(): RoomWaiter {
    const waiter = this.#waiters[this.#nextWaiter++] as RoomWaiter;
    if (!this.isWaiting) {
      this.#waiters = [];
      this.#nextWaiter = 0;
    }
    return waiter;
  }
}
