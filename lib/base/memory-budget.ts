// Divides a member's memory limit among its uses. The server applies the result, the manual's table
// is generated from it, and the operator checks pod limits against the same minimum.

const MIB = 1024 * 1024;

/** Node.js, RocksDB and the smallest shares take most of this under load. */
export const MEMORY_LIMIT_BYTES_MIN: number = 256 * MIB;

/** RocksDB's default memtable. It needs twice this while one is flushed. */
export const FLUSH_BYTES_MAX: number = 64 * MIB;

/**
 * From this limit on the store keeps RocksDB's default memtable, which needs less processor time.
 */
const ROOMY_LIMIT_BYTES = 1024 * MIB;

/** Node.js, RocksDB and the watchdog thread, as measured on a member without keys. */
const RUNTIME_BYTES = 60 * MIB;

/** The heap and the buffers of a thread that copies the store. */
const THREAD_BYTES = 20 * MIB;

/** The unreferenced buffers after which V8 collects by itself. */
const V8_GARBAGE_BYTES = 64 * MIB;

/** A flush and two compactions, each of which trains a dictionary for its table. */
const COMPRESSION_BYTES = 48 * MIB;

/** Recommended memory limits are multiples of this size. */
const LIMIT_STEP_BYTES = 128 * MIB;

/** Two parts of S3's smallest size, and the parts that keep several connections busy. */
const SMALL_UPLOAD_BYTES = 10 * MIB;
const LARGE_UPLOAD_BYTES = 48 * MIB;

/** The uses that a busy member has all at once. With the keys, they add up to the limit. */
interface Shares {
  /** Writes that the store collects in memory before it flushes them to a table. */
  readonly flushBytes: number;
  readonly valueCacheBytes: number;
  /**
   * Applied raft entries kept in memory, and the log between two snapshots, which a start reads.
   */
  readonly raftLogBytes: number;
  /** More raft log, kept only while this or another member catches up. */
  readonly catchUpBytes: number;
  /** gRPC requests that have arrived in part, or wait for their turn. */
  readonly requestBytes: number;
  /** Writes that this member has accepted and not yet answered. Further ones wait. */
  readonly writeBytes: number;
  /** Responses that clients have not read, in queues and sockets. Further ones wait. */
  readonly unreadResponseBytes: number;
  /** Log that is not in the archive yet. */
  readonly archiveBytes: number;
  /** Parts of a file being uploaded to S3. */
  readonly uploadBytes: number;
  /** Audit lines that are collected; as many again may be on their way to the disk. */
  readonly auditBytes: number;
  /** Buffers that wait for the garbage collector; Infinity where V8's own bound is small enough. */
  readonly garbageBytes: number;
  /** When this many threads are busy, further copies of the store run on the event loop. */
  readonly threadCount: number;
}

/**
 * Bounds on uses that are rare, or that a share normally keeps far lower. They have no memory of
 * their own: they borrow what the shares leave unused.
 */
interface Ceilings {
  /** Values that one request loads at once, and the blocks that are kept for all lists. */
  readonly loadedBytes: number;
  /** A larger response is read from the store while it is sent, which costs a second pass. */
  readonly builtResponseBytes: number;
  /** The part of `requestBytes` for large requests that have been let in. */
  readonly admittedRequestBytes: number;
  /** Bodies of HTTP requests that have arrived in part. */
  readonly httpRequestBytes: number;
  /** The rows of reads in progress. Further reads wait. */
  readonly readBytes: number;
  /** Writes of any size and origin that are not yet applied. Further ones are refused. */
  readonly proposalBytes: number;
  /** On the leader, the same with the writes that followers have forwarded. */
  readonly uncommittedBytes: number;
  /** Entries in flight to one follower. */
  readonly inflightBytes: number;
  /** The names of the files of an archive without retention. */
  readonly surveyBytes: number;
}

