// Limits of the HTTP/2 engine.

/**
 * Receive window of a stream: a request of etcd's default size limit (1.5 MiB) needs one refill, no
 * more.
 */
export const STREAM_WINDOW_BYTES: number = 1 << 20;

/**
 * Receive window of a connection: four full streams, so that one slow stream does not stop the
 * others.
 */
export const CONNECTION_WINDOW_BYTES: number = 4 << 20;

/**
 * Largest frame payload accepted: the protocol's default, which bounds the copy of a frame split
 * over chunks.
 */
export const RECEIVED_PAYLOAD_BYTES_MAX = 16_384;

/**
 * Concurrent streams per connection; clients queue further calls. etcd has no limit, but its
 * clients share one stream for all watches, and the busiest have a few thousand calls in flight.
 * Closing a connection ends all its streams in one turn, at 1 to 2 us each.
 */
export const CONCURRENT_STREAMS_MAX = 10_000;

/**
 * Header list size accepted: room for big auth tokens; one list can never take more memory than
 * this.
 */
export const HEADER_LIST_BYTES_MAX = 65_536;

/**
 * Dynamic table of both directions: the protocol's default, never raised, so it needs no
 * negotiation.
 */
export const HEADER_TABLE_BYTES = 4096;

/**
 * DATA is framed into the output only below this, so that a slow reader's backlog stays in the
 * stream queues.
 */
export const OUTPUT_HIGH_BYTES = 262_144;

/**
 * Queued body bytes per connection above which further responses are dropped. A single large
 * response still passes. Reads wait much earlier; this covers responses that cannot wait.
 */
export const CONNECTION_QUEUE_BYTES_MAX: number = 256 << 20;

/** A larger slab is given up at the next tick, also by a connection with open streams. */
export const SLAB_BYTES_KEPT = 32_768;

/** Unsent control replies (acks, resets, window updates). One 64 KiB chunk of PINGs needs 3855. */
export const CONTROL_FRAMES_QUEUED_MAX = 10_000;

/**
 * Allowance for frames that cost us work and serve no request. Each DATA or HEADERS frame sent and
 * each tick earns some back, so a busy client's pings and window updates never add up.
 */
export const CONTROL_BUDGET = 10_000;
export const CONTROL_EARNED_PER_FRAME = 4;
export const CONTROL_EARNED_PER_TICK = 5000;

/** Cancellations that are read at full speed: all streams at once, and then half as many a tick. */
export const CANCEL_BUDGET: number = CONCURRENT_STREAMS_MAX;
export const CANCEL_EARNED_PER_TICK: number = CANCEL_BUDGET / 2;

/**
 * How long the socket is left unread for each further cancellation. That is several times the cost
 * of a canceled call, so a flood (rapid reset) leaves most of the processor to other clients.
 */
export const CANCEL_PAUSE_MS = 0.05;

/** The fewest cancellations that cause a pause, since a timer would prolong a short one. */
export const PAUSED_CANCELS_MIN = 200;

/** Allowance for streams that break the rules, earned back by finished requests. */
export const RESET_BUDGET = 1000;
export const RESET_EARNED_PER_TICK = 500;

/** Cost of a response dropped because its client does not read. A hundred exhaust the budget. */
export const HOARDED_RESPONSE_PRICE = 10;

/** Ticks after which a draining connection stops waiting for its ping's ack. */
export const DRAIN_TICKS_MAX = 5;

/**
 * A unary response up to this size is copied before `sendUnary` returns, so that one buffer serves
 * them all. That covers writes and the reads of most single keys.
 */
export const BORROWED_BODY_BYTES_MAX = 2048;

/**
 * What a request may send before it is admitted: the protocol's default window, which a client may
 * use before it has seen any settings.
 */
export const FIRST_WINDOW_BYTES = 65_535;
