// Flushes connections at the end of each turn, so that a turn's responses share one write per
// connection.

import { setImmediate } from '../../lib/process/real-timers.ts';

/** Writes of SOCKET_BUFFER_BYTES that follow each other within a turn: 2 to 4 ms. */
export const RESUMED_WRITES_MAX = 16;

/** A connection that can flush its pending output. */
export interface PumpedConnection {
  flush(): void;
  /** Its socket has drained, but it must wait for a later turn. */
  onPostponed?(): void;
}

export class SocketPump {
  #dirty: PumpedConnection[] = [];
  #scheduled = false;
  /** Connections resumed in this turn, and those that came too late for it. */
  #resumedCount = 0;
  #waiting: PumpedConnection[] = [];
  readonly #flush: () => void;

  constructor() {
    this.#flush = () => this.flushNow();
  }

  /** Schedules a flush. Call at most once per connection until it is flushed. */
  schedule(connection: PumpedConnection): void {
    this.#dirty.push(connection);
    if (this.#scheduled) return;
    this.#scheduled = true;
    setImmediate(this.#flush);
  }

  /**
   * Called when a socket drains. A fast client can drain without the event loop advancing, so only
   * a few such writes run per turn and the rest are queued in order.
   */
  resume(connection: PumpedConnection): void {
    if (this.#resumedCount++ === 0) setImmediate(() => this.#resumeWaiting());
    if (this.#resumedCount <= RESUMED_WRITES_MAX) connection.flush();
    else {
      this.#waiting.push(connection);
      connection.onPostponed?.();
    }
  }

  /** Flushes all scheduled connections. */
  flushNow(): void {
    this.#scheduled = false;
    while (this.#dirty.length > 0) {
      const batch = this.#dirty;
      this.#dirty = [];
      for (const connection of batch) connection.flush();
    }
  }

  #resumeWaiting(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#resumedCount = 0;
    for (const connection of waiting) this.resume(connection);
  }
}
