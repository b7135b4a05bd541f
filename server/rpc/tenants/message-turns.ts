// Bounds the messages that all streams of one tenant hand on in a turn of the event loop. Streams
// that have more take turns, and flow control slows down their clients.

import type { Scheduler } from '../../../lib/process/scheduler.ts';
import type { MessageGate, WaitingStream } from '../grpc/types.ts';
import { COST_UNIT_BYTES } from './limits.ts';

/**
 * Stream messages of one user in a turn while others are active, under a millisecond of each kind.
 * Even with turns of 10 ms, that renews 50,000 leases a second.
 */
const TURN_MESSAGES = { renewal: 512, other: 64 } as const;

export type MessageKind = keyof typeof TURN_MESSAGES;

export class MessageTurns implements MessageGate {
  readonly #scheduler: Scheduler;
  readonly #waiting: Set<WaitingStream> = new Set();
  readonly #costMax: number;
  #cost = 0;

  constructor(scheduler: Scheduler, kind: MessageKind) {
    this.#costMax = TURN_MESSAGES[kind];
    this.#scheduler = scheduler;
  }

  get isOpen(): boolean {
    return this.#cost < this.#costMax;
  }

  count(sizeBytes: number): void {
    // Turns are counted only when they matter, which saves a quiet member the callback.
    const wasOpen = this.isOpen;
    this.#cost += 1 + Math.floor(sizeBytes / COST_UNIT_BYTES);
    if (wasOpen && !this.isOpen) this.#scheduler.soon(this.#onTurn);
  }

  wait(stream: WaitingStream): void {
    this.#waiting.add(stream);
  }

  readonly #onTurn = (): void => {
    this.#cost = 0;
    for (const stream of this.#waiting) {
      if (!this.isOpen) return;
      this.#waiting.delete(stream);
      stream.onTurn();
    }
  };
}
