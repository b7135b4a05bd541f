// The limits that all folders share, each with its reason.

/** Reads that begin in one go: each may bring a value of the largest size at once. */
export const ADMITTED_AT_ONCE_MAX = 32;

/**
 * A read on its way counts as this much at least, so that not all begin before the first has any
 * rows.
 */
export const READ_BYTES_COUNTED_MIN: number = 256 * 1024;

/**
 * Bytes of one buffer that small byte strings share: large enough that its own cost spreads over
 * dozens of messages, small enough that a forgotten view does not hold much.
 */
export const SLAB_BYTES: number = 16 * 1024;

/** Shorter byte strings are compared byte by byte before views of their words would be made. */
export const WORDS_FROM_BYTES = 1024;

/** Typing errors in a name that was meant to be another; with more it is a different word. */
export const EDITS_MAX = 4;

/** No flag, command or key is as long; comparing costs the product of both lengths. */
export const WORD_LENGTH_MAX = 100;

/** Of an error message: a dozen lines, more than any that does not repeat its input. */
export const MESSAGE_LENGTH_MAX = 1_200;

/** One read of the store ends with the record that reaches this size: a millisecond of copying. */
export const STORE_READ_BYTES: number = 1024 * 1024;
