// Caches range responses for serializable reads, separately for each token. An entry is evicted
// when a write through this proxy touches its keys. It also expires quickly, because writes may
// bypass the proxy. Pure: the time is passed in. etcd: server/proxy/grpcproxy/cache, which shares
// responses between callers and keeps them until a write.

import { compareBytes } from '../../../lib/base/bytes.ts';
import type { RangeRequest } from '../../../lib/proto/gen/rpc.ts';
import { encodeRangeRequest } from '../../../lib/proto/gen/rpc.ts';
import type { KeyRange } from './leased-keys.ts';

export interface CacheLimits {
  readonly entriesMax: number;
  readonly bytesMax: number;
  readonly ageMsMax: number;
}

interface Entry {
  readonly id: string;
  readonly range: KeyRange;
  /** Only a compaction can change the response for a past revision. */
  readonly revision: number;
  readonly bytes: Uint8Array;
  readonly storedMs: number;
}

/** A pending read. */
export interface CachedRead {
  readonly id: string;
  readonly request: RangeRequest;
  /** A concurrent write touched its keys, and their order is unknown. */
  isStale: boolean;
}

export class RangeCache {
  readonly #limits: CacheLimits;
  /** Least recently used first. */
  readonly #entries: Map<string, Entry> = new Map();
  readonly #reads: Set<CachedRead> = new Set();
  #bytes = 0;

  constructor(limits: CacheLimits) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** The cached response, unless it has expired. */
  get(request: RangeRequest, token: string, nowMs: number): Uint8Array | undefined {
    const entry = this.#entries.get(idOf(request, token));
    if (entry === undefined) return undefined;
    this.#entries.delete(entry.id);
    if (nowMs - entry.storedMs > this.#limits.ageMsMax) {
      this.#bytes -= entry.bytes.length;
      return undefined;
    }
    this.#entries.set(entry.id, entry);
    return entry.bytes;
  }

  /** Call before sending the read, and always follow with `end`. */
  begin(request: RangeRequest, token: string): CachedRead {
    const read = { id: idOf(request, token), request, isStale: false };
    this.#reads.add(read);
    return read;
  }

  /** Caches nothing if the read failed. */
  end(read: CachedRead, bytes: Uint8Array | undefined, nowMs: number): void {
    this.#reads.delete(read);
    if (bytes === undefined || read.isStale || bytes.length > this.#limits.bytesMax / 8) return;
    this.#remove(read.id);
    const { id, request } = read;
    this.#entries.set(id, {
      id,
      range: request,
      revision: request.revision,
      bytes,
      storedMs: nowMs,
    });
    this.#bytes += bytes.length;
    for (const oldest of this.#entries.keys()) {
      const isFull = this.#entries.size > this.#limits.entriesMax;
      if (!isFull && this.#bytes <= this.#limits.bytesMax) return;
      this.#remove(oldest);
    }
  }

  /** Call after every write, whether or not it succeeded. */
  invalidate(written: KeyRange): void {
    for (const { id, range, revision } of this.#entries.values()) {
      if (revision === 0 && overlaps(range, written)) this.#remove(id);
    }
    for (const read of this.#reads) if (overlaps(read.request, written)) read.isStale = true;
  }

  /** Evicts compacted revisions, so that the cluster rejects reads of them. */
  compact(revision: number): void {
    for (const entry of this.#entries.values()) {
      if (entry.revision > 0 && entry.revision < revision) this.#remove(entry.id);
    }
  }

  #remove(id: string): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    this.#entries.delete(id);
    this.#bytes -= entry.bytes.length;
  }
}

/** A linearizable answer is good for serializable reads too. */
function idOf(request: RangeRequest, token: string): string {
  const bytes = encodeRangeRequest({ ...request, serializable: true });
  return `${token}\n${Buffer.from(bytes).toString('latin1')}`;
}

function overlaps(one: KeyRange, other: KeyRange): boolean {
  return endsAfter(one, other.key) && endsAfter(other, one.key);
}

/** True unless the range ends before `key`. An empty end stands for the key alone. */
function endsAfter({ key: first, rangeEnd }: KeyRange, key: Uint8Array): boolean {
  if (rangeEnd.length === 0) return compareBytes(key, first) <= 0;
  if (rangeEnd.length === 1 && rangeEnd[0] === 0) return true;
  return compareBytes(key, rangeEnd) < 0;
}
