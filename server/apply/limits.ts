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

/** Rows sorted per step: 0.03 us each for numbers, 0.2 us for long values. */
export const SORT_SLICE_ROWS = 10_000;

/** Maximum keys for a command applied without steps: 2 ms to read, 5 ms to delete. */
export const APPLY_ROWS_MAX = 1000;

/** Keys deleted in a step, at about 5 us each. */
export const DELETE_SLICE_KEYS = 200;

/** Transaction operations between clock checks. Each may load a value. */
export const OPS_SLICE: number = READ_SLICE_VALUES;

/** Rows of a streamed response that are loaded together: 0.5 ms if each is in another block. */
export const STREAMED_BATCH_ROWS = 64;

/** Rows of a streamed response that are looked up together, and kept while its client is slow. */
export const STREAMED_SELECT_ROWS = 512;
