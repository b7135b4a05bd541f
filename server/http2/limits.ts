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

/** Largest DATA payload sent even to a peer that allows more, so that streams take turns often. */
export const SENT_PAYLOAD_BYTES_MAX = 65_536;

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
 * CONTINUATION frames of one header block: a full list in frames of 1 KiB. More is an attack on the
 * CPU.
 */
export const CONTINUATION_COUNT_MAX = 64;

/**
 * Dynamic table of both directions: the protocol's default, never raised, so it needs no
 * negotiation.
 */
export const HEADER_TABLE_BYTES = 4096;

/**
 * Identical header blocks remembered per connection: more than the RPCs of etcd's API, a power of
 * two.
 */
export const BLOCK_CACHE_SLOTS = 64;

/**
 * Longest header block remembered: blocks of indexed fields take 10 to 20 bytes, a token some more.
 */
export const BLOCK_CACHE_BLOCK_BYTES_MAX = 256;

/**
 * Response field lists whose encoding is remembered per connection: headers, trailers and one per
 * status.
 */
export const INTERNED_LISTS_MAX = 16;

/**
 * `sendData` returns false above this: a few round trips of data, without buffering a whole
 * snapshot.
 */
export const STREAM_QUEUE_HIGH_BYTES = 262_144;

/** `onDrain` fires at or below this, early enough to keep the stream busy. */
export const STREAM_QUEUE_LOW_BYTES = 65_536;

/**
 * DATA is framed into the output only below this, so that a slow reader's backlog stays in the
 * stream queues.
 */
export const OUTPUT_HIGH_BYTES = 262_144;

/** Frames per pump. With tiny windows, many streams cause much work for little output. */
export const PUMPED_FRAMES_MAX = 1000;

/** Unsent output at which the connection is closed, for peers that send requests but never read. */
export const OUTPUT_BYTES_MAX: number = 16 << 20;

/**
 * Queued body bytes per connection above which further responses are dropped. A single large
 * response still passes. Reads wait much earlier; this covers responses that cannot wait.
 */
export const CONNECTION_QUEUE_BYTES_MAX: number = 256 << 20;

/** A body of this size always passes through its stream's queue, where its memory is counted. */
export const QUEUED_BODY_BYTES_MIN = 8192;

/**
 * Payload pieces from this size on are handed out as they are; below, copying is cheaper than two
 * more writes. It is a whole frame of Go's client, and more than most Pods.
 */
export const ZERO_COPY_BYTES_MIN = 16_384;

/**
 * Output slabs double from the first to the second size: small for idle connections, a whole turn's
 * output for busy ones.
 */
export const SLAB_BYTES_MIN = 2048;
export const SLAB_BYTES_MAX = 131_072;

/** Full slabs that are kept for reuse: those of OUTPUT_HIGH_BYTES, and one in the socket. */
export const FULL_SLABS_MAX = 4;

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

/** Price of a SETTINGS frame or an empty DATA frame against the plain control frame's 1. */
export const COSTLY_CONTROL_PRICE = 10;

/**
 * Streams that a control frame may touch per unit of cost. A client whose streams are all blocked
 * can change its window a few times, but not a hundred.
 */
export const STREAMS_TOUCHED_PER_CONTROL = 4;

/**
 * DATA frames that a window cuts below this size earn no budget. Otherwise granting a byte at a
 * time would pay for itself.
 */
export const SERVING_FRAME_BYTES_MIN = 1024;

/** Frames that a client may have sent before it sees the end of a stream: a message and a reset. */
export const LATE_FRAMES_PER_STREAM = 2;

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

/** Streams we reset lately whose late frames are ignored instead of answered. */
export const RESET_MEMORY_COUNT = 256;

/** Ticks after which a draining connection stops waiting for its ping's ack. */
export const DRAIN_TICKS_MAX = 5;

/** Longest text sent with GOAWAY. */
export const DEBUG_TEXT_CHARACTERS_MAX = 256;

/**
 * Integers of header fields above this are refused: nothing legal comes near it, and 32-bit
 * arithmetic stays exact.
 */
export const HPACK_INTEGER_MAX: number = 1 << 24;

/**
 * A unary response up to this size is copied before `sendUnary` returns, so that one buffer serves
 * them all. That covers writes and the reads of most single keys.
 */
export const BORROWED_BODY_BYTES_MAX = 2048;

/**
 * The most bytes that a connection's unhandled messages may send without a window update. Beyond
 * it, new streams get the narrow window until all are handled. That window fits a small request,
 * and limits a connection with the maximum number of streams to 20 MB.
 */
export const UNFINISHED_BYTES_MAX: number = 4 << 20;
export const NARROW_WINDOW_BYTES = 2048;

/**
 * What a request may send before it is admitted: the protocol's default window, which a client may
 * use before it has seen any settings.
 */
export const FIRST_WINDOW_BYTES = 65_535;
