// Tracks the receive window of a stream or connection (RFC 9113 section 5.2).

/**
 * Invariant: available + held by the receiver + owed = capacity, where `owed` was consumed but not
 * yet announced. Announcing waits for half of the capacity: one WINDOW_UPDATE per half window.
 */
export class ReceiveWindow {
  #capacityBytes: number;
  #available: number;
  #owed = 0;

  constructor(capacityBytes: number) {
    this.#capacityBytes = capacityBytes;
    this.#available = capacityBytes;
  }

  /** Accounts for received bytes. Returns false if they exceed the window. */
  take(sizeBytes: number): boolean {
    if (sizeBytes > this.#available) return false;
    this.#available -= sizeBytes;
    return true;
  }

  /** Raises the capacity. Returns the increment to announce, or 0. */
  grow(capacityBytes: number): number {
    const increment = Math.max(0, capacityBytes - this.#capacityBytes);
    this.#capacityBytes += increment;
    this.#available += increment;
    return increment;
  }

  /** Releases bytes. Returns the increment to announce now, or 0 to wait for more. */
  giveBack(sizeBytes: number): number {
    this.#owed += sizeBytes;
    if (this.#owed * 2 < this.#capacityBytes) return 0;
    const increment = this.#owed;
    this.#available += increment;
    this.#owed = 0;
    return increment;
  }
}
