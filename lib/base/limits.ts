// The limits that all folders share, each with its reason.

/**
 * Connections that hold next to nothing may fill a pool to this many times its limit, step by step,
 * so that a client that keeps up does not wait for those that have stalled.
 */
export const RESERVE_RATIO = 1.625;

/** The same for what ends within one step, since long responses take one step after another. */
export const LAST_STEP_RATIO = 1.875;

/** A connection's large holds get half of a pool. Its medium responses get this much. */
export const MEDIUM_SHARE = 0.625;

/** Only what cannot wait brings a pool to this many times its limit. */
export const OVERDRAWN_RATIO = 2;

/** Paces are counted in these ticks. */
export const POOL_TICK_MS = 100;

/**
 * A client that reads less in 3 s is stalled. That outlasts a few lost packets, and leaves those
 * who wait some of the 5 s that etcdctl gives a request.
 */
export const RESPONSE_PACE = { bytes: 65_536, ticks: 30, allowsForCrowds: true } as const;

/** A hold is slow once it has been behind its pace for a whole tick. */
export const SLOW_HOLD_TICKS = 2;

/** Slow clients that make a crowd. Fewer release too little memory to keep a queue moving. */
export const CROWD_CLIENTS_MIN = 4;

/** TCP shares a saturated link so unevenly that a client can take ten times the median delay. */
export const CROWD_DELAY_FACTOR = 12;

/** The longest delay that a crowd excuses, and for how long a client counts as slow: a minute. */
export const CROWD_TICKS_MAX = 600;

/** An upload below about 1 MB/s would keep its claim for seconds. Losing it costs it nothing. */
export const UPLOAD_PACE = { bytes: 262_144, ticks: 3 } as const;

/** A response up to this size never waits, since waiting would take as much memory. */
export const SMALL_RESPONSE_BYTES = 8000;

/** One up to this size waits only if its connection or the pool is well over its limit. */
export const MEDIUM_RESPONSE_BYTES: number = 64 * 1024;

/** What a large read or response takes for one step: a batch of rows. */
export const STEP_BYTES: number = 256 * 1024;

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
