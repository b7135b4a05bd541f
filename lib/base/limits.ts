// The limits that all folders share, each with its reason.

/**
 * A connection that holds little memory may fill a pool to this multiple of its limit, one step at
 * a time. This reserve lets fast clients overtake stalled ones.
 */
export const RESERVE_FACTOR = 1.625;

/**
 * The multiple for a response's last step. It is higher so that long responses cannot crowd out
 * short ones.
 */
export const LAST_STEP_FACTOR = 1.875;

/** The fraction of a pool for one connection's medium responses. Large ones get half. */
export const MEDIUM_FRACTION = 0.625;

/**
 * The multiple of its limit at which a pool admits no waiting request. Only bytes that cannot wait
 * fill it this far.
 */
export const OVERDRAWN_FACTOR = 2;

/** The interval at which pools measure the progress of clients. */
export const POOL_TICK_MS = 100;

/**
 * The minimum pace of a reader: 64 KiB in 3 s. That outlasts a few lost packets, and leaves waiting
 * clients part of etcdctl's timeout of 5 s.
 */
export const RESPONSE_PACE = { bytes: 65_536, ticks: 30, allowsForCrowds: true } as const;

/** A hold is slow once it has been behind its pace for a whole tick. */
export const SLOW_HOLD_TICKS = 2;

/** The fewest slow clients in a crowd. Fewer free too little memory to keep a queue moving. */
export const CROWD_CLIENTS_MIN = 4;

/**
 * The multiple of a crowd's median delay after which a client is stalled. TCP shares a saturated
 * link so unevenly that a healthy client can take ten times the median.
 */
export const CROWD_DELAY_FACTOR = 12;

/** The longest delay allowed in a crowd, and how long a client counts as slow: a minute. */
export const CROWD_TICKS_MAX = 600;

/**
 * The minimum pace of an upload, about 1 MB/s. A slower one would block memory for seconds, so it
 * continues without its reservation.
 */
export const UPLOAD_PACE = { bytes: 262_144, ticks: 3 } as const;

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

/** Most answers arrive within the first tick of a timer that counts attended time. */
export const ATTENDING_TICK_MS = 25;
/**
 * The most that a tick counts for. It covers one period of a CPU limit, so a throttled process that
 * keeps up with its input still notices a slow answer. A second has at least eight turns.
 */
export const ATTENDING_TICK_MS_MAX = 125;

/** What a restore adds to the revision: etcd's advice, a week of 1,500 writes a second. */
export const RESTORE_BUMP = 1_000_000_000;

/** The pace of the revisions that restored clusters take from the clock. No cluster sustains it. */
export const REVISIONS_PER_MS = 100;

/** When that count began. It stays within the 14 digits that Lua prints exactly until 2055. */
export const CLOCK_EPOCH_MS = 1_700_000_000_000;

/**
 * Writes that wait for watchers can fill their pool for seconds. Up to this multiple of it, a
 * connection with no write in progress still gets one in.
 */
export const NEWCOMER_FACTOR: number = 9 / 8;
