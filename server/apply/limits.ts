// Limits on the work in one read or apply step, and on response size.

/** Keys visited in a step, at about 0.1 us each. */
export const READ_SLICE_KEYS = 5000;

/**
 * Values loaded per step. Sizes are unknown in advance, and the largest take 1 ms each. This is
 * also RocksDB's lookup batch size.
 */
export const READ_SLICE_VALUES = 32;

/** Target bytes per step of a range, once the size of its values is known. */
export const READ_SLICE_BYTES: number = 256 * 1024;

/** Maximum size of a chunk of a streamed range, regardless of the estimate. */
export const CHUNK_BYTES_MAX: number = 4 * 1024 * 1024;

/** Memory per selected row. */
export const ROW_BYTES = 32;

/** Rows sorted per step: 0.03 us each for numbers, 0.2 us for long values. */
export const SORT_SLICE_ROWS = 10_000;

/** Bytes that a step of a sort by value may compare, at 0.2 ms a megabyte. */
export const SORT_SLICE_BYTES: number = 4 * 1024 * 1024;

/**
 * The largest limit served by a partial sort. Each insertion shifts the retained rows, which takes
 * 0.1 us.
 */
export const TOP_ROWS_MAX = 1000;

/** Length of the initial insertion-sorted runs. It saves four merge passes. */
export const SORT_RUN_ROWS = 16;

/** etcd: server/etcdserver/api/v3rpc/grpc.go maxSendBytes. Loading stops at this size too. */
export const RESPONSE_BYTES_MAX = 0x7fff_ffff;

/** Maximum keys for a command applied without steps: 2 ms to read, 5 ms to delete. */
export const APPLY_ROWS_MAX = 1000;

/** Keys deleted in a step, at about 5 us each. */
export const DELETE_SLICE_KEYS = 200;

/** Transaction operations between clock checks. Each may load a value. */
export const OPS_SLICE: number = READ_SLICE_VALUES;

/** Cost of comparing a key's record, relative to comparing in the index (0.05 us). */
export const VALUE_COMPARISON_COST = 20;

/**
 * Maximum cost of a transaction's range comparisons, which block all other writes. It equals about
 * 5 s, a client's timeout.
 */
export const COMPARISON_COST_MAX = 100_000_000;

/** Column sets pooled for reuse. Each pending list holds one. */
export const SPARE_COLUMNS_MAX = 32;

/** Larger columns are discarded, so that one huge range does not retain its memory. */
export const SPARE_ROWS_MAX = 4096;

/** Keys that share one buffer: few enough to be copied in a step, however long they are. */
export const PACKED_BLOCK_KEYS = 128;

/** Quotas of a cluster. Setting one visits them all, and one response lists them. */
export const QUOTAS_MAX = 10_000;

/** A prefix appears in errors and in labels of metrics. */
export const QUOTA_PREFIX_BYTES_MAX = 256;

/**
 * Deleted keys that count in favour of a transaction at its quota: 1 ms to visit. All members must
 * use the same number.
 */
export const CREDITED_KEYS_MAX = 10_000;

/** A slice of a user's large read. Other users wait for it several times in one request. */
export const USER_SLICE_MS = 0.5;

/** How often a write checks whether the usage of its quota is known. */
export const MEASURE_RETRY_MS = 10;

/**
 * A sort by value keeps this many times the values that other requests may load at once. It reads
 * the rest again for each comparison that their first bytes do not decide.
 */
export const SORTED_LOADS = 4;

/** Rows of a streamed response that are loaded together: 0.5 ms if each is in another block. */
export const STREAMED_BATCH_ROWS = 64;

/** Rows of a streamed response that are looked up together, and kept while its client is slow. */
export const STREAMED_SELECT_ROWS = 512;

/** A reference to a smaller value would save less memory than reading it again costs. */
export const UNLOADED_VALUE_BYTES_MIN = 1024;
