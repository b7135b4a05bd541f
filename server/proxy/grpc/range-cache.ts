// Caches range responses for serializable reads, separately for each token. An entry is evicted
// when a write through this proxy touches its keys. It also expires quickly, because writes may
// bypass the proxy. etcd: server/proxy/grpcproxy/cache, which shares
// responses between callers and keeps them until a write.

import { LRUCache } from 'lru-cache';
import type { Clock } from '../../../lib/base/clock.ts';
import type { RangeRequest } from '../../../lib/proto/gen/rpc.ts';
import { encodeRangeRequest } from '../../../lib/proto/gen/rpc.ts';
import { type KeyRange, latin1, RangeIndex } from './range-index.ts';

export interface CacheLimits {
  readonly entriesMax: number;
  readonly bytesMax: number;
  readonly ageMsMax: number;
}

interface Entry {
  readonly read: CachedRead;
  readonly bytes: Uint8Array;
}

/** A read that is pending, or whose response is cached. */
export interface CachedRead {
  readonly id: string;
  readonly revision: number;
  /** A concurrent write touched its keys, and their order is unknown. */
  isStale: boolean;
}

export class RangeCache {
  readonly #limits: CacheLimits;
  readonly #entries: LRUCache<string, Entry>;
  /** Pending and cached reads that a write can outdate. */
  readonly #reads: RangeIndex<CachedRead> = new RangeIndex();

  constructor(limits: CacheLimits, clock: Pick<Clock, 'monotonicMs'>) {
    this.#limits = limits;
    this.#entries = new LRUCache({
      max: limits.entriesMax,
      maxSize: limits.bytesMax,
      sizeCalculation: ({ read, bytes }) => read.id.length + bytes.length,
      ttl: limits.ageMsMax,
      // Otherwise it reuses the time until a timer fires, which a busy proxy delays.
      ttlResolution: 0,
      perf: { now: () => clock.monotonicMs() },
      dispose: ({ read }) => this.#reads.delete(read),
    });
  }

  get size(): number {
    return this.#entries.size;
  }

  /** The cached response, unless it has expired. */
  get(request: RangeRequest, token: string): Uint8Array | undefined {
    return this.#entries.get(idOf(request, token))?.bytes;
  }

  /** Call before sending the read, and always follow with `end`. */
  begin(request: RangeRequest, token: string): CachedRead {
    const read = { id: idOf(request, token), revision: request.revision, isStale: false };
    // Only a compaction can change the response for a past revision.
    if (read.revision <= 0) this.#reads.add(request, read);
    return read;
  }

  /** Caches nothing if the read failed. */
  end(read: CachedRead, bytes: Uint8Array | undefined): void {
    if (bytes === undefined || read.isStale || bytes.length > this.#limits.bytesMax / 8) {
      this.#reads.delete(read);
      return;
    }
    this.#entries.set(read.id, { read, bytes });
  }

  /** Call after every write, whether or not it succeeded. */
  invalidate(written: KeyRange): void {
    for (const read of this.#reads.overlapping(written)) {
      read.isStale = true;
      this.#reads.delete(read);
      this.#entries.delete(read.id);
    }
  }

  /** Evicts compacted revisions, so that the cluster rejects reads of them. */
  compact(revision: number): void {
    for (const { read } of [...this.#entries.values()]) {
      if (read.revision > 0 && read.revision < revision) this.#entries.delete(read.id);
    }
  }
}

/** A linearizable answer is good for serializable reads too. */
function idOf(request: RangeRequest, token: string): string {
  const bytes = encodeRangeRequest({ ...request, serializable: true });
  return `${token}\n${latin1(bytes)}`;
}
