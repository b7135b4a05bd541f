// Owns the bounds of reading and applying: how much one step does, and how big an answer may be.
// Each number says why.

/** Keys visited in a step, at about 0.1 us each. */
export const READ_SLICE_KEYS = 5000;

/**
 * Values loaded in a step. Their sizes are not known before: the largest take 1 ms each. RocksDB
 * looks up so many at a time anyway.
 */
export const READ_SLICE_VALUES = 32;

/** Bytes that a step of a range aims at, once it knows the size of its values. */
export const READ_SLICE_BYTES: number = 256 * 1024;

/** A part of a streamed range ends at this size, whatever its keys were expected to take. */
export const CHUNK_BYTES_MAX: number = 4 * 1024 * 1024;

/** What a found row takes in the columns of a select. */
export const ROW_BYTES = 32;

/**
 * Rows a step of a sort puts in place, at 0.03 us each where numbers decide and 0.2 us where long
 * values do.
 */
export const SORT_SLICE_ROWS = 10_000;

/** Bytes that a step of a sort by value may compare, at 0.2 ms a megabyte. */
export const SORT_SLICE_BYTES: number = 4 * 1024 * 1024;

/**
 * So many rows at the beginning of an order are kept while one looks at the others; each new one
 * moves them, 0.1 us.
 */
export const TOP_ROWS_MAX = 1000;

/**
 * Rows brought into order by insertion before sorted pieces are merged: four merges less over all
 * rows.
 */
export const SORT_RUN_ROWS = 16;

/**
 * etcd: server/etcdserver/api/v3rpc/grpc.go maxSendBytes. What would not be sent is not loaded
 * either.
 */
export const ANSWER_BYTES_MAX = 0x7fff_ffff;

/** Keys that a command applied in one go visits at most: 2 ms to read them, 5 ms to delete them. */
export const APPLY_ROWS_MAX = 1000;

/** Keys deleted in a step, at about 5 us each. */
export const DELETE_SLICE_KEYS = 200;

/** Operations of a transaction between two looks at the clock: each may load a value. */
export const OPS_SLICE: number = READ_SLICE_VALUES;

/**
 * What a comparison of a range costs a key where the index decides, 0.05 us, and where the key's
 * record is read.
 */
export const VALUE_COMPARISON_COST = 20;

/**
 * Comparisons of ranges cost a transaction at most so much: some 5 s, as long as a client waits for
 * its answer. All other writes wait meanwhile.
 */
export const COMPARISON_COST_MAX = 100_000_000;

/** Sets of columns kept for the next ranges: each list that waits for its turn holds one. */
export const SPARE_COLUMNS_MAX = 32;

/**
 * Columns that grew beyond this are let go, so that one huge range does not hold its memory for
 * good.
 */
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

/** What is read in one go, without counting bytes, is at most this part of the largest answer. */
export const ANSWER_PARTS_AT_ONCE = 8;
