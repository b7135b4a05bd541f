// Tracks how much of the log has been handed out for writing and how much is durable, and holds
// messages until the state they depend on is durable.
//
// Writes complete in order, so each is tracked by one number: the index up to which the log is
// durable once it completes. Truncating the log lowers that number in every pending write, which
// makes the overwritten-tail race harmless:
//
//   1. entries 5..6 of term 2 are handed out with token 1
//   2. a leader of term 3 replaces 5; the new 5 is handed out with token 2        -> token 1 now vouches up to 4
//   3. a leader of term 4 brings back 5..6 of term 2, handed out with token 3     -> token 2 now vouches up to 4
//   4. persisted(1): index and term of what completed equal what the log holds, yet the disk is still going to hold
//      the other 5 for a while. Because token 1 vouches up to 4 only, nothing is wrongly taken as durable.
//
// (etcd-io/raft compares terms instead and drops late acknowledgements; see newStorageAppendRespMsg
// there.)

import { broken } from '../../lib/base/assert.ts';
import { type Message, MessageType } from './types.ts';

interface Write {
  readonly token: number;
  /** The log up to here is durable once this write is. */
  durableTo: number;
  /** Released with this write. */
  readonly messages: Message[];
}

const NO_MESSAGES: readonly Message[] = [];

export class Durability {
  /** The current log has been handed out for writing up to this index. */
  #handedOutTo: number;
  /** The current log is on disk up to this index. Invariant: durableTo <= handedOutTo. */
  #durableTo: number;
  /** Pending writes, oldest first. */
  #writes: Write[];
  /** Messages that depend on state not yet included in a Ready. */
  #waiting: Message[];

  constructor(lastIndex: number) {
    this.#handedOutTo = lastIndex;
    this.#durableTo = lastIndex;
    this.#writes = [];
    this.#waiting = [];
  }

  get handedOutTo(): number {
    return this.#handedOutTo;
  }

  get durableTo(): number {
    return this.#durableTo;
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** The token of the oldest pending write, or 0. */
  get oldestToken(): number {
    return this.#writes[0]?.token ?? 0;
  }

  get writeCount(): number {
    return this.#writes.length;
  }

  /** Holds `message` back until all state up to now is durable. */
  wait(message: Message): void {
    const last = this.#waiting.length - 1;
    const previous = this.#waiting[last];
    if (previous !== undefined && covers(message, previous)) {
      // An acknowledgement subsumes the previous one, so one per write is enough.
      if (message.index > previous.index) this.#waiting[last] = message;
      return;
    }
    this.#waiting.push(message);
  }

  /**
   * Records a truncation at `index`. No completed or pending write covers the entries from there
   * on.
   */
  truncated(index: number): void {
    const keep = index - 1;
    if (this.#handedOutTo > keep) this.#handedOutTo = keep;
    if (this.#durableTo > keep) this.#durableTo = keep;
    for (const write of this.#writes) {
      if (write.durableTo > keep) write.durableTo = keep;
    }
  }

  /**
   * The log was replaced by a snapshot: durable up to `index` only when a write with the snapshot
   * completes.
   */
  replaced(index: number): void {
    this.truncated(index);
    this.#handedOutTo = index;
  }

  /**
   * A Ready hands out everything up to `lastIndex`; returns the messages that need not wait for any
   * write.
   */
  handOut(token: number, lastIndex: number, mustSync: boolean): readonly Message[] {
    const waiting = this.#waiting;
    this.#handedOutTo = lastIndex;
    if (mustSync) {
      this.#writes.push({ token, durableTo: lastIndex, messages: waiting });
      this.#waiting = [];
      return NO_MESSAGES;
    }
    if (waiting.length === 0) return NO_MESSAGES;
    this.#waiting = [];
    const newest = this.#writes[this.#writes.length - 1];
    if (newest === undefined) return waiting;
    for (const message of waiting) newest.messages.push(message);
    return NO_MESSAGES;
  }

  /** Marks all writes up to `token` durable and returns the released messages, oldest first. */
  persisted(token: number): readonly Message[] {
    let count = 0;
    let freed: Message[] | undefined;
    for (const write of this.#writes) {
      if (write.token > token) break;
      count++;
      if (write.durableTo > this.#durableTo) this.#durableTo = write.durableTo;
      if (freed === undefined) freed = write.messages;
      else for (const message of write.messages) freed.push(message);
    }
    if (count > 0) this.#writes = this.#writes.slice(count);
    if (this.#durableTo > this.#handedOutTo) {
      broken(`durable up to ${this.#durableTo}, handed out up to ${this.#handedOutTo}`);
    }
    return freed ?? NO_MESSAGES;
  }
}

function covers(message: Message, previous: Message): boolean {
  return (
    message.type === MessageType.appResp &&
    previous.type === MessageType.appResp &&
    !message.reject &&
    !previous.reject &&
    message.to === previous.to &&
    message.term === previous.term
  );
}