export interface MemoryBudget extends Shares, Ceilings {
  readonly limitBytes: number;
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
    requestBytes: share(8),
    writeBytes: share(32),
    unreadResponseBytes: share(16),
    archiveBytes: Math.min(64 * MIB, share(8) - 16 * MIB),
    uploadBytes: share(16) < LARGE_UPLOAD_BYTES ? SMALL_UPLOAD_BYTES : LARGE_UPLOAD_BYTES,
    auditBytes: Math.min(8 * MIB, share(128)),
    garbageBytes: limitBytes > ROOMY_LIMIT_BYTES ? Infinity : share(16),
    threadCount: share(MEMORY_LIMIT_BYTES_MIN),
    loadedBytes: share(16) - 10 * MIB,
    builtResponseBytes: Math.min(4 * MIB, share(256)),
    admittedRequestBytes: share(32),
    httpRequestBytes: share(8),
    readBytes: share(32),
    proposalBytes: share(8),
    uncommittedBytes: 3 * share(16),
    inflightBytes: Math.min(256 * MIB, share(32)),
    surveyBytes: share(8),
  };
}

export type MemoryUse =
  | 'runtime'
  | 'threads'
  | 'storeWrites'
  | 'compression'
  | 'valueCache'
  | 'raftLog'
  | 'catchUp'
  | 'requests'
  | 'writes'
  | 'responses'
  | 'archive'
  | 'upload'
  | 'audit'
  | 'garbage'
  | 'keys';

/** The memory of each use when its share is full. Indexes and watchers get the rest. */
export function memoryUsesOf(budget: MemoryBudget): Readonly<Record<MemoryUse, number>> {
  const uses = {
    runtime: RUNTIME_BYTES,
    threads: THREAD_BYTES * budget.threadCount,
    storeWrites: 2 * budget.flushBytes,
    compression: budget.flushBytes === FLUSH_BYTES_MAX ? COMPRESSION_BYTES : 0,
    valueCache: budget.valueCacheBytes,
    raftLog: budget.raftLogBytes,
    catchUp: budget.catchUpBytes,
    requests: budget.requestBytes,
    writes: budget.writeBytes,
    responses: budget.unreadResponseBytes,
    archive: budget.archiveBytes,
    upload: budget.uploadBytes,
    audit: 2 * budget.auditBytes,
    garbage: Math.min(budget.garbageBytes, V8_GARBAGE_BYTES),
  };
  const usedBytes = Object.values(uses).reduce((sum, bytes) => sum + bytes);
  return { ...uses, keys: budget.limitBytes - usedBytes };
}

/** The memory needs that follow from a member's data and settings. */
export interface MemoryLoad {
  /** The indexes of keys, blocks and tables. */
  readonly indexBytes: number;
  /** The uses of features that are off. */
  readonly unused: readonly MemoryUse[];
}

/** The shares that may shrink. That causes earlier snapshots, but no refused requests. */
export type LogShares = Pick<MemoryBudget, 'raftLogBytes' | 'catchUpBytes'>;

const LEAST: LogShares = memoryBudgetOf(MEMORY_LIMIT_BYTES_MIN);

/** Shrinks the Raft log's shares, down to their minimum, if the indexes exceed their share. */
export function fitShares(budget: MemoryBudget, load: MemoryLoad): LogShares {
  const lackBytes = Math.max(0, -spareBytes(budget, load));
  const catchUpBytes = Math.max(LEAST.catchUpBytes, budget.catchUpBytes - lackBytes);
  const restBytes = lackBytes - (budget.catchUpBytes - catchUpBytes);
  return {
    catchUpBytes,
    raftLogBytes: Math.max(LEAST.raftLogBytes, budget.raftLogBytes - restBytes),
  };
}

/**
 * The memory limit that the load needs: the current one, or the next that is large enough. The
 * share of requests is left out, since only a flood of uploads fills it.
 */
export function neededLimitBytes(budget: MemoryBudget, load: MemoryLoad): number {
  for (let tried = budget; ;) {
    const fitted = { ...tried, ...fitShares(tried, load) };
    if (spareBytes(fitted, load) + tried.requestBytes >= 0) return tried.limitBytes;
    tried = memoryBudgetOf(LIMIT_STEP_BYTES * Math.floor(tried.limitBytes / LIMIT_STEP_BYTES + 1));
  }
}

function spareBytes(budget: MemoryBudget, { indexBytes, unused }: MemoryLoad): number {
  const uses = memoryUsesOf(budget);
  return unused.reduce((sum, use) => sum + uses[use], uses.keys - indexBytes);
}
