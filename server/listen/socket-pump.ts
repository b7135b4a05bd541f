// Owns when output reaches the sockets: each connection with output is noted once, and all of them
// are written at the end of the event-loop turn, so that the answers of one turn share one write
// per connection.

import { setImmediate } from '../../lib/process/real-timers.ts';
import { RESUMED_WRITES_MAX } from './limits.ts';

/** A connection that can write what its engine has waiting. */
export interface PumpedConnection {
  flush(): void;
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

  /** Notes a connection; the caller notes it once until it is flushed. */
  schedule(connection: PumpedConnection): void {
    this.#dirty.push(connection);
    if (this.#scheduled) return;
    this.#scheduled = true;
    setImmediate(this.#flush);
  }

  /**
   * The socket of a connection has room again. A fast client makes room without the loop turning,
   * so a turn has only a few such writes; the others wait for a later one, in order.
   */
  resume(connection: PumpedConnection): void {
    if (this.#resumedCount++ === 0) setImmediate(() => this.#resumeWaiting());
    if (this.#resumedCount <= RESUMED_WRITES_MAX) connection.flush();
    else this.#waiting.push(connection);
  }

  /** Writes everything noted so far. */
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
