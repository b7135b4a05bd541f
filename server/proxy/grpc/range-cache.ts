// Caches range responses for serializable reads, separately for each token. An entry is evicted
// when a write through this proxy touches its keys. It also expires quickly, because writes may
// bypass the proxy. Pure: the time is passed in. etcd: server/proxy/grpcproxy/cache, which shares
// responses between callers and keeps them until a write.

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
  readonly storedMs: number;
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
  /** Least recently used first. */
  readonly #entries: Map<string, Entry> = new Map();
  /** Pending and cached reads that a write can outdate. */
  readonly #reads: RangeIndex<CachedRead> = new RangeIndex();
  #bytes = 0;

  constructor(limits: CacheLimits) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** The cached response, unless it has expired. */
  get(request: RangeRequest, token: string, nowMs: number): Uint8Array | undefined {
    const id = idOf(request, token);
    const entry = this.#entries.get(id);
    if (entry === undefined) return undefined;
    if (nowMs - entry.storedMs > this.#limits.ageMsMax) {
      this.#remove(id);
      return undefined;
    }
    this.#entries.delete(id);
    this.#entries.set(id, entry);
    return entry.bytes;
  }

  /** Call before sending the read, and always follow with `end`. */
  begin(request: RangeRequest, token: string): CachedRead {
    const read = { id: idOf(request, token), revision: request.revision, isStale: false };
    // Only a compaction can change the response for a past revision.
    if (read.revision <= 0) this.#reads.add(request, read);
    return read;
  }

  /** Caches nothing if the read failed. */
  end(read: CachedRead, bytes: Uint8Array | undefined, nowMs: number): void {
    if (bytes === undefined || read.isStale || bytes.length > this.#limits.bytesMax / 8) {
      this.#reads.delete(read);
      return;
    }
    this.#remove(read.id);
    this.#entries.set(read.id, { read, bytes, storedMs: nowMs });
    this.#bytes += bytes.length;
    for (const oldest of this.#entries.keys()) {
      const isFull = this.#entries.size > this.#limits.entriesMax;
      if (!isFull && this.#bytes <= this.#limits.bytesMax) return;
      this.#remove(oldest);
    }
  }

  /** Call after every write, whether or not it succeeded. */
  invalidate(written: KeyRange): void {
    for (const read of this.#reads.overlapping(written)) {
      read.isStale = true;
      this.#reads.delete(read);
      this.#remove(read.id);
    }
  }

  /** Evicts compacted revisions, so that the cluster rejects reads of them. */
  compact(revision: number): void {
    for (const { read } of this.#entries.values()) {
      if (read.revision > 0 && read.revision < revision) this.#remove(read.id);
    }
  }

  #remove(id: string): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    this.#entries.delete(id);
    this.#reads.delete(entry.read);
    this.#bytes -= entry.bytes.length;
  }
}

/** A linearizable answer is good for serializable reads too. */
function idOf(request: RangeRequest, token: string): string {
  const bytes = encodeRangeRequest({ ...request, serializable: true });
  return `${token}\n${latin1(bytes)}`;
}
