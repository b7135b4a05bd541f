// Owns every number that bounds the engine, with the reason for it.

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
 * Streams of one connection, told to every client, which then keeps further calls back until others
 * have ended. etcd has no bound; its clients put all watches of a process on one stream, and the
 * busiest have a few thousand calls in flight. Ending a connection ends its streams in one turn of
 * the event loop, at 1 to 2 us each.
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
 * `sendData` answers false above this: a few round trips' worth of data without keeping a whole
 * snapshot.
 */
export const STREAM_QUEUE_HIGH_BYTES = 262_144;

/** `onDrain` comes at or below this: early enough that the stream does not run dry. */
export const STREAM_QUEUE_LOW_BYTES = 65_536;

/**
 * DATA is framed into the output only below this, so that a slow reader's backlog stays in the
 * stream queues.
 */
export const OUTPUT_HIGH_BYTES = 262_144;

/** Streams served in one go: where windows are tiny, many make little output and much work. */
export const PUMPED_FRAMES_MAX = 1000;

/** Framed output not taken that ends the connection: a peer that sends requests and never reads. */
export const OUTPUT_BYTES_MAX: number = 16 << 20;

/**
 * Body bytes queued on one connection above which further answers are dropped: one big answer
 * passes, hoarding does not. Reads wait long before that; this is for answers that cannot.
 */
export const CONNECTION_QUEUE_BYTES_MAX: number = 256 << 20;

/**
 * Ticks without a byte taken after which a whole answer is dropped: longer than networks are gone
 * for a moment. With reads of others waiting for the memory, clients that read have the better
 * claim.
 */
export const STALLED_TICKS_MAX = 60;
export const STALLED_TICKS_WANTED_MAX = 10;

/**
 * Payload pieces from this size on are handed out as they are; below, copying is cheaper than one
 * more write.
 */
export const ZERO_COPY_BYTES_MIN = 8192;

/**
 * Output slabs double from the first to the second size: small for idle connections, a whole turn's
 * output for busy ones.
 */
export const SLAB_BYTES_MIN = 2048;
export const SLAB_BYTES_MAX = 131_072;

/** A larger slab is given up at the next tick, also by a connection with open streams. */
export const SLAB_BYTES_KEPT = 32_768;

/**
 * Answers (acks, resets, window updates) waiting untaken: one 64 KiB chunk of PINGs asks for 3855.
 */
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
 * Streams that a control frame makes us try, for the price of 1: a client whose answers all wait
 * may change its window some times, not a hundred.
 */
export const STREAMS_TOUCHED_PER_CONTROL = 4;

/**
 * DATA frames cut shorter than this by a stream's window earn nothing: a client that grants byte by
 * byte would pay with the work it makes.
 */
export const SERVING_FRAME_BYTES_MIN = 1024;

/**
 * Allowance for streams reset right after they were opened (rapid reset), earned back by finished
 * requests.
 */
export const RESET_BUDGET = 1000;
export const RESET_EARNED_PER_TICK = 500;

/**
 * Price of an answer dropped because its client asks on and does not read: a hundred are enough.
 */
export const HOARDED_ANSWER_PRICE = 10;

/** Streams we reset lately whose late frames are ignored instead of answered. */
export const RESET_MEMORY_COUNT = 256;

/** Ticks after which a draining connection stops waiting for the answer to its ping. */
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
