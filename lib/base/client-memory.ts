// The memory pools for requests and responses, in the order in which a call uses them. They are
// separate so that a call never waits for memory that only its own progress could free.

import { MEDIUM_RESPONSE_BYTES, SMALL_RESPONSE_BYTES } from './limits.ts';
import { type Client, MemoryPool, type PoolOptions } from './memory-pool.ts';

/** The fraction of a pool for one connection's medium responses. Large ones get half. */
const MEDIUM_FRACTION = 0.625;

/** The interval at which pools measure the progress of clients. */
const POOL_TICK_MS = 100;

/**
 * The minimum pace of a reader: 64 KiB in 3 s. That outlasts a few lost packets, and leaves waiting
 * clients part of etcdctl's timeout of 5 s.
 */
export const RESPONSE_PACE = { bytes: 65_536, ticks: 30, allowsForCrowds: true } as const;

/**
 * The minimum pace of an upload, about 1 MB/s. A slower one would block memory for seconds, so it
 * continues without its reservation.
 */
const UPLOAD_PACE = { bytes: 262_144, ticks: 3 } as const;

export const BODY_EVICTED = 'too many unfinished requests';

/** The limit of each pool in bytes. A pool without a limit grants every request at once. */
export type PoolLimits = Partial<
  Readonly<Record<'requests' | 'uploads' | 'writes' | 'reads' | 'responses', number>>
>;

export class ClientMemory {
  /** Bytes of requests that have arrived and are not handled yet. Each hold has an owner. */
  readonly requests: MemoryPool;
  /** Reservations for the full size of large requests. Flow control holds back the others. */
  readonly uploads: MemoryPool;
  /** Writes that are proposed and not yet answered. */
  readonly writes: MemoryPool;
  /** The rows of reads in progress, and the order of sorted ones until they are sent. */
  readonly reads: MemoryPool;
  /** Bytes that clients have not read, in queues and in sockets. */
  readonly responses: MemoryPool;
  #tickedMs: number = Number.NEGATIVE_INFINITY;

  constructor(limits: PoolLimits, soon: PoolOptions['soon']) {
    const pool = (name: keyof PoolLimits, eviction: PoolOptions['eviction']): MemoryPool =>
      new MemoryPool({ limitBytes: limits[name] ?? Number.POSITIVE_INFINITY, eviction, soon });
    this.requests = pool('requests', 'overflow');
    this.uploads = pool('uploads', UPLOAD_PACE);
    this.writes = pool('writes', 'never');
    this.reads = pool('reads', RESPONSE_PACE);
    this.responses = pool('responses', RESPONSE_PACE);
  }

  /** Ticks the pools once per POOL_TICK_MS, however often it is called. */
  tick(nowMs: number): void {
    const tickMs = nowMs - (nowMs % POOL_TICK_MS);
    if (tickMs === this.#tickedMs) return;
    this.#tickedMs = tickMs;
    for (const pool of [this.uploads, this.reads, this.responses]) pool.tick();
  }

  /**
   * The largest response that may be built whole now. A larger one is read from the store while it
   * is sent, and half of the pool is left for those.
   */
  spareBytes(client: Client): number {
    const { responses } = this;
    if (2 * responses.heldBytes < responses.limitBytes) return Number.POSITIVE_INFINITY;
    const isFull =
      responses.isOverdrawn || responses.bytesOf(client) >= MEDIUM_FRACTION * responses.limitBytes;
    return isFull ? SMALL_RESPONSE_BYTES : MEDIUM_RESPONSE_BYTES;
  }
}
