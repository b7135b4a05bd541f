// The limits that all folders share, each with its reason.

/** Reads started in one batch. Each may immediately load a value of the maximum size. */
export const ADMITTED_AT_ONCE_MAX = 32;

/**
 * The minimum charge for a read in progress, so that reads do not all start before any has rows.
 */
export const READ_BYTES_COUNTED_MIN: number = 256 * 1024;

/**
 * Bytes of one buffer that small byte strings share: large enough that its own cost spreads over
 * dozens of messages, small enough that a forgotten view does not hold much.
 */
export const SLAB_BYTES: number = 16 * 1024;

/** Shorter byte strings are compared byte by byte, which is faster than creating word views. */
export const WORDS_FROM_BYTES = 1024;

/** The most typos for which a name is still suggested. */
export const EDITS_MAX = 4;

/** Longer than any flag, command or key. A comparison costs the product of both lengths. */
export const WORD_LENGTH_MAX = 100;

/** About a dozen lines. Only error messages that quote their input are longer. */
export const MESSAGE_LENGTH_MAX = 1_200;

/** One read of the store ends with the record that reaches this size: a millisecond of copying. */
export const STORE_READ_BYTES: number = 1024 * 1024;

/** Each recipient costs a key exchange for every encrypted file, and a line in every status. */
export const AGE_RECIPIENTS_MAX = 16;

/** Work that takes less reports no progress. */
export const PROGRESS_INTERVAL_MS = 10_000;

/** Repeating tasks share one wake-up at this interval, which is Raft's default tick. */
export const SHARED_TICK_MS = 100;
