// Tracks the keys leased by this proxy and their cached responses. A response is cached only if no
// write started or finished and no revocation arrived during the read. Pure: the time is passed in.
import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { type KeyRange, latin1, RangeIndex } from './range-index.ts';

/** Maximum leased keys. With the response size limit, they use at most 64 MiB. */
const LEASED_KEYS_MAX = 2048;
const LEASED_ANSWER_BYTES_MAX = 32 * 1024;

/** etcd: client/v3/leasing/cache.go revokeBackoff. */
const LEASING_PAUSE_MS = 2_000;
const LEASING_PAUSE_KEYS_MAX = 4096;

/** The cluster's response for a key. */
export interface LeasedAnswer {
  /** Revision of our ownership entry, or 0 if we do not own the key. */
  readonly revision: number;
  /** The token that the key was read with. */
  readonly token: string;
  readonly bytes: Uint8Array;
}

interface LeasedKey {
  readonly revision: number;
  answer: LeasedAnswer | undefined;
  /** Writes in progress. */
  writeCount: number;
  /** Incremented whenever a write starts or finishes. */
  changeCount: number;
}

/** A pending read that may acquire a key. */
export interface LeaseAttempt {
  readonly id: string;
  readonly changeCount: number;
  /** The entry was revoked or deleted during the read. */
  isRevoked: boolean;
}

export class LeasedKeys {
  readonly #keys: Map<string, LeasedKey> = new Map();
  #index: RangeIndex<LeasedKey> = new RangeIndex();
  /** By key. */
  readonly #attempts: Map<string, Set<LeaseAttempt>> = new Map();
  /** When other proxies revoked each key, oldest first. */
  readonly #revokedMs: Map<string, number> = new Map();

  answer(key: Uint8Array, token: string): Uint8Array | undefined {
    const answer = this.#keys.get(latin1(key))?.answer;
    return answer?.token === token ? answer.bytes : undefined;
  }

  /** False for a while after a revocation, so frequent writers need not revoke every time. */
  mayLease(key: Uint8Array, nowMs: number): boolean {
    const id = latin1(key);
    if (this.#keys.has(id)) return true;
    const isPaused =
      nowMs - (this.#revokedMs.get(id) ?? Number.NEGATIVE_INFINITY) < LEASING_PAUSE_MS;
    return !isPaused && this.#keys.size < LEASED_KEYS_MAX;
  }

  /** Call before sending the read, and always follow with `end`. */
  begin(key: Uint8Array): LeaseAttempt {
    const id = latin1(key);
    const changeCount = this.#keys.get(id)?.changeCount ?? 0;
    const attempt = { id, changeCount, isRevoked: false };
    this.#attempts.set(id, (this.#attempts.get(id) ?? new Set()).add(attempt));
    return attempt;
  }

  /** Caches nothing if the read failed. */
  end(attempt: LeaseAttempt, key: Uint8Array, answer: LeasedAnswer | undefined): void {
    const attempts = this.#attempts.get(attempt.id);
    if (attempts?.delete(attempt) && attempts.size === 0) this.#attempts.delete(attempt.id);
    if (answer === undefined || answer.revision === 0 || attempt.isRevoked) return;
    const { revision } = answer;
    const leased = this.#keys.get(attempt.id) ?? {
      revision,
      answer: undefined,
      writeCount: 0,
      changeCount: 0,
    };
    if (!this.#keys.has(attempt.id)) this.#index.add({ key, rangeEnd: EMPTY_BYTES }, leased);
    this.#keys.set(attempt.id, leased);
    const isCurrent = leased.writeCount === 0 && leased.changeCount === attempt.changeCount;
    if (isCurrent && answer.bytes.length <= LEASED_ANSWER_BYTES_MAX) leased.answer = answer;
  }

  /** Stops serving the ranges locally until the returned function is called. */
  beginWrite(ranges: readonly KeyRange[]): () => void {
    const touched = ranges.flatMap((range) => this.#index.overlapping(range));
    for (const leased of touched) {
      leased.answer = undefined;
      leased.writeCount++;
      leased.changeCount++;
    }
    return () => {
      for (const leased of touched) {
        leased.writeCount--;
        leased.changeCount++;
      }
    };
  }

  /** Revision of our ownership entry, or 0 if we do not own the key. */
  revisionOf(key: Uint8Array): number {
    return this.#keys.get(latin1(key))?.revision ?? 0;
  }

  /** Drops the key if its entry, deleted or about to be, was created at or before `revision`. */
  remove(key: Uint8Array, revision: number): void {
    const id = latin1(key);
    this.#revoke(id);
    const leased = this.#keys.get(id);
    if (leased === undefined || leased.revision > revision) return;
    this.#keys.delete(id);
    this.#index.delete(leased);
  }

  /** Suspends leasing of a key that another proxy has requested. */
  pause(key: Uint8Array, nowMs: number): void {
    const id = latin1(key);
    this.#revokedMs.delete(id);
    this.#revokedMs.set(id, nowMs);
    for (const [oldest, revokedMs] of this.#revokedMs) {
      const isOver = nowMs - revokedMs >= LEASING_PAUSE_MS;
      if (!isOver && this.#revokedMs.size <= LEASING_PAUSE_KEYS_MAX) return;
      this.#revokedMs.delete(oldest);
    }
  }

  clear(): void {
    this.#keys.clear();
    this.#index = new RangeIndex();
    for (const id of this.#attempts.keys()) this.#revoke(id);
  }

  #revoke(id: string): void {
    for (const attempt of this.#attempts.get(id) ?? []) attempt.isRevoked = true;
    this.#attempts.delete(id);
  }
}
