// Serializes contenders within a process. Those of one session share a key in etcd, so the server
// cannot tell them apart.
import { within } from './within.ts';

export class Turns {
  /** By name; resolves when the current turn ends. */
  readonly #taken: Map<string, Promise<void>> = new Map();

  isTaken(name: string): boolean {
    return this.#taken.has(name);
  }

  /** Waits for the turn, and returns the function that ends it, to be called once. */
  async take(name: string, signal: AbortSignal): Promise<() => void> {
    for (let other = this.#taken.get(name); other !== undefined; other = this.#taken.get(name)) {
      await within(other, signal);
    }
    const { promise: ended, resolve: wake } = Promise.withResolvers<void>();
    this.#taken.set(name, ended);
    return () => {
      this.#taken.delete(name);
      wake();
    };
  }
}
