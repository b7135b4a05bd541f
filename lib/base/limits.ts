// The limits that all folders share, each with its reason.

/**
 * A connection that holds little memory may fill a pool to this multiple of its limit, one step at
 * a time. This reserve lets fast clients overtake stalled ones.
 */
export const RESERVE_FACTOR = 1.625;

/** A response up to this size never waits, since waiting would take as much memory. */
export const SMALL_RESPONSE_BYTES = 8000;

/** A response up to this size waits only if its connection or the pool is far over its limit. */
export const MEDIUM_RESPONSE_BYTES: number = 64 * 1024;

/** The memory for one step of a large read or response, which is one batch of rows. */
export const STEP_BYTES: number = 256 * 1024;

/**
 * Bytes of one buffer that small byte strings share: large enough that its own cost spreads over
 * dozens of messages, small enough that a forgotten view does not hold much.
 */
export const SLAB_BYTES: number = 16 * 1024;

/** Larger byte strings get a buffer of their own, so that at most a quarter of a slab is wasted. */
export const SLAB_PIECE_BYTES_MAX: number = SLAB_BYTES / 4;

/** One read of the store ends with the record that reaches this size: a millisecond of copying. */
export const STORE_READ_BYTES: number = 1024 * 1024;

/** Each recipient costs a key exchange for every encrypted file, and a line in every status. */
export const AGE_RECIPIENTS_MAX = 16;

/** What a restore adds to the revision: etcd's advice, a week of 1,500 writes a second. */
export const RESTORE_BUMP = 1_000_000_000;
