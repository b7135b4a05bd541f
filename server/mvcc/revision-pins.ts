// Keeps the records of a revision while a response is read from them. A pin does not stop a
// compaction from being scheduled, so new reads are refused alike on all members. It only delays
// the deletion on this member, for as long as the response keeps a minimum pace.

/**
 * A response that delays a compaction must send this much in each such time: 35 kB/s. Clients take
 * bytes in bursts of up to half their window, which a shorter time would take for a stall.
 */
export const PINNED_BYTES_MIN: number = 2 * 1024 * 1024;
export const PINNED_MS_MAX = 60_000;

export interface RevisionPin {
  readonly revision: number;
  /** True once the records may be gone. Check it before each read. */
  readonly isLost: boolean;
  /** The bytes sent so far. The response that holds the pin updates it. */
  sentBytes: number;
  release(): void;
}

export class RevisionPins {
  readonly #held: Set<Pin> = new Set();

  /** Infinity without a pin. */
  get oldest(): number {
    let oldest = Number.POSITIVE_INFINITY;
    for (const { revision } of this.#held) oldest = Math.min(oldest, revision);
    return oldest;
  }

  /** For MvccStore.pin, which knows that the revision is still there. */
  add(revision: number): RevisionPin {
    const pin = new Pin(revision, this.#held);
    this.#held.add(pin);
    return pin;
  }

  /** Revokes the pins below `revision`, by default all. Returns their number. */
  revoke(revision: number = Number.POSITIVE_INFINITY): number {
    const count = this.#held.size;
    for (const pin of this.#held) if (pin.revision < revision) pin.release();
    return count - this.#held.size;
  }

  /**
   * Revokes the pins below `revision` that are too slow. To be called while a compaction waits. Each
   * pin has its own time, so compactions that are queued share the wait. Returns their number.
   */
  revokeSlow(revision: number, nowMs: number): number {
    const count = this.#held.size;
    for (const pin of this.#held) {
      if (pin.revision >= revision) continue;
      if (pin.dueMs === undefined || pin.sentBytes >= PINNED_BYTES_MIN) {
        pin.dueMs = nowMs + PINNED_MS_MAX;
        pin.sentBytes = 0;
      } else if (nowMs >= pin.dueMs) pin.release();
    }
    return count - this.#held.size;
  }
}

class Pin implements RevisionPin {
  readonly revision: number;
  sentBytes = 0;
  /** Undefined until it delays a compaction. */
  dueMs: number | undefined = undefined;
  readonly #held: Set<Pin>;

  constructor(revision: number, held: Set<Pin>) {
    this.revision = revision;
    this.#held = held;
  }

  get isLost(): boolean {
    return !this.#held.has(this);
  }

  release(): void {
    this.#held.delete(this);
  }
}
