// Owns the answers to ranges that the proxy keeps for serializable reads. An answer is given only
// to callers with the token it was read with. It goes when a write through this proxy touches its
// keys, and after a moment in any case: writes on other ways are not seen here. Pure: the time is
// passed in. etcd: server/proxy/grpcproxy/cache, which keeps answers until a write, for all
// callers.
import { compareBytes } from '../../../lib/base/bytes.ts';
import type { RangeRequest } from '../../../lib/proto/gen/rpc.ts';
import { encodeRangeRequest } from '../../../lib/proto/gen/rpc.ts';

export interface CacheLimits {
  readonly entriesMax: number;
  readonly bytesMax: number;
  readonly ageMsMax: number;
}

interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

interface Entry {
  readonly id: string;
  readonly range: KeyRange;
  /** Answers about a past revision change only by a compaction. */
  readonly revision: number;
  readonly bytes: Uint8Array;
  readonly storedMs: number;
}

/** A read under way. */
export interface CachedRead {
  readonly id: string;
  readonly request: RangeRequest;
  /** A write touched its keys meanwhile: nobody knows which of the two was first. */
  isStale: boolean;
}

export class RangeCache {
  readonly #limits: CacheLimits;
  /** The one used last is the last one. */
  readonly #entries: Map<string, Entry> = new Map();
  readonly #reads: Set<CachedRead> = new Set();
  #bytes = 0;

  constructor(limits: CacheLimits) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** The answer to this request, if it is young enough. */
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

  /** To be called before the cluster is asked, and to be ended in any case. */
  begin(request: RangeRequest, token: string): CachedRead {
    const read = { id: idOf(request, token), request, isStale: false };
    this.#reads.add(read);
    return read;
  }

  /** Without an answer nothing is kept. */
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

  /** To be called when a write has ended, however it did. */
  invalidate(written: KeyRange): void {
    for (const { id, range, revision } of this.#entries.values()) {
      if (revision === 0 && overlaps(range, written)) this.#remove(id);
    }
    for (const read of this.#reads) if (overlaps(read.request, written)) read.isStale = true;
  }

  /** What was compacted is the cluster's to refuse. */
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
