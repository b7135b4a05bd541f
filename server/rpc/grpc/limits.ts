// Limits and defaults of the gRPC layer.

/**
 * etcd: server/etcdserver/api/v3rpc/grpc.go grpcOverheadBytes: room above --max-request-bytes for
 * the envelope.
 */
export const GRPC_OVERHEAD_BYTES: number = 512 * 1024;

/** --max-request-bytes default (1.5 MiB) plus the overhead. */
export const DEFAULT_MESSAGE_BYTES_MAX: number = 1.5 * 1024 * 1024 + GRPC_OVERHEAD_BYTES;

/** etcd: v3rpc/grpc.go maxSendBytes, math.MaxInt32. It fits in one Buffer, which can hold 4 GiB. */
export const SENT_MESSAGE_BYTES_MAX: number = 0x7fffffff;

/** Flag byte and 32-bit length before every message. */
export const MESSAGE_PREFIX_BYTES: number = 5;

/**
 * First buffer for a message that spans frames. It doubles as bytes really arrive, so a peer that
 * only announces large messages on many streams costs this much each.
 */
export const ASSEMBLY_START_BYTES: number = 2 * 1024;

/**
 * Interval between deadline checks. Clients have their own exact timers; ours only frees abandoned
 * calls.
 */
export const DEADLINE_TICK_MS: number = 20;

/**
 * Slots of the deadline wheel; a power of two. One turn is about ten seconds, the usual client
 * timeout.
 */
export const DEADLINE_SLOTS: number = 512;

/** Keepalive ages are counted in seconds and hours, so once a second is exact enough. */
export const KEEPALIVE_TICK_MS: number = 1000;

/** etcd: --grpc-keepalive-min-time. Pings closer together than this are counted as strikes. */
export const DEFAULT_KEEPALIVE_MIN_TIME_MS: number = 5_000;

/** etcd: --grpc-keepalive-interval. */
export const DEFAULT_KEEPALIVE_INTERVAL_MS: number = 2 * 60 * 60 * 1000;

/** etcd: --grpc-keepalive-timeout. */
export const DEFAULT_KEEPALIVE_TIMEOUT_MS: number = 20_000;

/**
 * grpc-go: internal/transport/http2_server.go: least span between pings of a client without open
 * streams.
 */
export const IDLE_PING_SPAN_MS: number = 2 * 60 * 60 * 1000;

/** grpc-go: the third strike closes the connection. */
export const PING_STRIKES_MAX: number = 2;

/** Longest grpc-timeout the specification allows is 8 digits and a unit. */
export const TIMEOUT_DIGITS_MAX: number = 8;

/** Calls ended in one tick because their deadline has passed, at about 5 us each. */
export const DEADLINES_PER_TICK = 1000;

/**
 * The default limit of unread responses, and of unfinished requests. It fits a few of the largest
 * common ranges within the 2 GiB of a small member.
 */
export const DEFAULT_POOL_BYTES: number = 256 * 1024 * 1024;

/** Smaller responses are encoded at once, whatever their row count: 2 ms. */
export const PIECED_RESPONSE_BYTES_MIN: number = 256 * 1024;

/** For in-process calls, messages of this size or more count until they are written out. */
export const LOCAL_HELD_BYTES_MIN: number = 64 * 1024;

/** The memory of an in-process call's full socket, in Node.js and in the kernel. */
export const LOCAL_SOCKET_BYTES: number = 256 * 1024;

/** For in-process streams, the unread request bytes allowed, like a receive window. */
export const LOCAL_UNREAD_BYTES_MAX: number = 64 * 1024;

/** Stream messages delivered per turn: about 5 ms. One window can hold 200,000 empty messages. */
export const MESSAGES_PER_TURN = 16_384;

/**
 * Uncompressed bytes per turn, for stream messages and compressed requests. Decoding takes up to 30
 * ns a byte.
 */
export const MESSAGE_BYTES_PER_TURN: number = 256 * 1024;

/** The time that all streamed responses get in one turn. A small request waits for it. */
export const FEED_SLICE_MS = 0.5;

/** Smaller writes never wait for memory. Their number is limited instead. */
export const GATED_WRITE_BYTES_MIN = 2048;

/**
 * The largest in-memory message that is sent in one step. It is charged in full anyway, so more
 * steps would only cost time.
 */
export const ONE_STEP_BYTES_MAX: number = 4 * 1024 * 1024;

/**
 * A full stream still queues a burst of this size: the events of a few slices of applying. Reading
 * them from the store again would cost several times as much as sending them.
 */
export const BURST_BYTES_MAX: number = 4 * 1024 * 1024;

/** The part of the pool of responses in which bursts are queued, so that they crowd nobody out. */
export const BURST_FRACTION: number = 1 / 4;
