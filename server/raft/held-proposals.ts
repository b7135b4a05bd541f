// Briefly holds other members' proposals during a leadership transfer or while the leader is
// unknown. Senders never retry, so these proposals would otherwise be lost. (etcd-io/raft drops
// them, and their clients time out.)

import type { Message } from './types.ts';

/**
 * Bytes of forwarded proposals held for the next leader: at most a second's worth on a gigabit
 * link.
 */
export const HELD_PROPOSAL_BYTES_MAX: number = 64 * 1024 * 1024;

interface Held {
  readonly message: Message;
  readonly sizeBytes: number;
  ticksLeft: number;
}

const NO_MESSAGES: readonly Message[] = [];

export class HeldProposals {
  #list: Held[] = [];
  #bytes = 0;

  get isEmpty(): boolean {
    return this.#list.length === 0;
  }

  /** Keeps a proposal for `ticks`; false when there is no room. */
  add(message: Message, ticks: number): boolean {
    let sizeBytes = 0;
    for (const entry of message.entries) sizeBytes += entry.data.length;
    if (this.#bytes + sizeBytes > HELD_PROPOSAL_BYTES_MAX) return false;
    this.#bytes += sizeBytes;
    this.#list.push({ message, sizeBytes, ticksLeft: ticks });
    return true;
  }

  /** Removes and returns all proposals, in arrival order. */
  takeAll(): readonly Message[] {
    if (this.#list.length === 0) return NO_MESSAGES;
    const messages = this.#list.map((held) => held.message);
    this.#list = [];
    this.#bytes = 0;
    return messages;
  }

  /** Drops expired proposals. Their clients have timed out or soon will. */
  tick(): void {
    if (this.#list.length === 0) return;
    for (const held of this.#list) {
      held.ticksLeft--;
      if (held.ticksLeft <= 0) this.#bytes -= held.sizeBytes;
    }
    this.#list = this.#list.filter((held) => held.ticksLeft > 0);
  }
}
