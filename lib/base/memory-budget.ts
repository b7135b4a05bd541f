// Divides a member's memory limit among its caches and buffers. The server applies the result, and
// the operator checks pod limits against the same minimum.

const MIB = 1024 * 1024;

/** Node.js, RocksDB and the smallest budgets take most of this under load. */
export const MEMORY_LIMIT_BYTES_MIN: number = 256 * MIB;

/** RocksDB's default memtable. It needs twice this while one is flushed. */
export const FLUSH_BYTES_MAX: number = 64 * MIB;

/**
 * From this limit on the store keeps RocksDB's default memtable, which needs less processor time.
 */
const ROOMY_LIMIT_BYTES = 1024 * MIB;

export interface MemoryBudget {
  readonly limitBytes: number;
  /** Writes that the store collects in memory before it flushes them to a table. */
  readonly flushBytes: number;
  readonly valueCacheBytes: number;
  /**
   * Applied raft entries kept in memory, and the log between two snapshots, which a start reads.
   */
  readonly raftLogBytes: number;
  /** More raft log, kept only while another member catches up. */
  readonly catchUpBytes: number;
  /** Responses that clients have not read. */
  readonly responseBytes: number;
  /** The largest response. Other large reads wait while it exceeds `responseBytes`. */
  readonly answerBytes: number;
  /** Writes that this member has accepted and not yet applied. */
  readonly proposalBytes: number;
  /** Entries in flight to one follower. */
  readonly inflightBytes: number;
  /** Log that is not in the archive yet. */
  readonly archiveBytes: number;
  /** Parts of a file being uploaded to S3. */
  readonly uploadBytes: number;
  readonly auditBytes: number;
  /** Buffers that wait for the garbage collector; Infinity where V8's own bound is small enough. */
  readonly garbageBytes: number;
  /** When this many threads are busy, further copies of the store run on the event loop. */
  readonly threadCount: number;
}

/** A limit below the minimum gets the budgets of the minimum. */
export function memoryBudgetOf(limitBytes: number): MemoryBudget {
  const share = (parts: number): number =>
    Math.floor(Math.max(limitBytes, MEMORY_LIMIT_BYTES_MIN) / parts);
  return {
    limitBytes,
    flushBytes: limitBytes >= ROOMY_LIMIT_BYTES ? FLUSH_BYTES_MAX : share(32),
    valueCacheBytes: Math.min(32 * MIB, share(32)),
    raftLogBytes: Math.min(64 * MIB, share(32)),
    catchUpBytes: share(8),
    responseBytes: share(8),
    answerBytes: Math.floor(48 * MIB + (share(1) - MEMORY_LIMIT_BYTES_MIN) / 2),
    proposalBytes: share(8),
    inflightBytes: Math.min(256 * MIB, share(32)),
    archiveBytes: Math.min(64 * MIB, share(8) - 16 * MIB),
    uploadBytes: Math.min(48 * MIB, share(16)),
    auditBytes: Math.min(8 * MIB, share(128)),
    garbageBytes: limitBytes > ROOMY_LIMIT_BYTES ? Infinity : share(16),
    threadCount: share(MEMORY_LIMIT_BYTES_MIN),
  };
}
