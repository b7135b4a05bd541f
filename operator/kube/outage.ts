// Coordinates the backoff of clients of one server: the first to reconnect wakes the others.
import { pause } from './pause.ts';

export class Outage {
  #end: AbortController = new AbortController();

  /** Resolves after `waitMs`, when the outage ends, or when `signal` is aborted. */
  async wait(waitMs: number, signal: AbortSignal): Promise<void> {
    await pause(waitMs, AbortSignal.any([signal, this.#end.signal]));
  }

  /** Wakes all waiters. Call it only once per reconnection, or the backoff has no effect. */
  over(): void {
    const end = this.#end;
    this.#end = new AbortController();
    end.abort();
  }
}
