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
  };
}
