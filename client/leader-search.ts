// Decides whether the next attempt of a call asks for a member with a leader. Others refuse such an
// attempt before they run it, so even a write can move on. Once all have refused, the call waits
// for the election on any member, or fails if the caller set `requireLeader`.
import { isEtcdError } from '../lib/base/errors.ts';
import type { Connection } from './connection.ts';
import type { ConnectionPool } from './connection-pool.ts';
import { LEADER_SEARCH_MS } from './limits.ts';
import type { CallOptions } from './method.ts';

export function isNoLeader(error: unknown): boolean {
  return isEtcdError(error) && error.code === 'noLeader';
}

export class LeaderSearch {
  /** For the next attempt. */
  requireLeader: boolean;
  readonly #pool: ConnectionPool;
  readonly #isRequired: boolean;
  readonly #refusing: Connection[] = [];
  readonly #searchMs: number;
  #untilMs: number | undefined;

  constructor(pool: ConnectionPool, options: CallOptions, deadlineMs: number) {
    this.#pool = pool;
    // Leaves time for a serializable read, which a member without a leader still serves.
    this.#searchMs = Math.min(LEADER_SEARCH_MS, (deadlineMs - Date.now()) / 3);
    this.#isRequired = options.requireLeader === true;
    this.requireLeader = this.#isRequired || pool.connections.length > 1;
  }

  /** True if `error` is such a refusal. Throws it when a required leader is nowhere to be found. */
  retries(error: unknown, connection: Connection): boolean {
    if (!this.requireLeader || !isNoLeader(error)) return false;
    this.#refusing.push(connection);
    void this.#pool.stalls.examine(connection);
    this.#untilMs ??= Date.now() + this.#searchMs;
    const hasUntried = this.#pool.connections.some(
      (other) =>
        !this.#refusing.includes(other) && (other.ready || other.dialFailure === undefined),
    );
    if (hasUntried && Date.now() < this.#untilMs) return true;
    if (this.#isRequired) throw error;
    this.requireLeader = false;
    return true;
  }
}
