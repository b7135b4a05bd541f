// Keeps the records of a revision while a response is read from them. A pin does not stop a
// compaction from being scheduled, so new reads are refused alike on all members. It only delays
// the deletion on this member, and the node revokes a pin that delays it for too long.

export interface RevisionPin {
  readonly revision: number;
  /** True once the records may be gone. Check it before each read. */
  readonly isLost: boolean;
  release(): void;
}

export class RevisionPins {
  readonly #held: Set<RevisionPin> = new Set();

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
}

class Pin implements RevisionPin {
  readonly revision: number;
  readonly #held: Set<RevisionPin>;

  constructor(revision: number, held: Set<RevisionPin>) {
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
