// Tracks the readers and the background calls that need a database to stay open.

/** A long-running reader of the database. */
export interface Borrower {
  readonly whenClosed: Promise<void>;
  close(): Promise<void>;
}

export class Borrowers {
  readonly #readers: Set<Borrower> = new Set();
  /** Syncs and other calls that are running on the thread pool. */
  readonly calls: Set<Promise<void>> = new Set();

  /** The number of open readers. */
  get count(): number {
    return this.#readers.size;
  }

  add(borrower: Borrower): void {
    this.#readers.add(borrower);
    void borrower.whenClosed.then(() => this.#readers.delete(borrower));
  }

  /** Keeps a call in `calls` until it settles. */
  track(call: Promise<void>): Promise<void> {
    const tracked = call.finally(() => this.calls.delete(tracked));
    this.calls.add(tracked);
    return tracked;
  }

  /** Waits until all readers have closed. */
  async whenIdle(): Promise<void> {
    for (const borrower of this.#readers) await borrower.whenClosed;
  }

  async closeReaders(): Promise<void> {
    await Promise.all([...this.#readers].map((borrower) => borrower.close()));
  }
}
