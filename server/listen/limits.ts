// Limits and timeouts of sockets and listeners.

/**
 * A new connection must show its first bytes by then; some clients dial long before their first
 * request. etcd: server/embed/serve.go ReadHeaderTimeout.
 */
export const FIRST_BYTES_TIMEOUT_MS: number = 300_000;

/** etcd: client/pkg/transport: TLS handshakes that take longer are dropped. */
export const TLS_HANDSHAKE_TIMEOUT_MS: number = 10_000;

/** HTTP/1.1: time for the whole header of one request, against slow senders. */
export const HTTP1_HEADERS_TIMEOUT_MS: number = 30_000;

/**
 * HTTP/1.1: how long a response is kept for a client that reads none of it, and how long a
 * connection without a request counts as in use.
 */
export const HTTP1_IDLE_MS: number = 180_000;

/** The memory of an idle connection, with that of the kernel and OpenSSL, rounded up. */
export const IDLE_CONNECTION_BYTES: number = 64 * 1024;

/** For the connections that have been idle for HTTP1_IDLE_MS: 256 plain ones, or 85 with TLS. */
export const IDLE_CONNECTIONS_BYTES_MAX: number = 16 * 1024 * 1024;

/** Their share of the open files. Most of the share of a single address stays free. */
export const IDLE_FILES_FRACTION: number = 1 / 8;

/**
 * Beyond this share of the open files, a new connection replaces one that is between requests. It
 * is just below the seven eighths at which a member refuses clients.
 */
export const CROWDED_FILES_FRACTION: number = 27 / 32;

/** HTTP/1.1: the most that is encrypted at once, which is four full TLS records. */
export const TLS_WRITE_BYTES_MAX: number = 64 * 1024;

/**
 * HTTP/1.1: a longer head is read by node:http, which knows when it is too long. Tokens and cookies
 * of usual size fit in.
 */
export const PLAIN_HEAD_BYTES_MAX = 4096;

/**
 * HTTP/1.1: the interval between checks for slow requests, and so the precision of the timeouts.
 */
export const HTTP1_POLL_INTERVAL_MS = 5_000;

/** Largest HTTP body: the default gRPC message as base64 inside JSON, and some room. */
export const HTTP_BODY_BYTES_MAX: number = 4 * 1024 * 1024;

/**
 * Delay before destroying a closing connection, whose peer may still send and must not get a TCP
 * reset. The same as in grpc-go.
 */
export const LINGER_MS: number = 1_000;

/**
 * Minimum interval between checks of the certificate files, to bound a handshake flood. etcd
 * rereads them on every handshake.
 */
export const TLS_FILES_CHECK_MS: number = 100;

/** How long a revoked certificate keeps its open connections. Each check is one `stat`. */
export const REVOCATION_CHECK_MS: number = 1_000;

/**
 * The period of the shared timer for deadlines and keepalive while calls wait for it. Otherwise it
 * is SHARED_TICK_MS, and the timer runs only while connections are open.
 */
export const TICK_MS: number = 20;

/** The tick of the HTTP/2 engine, which counts budgets and timeouts in seconds. */
export const CONNECTION_TICK_MS: number = 1_000;

/** Connections waiting to be accepted; the kernel's somaxconn caps it further. */
export const LISTEN_BACKLOG: number = 4096;

/** The socket's high-water mark. It fits a turn of responses but detects a slow reader quickly. */
export const SOCKET_BUFFER_BYTES: number = 128 * 1024;

/** A piece of output this large is written alone, because node:tls copies a vectored write. */
export const LONE_WRITE_BYTES_MIN: number = 96 * 1024;

/** etcd: client/pkg/transport/keepalive_listener.go: TCP keepalive after this much silence. */
export const TCP_KEEP_ALIVE_MS: number = 30_000;

/** Only an upper bound: a destroyed socket emits 'close' within one turn. */
export const DESTROY_MS: number = 1_000;

/** Options all our net and tls servers share. */
export const SERVER_OPTIONS: {
  readonly noDelay: boolean;
  readonly allowHalfOpen: boolean;
  readonly keepAlive: boolean;
  readonly keepAliveInitialDelay: number;
  readonly highWaterMark: number;
} = {
  noDelay: true,
  allowHalfOpen: false,
  keepAlive: true,
  keepAliveInitialDelay: TCP_KEEP_ALIVE_MS,
  highWaterMark: SOCKET_BUFFER_BYTES,
};

/** CAs listed in the metrics. A cluster has one or two; a public bundle has over a hundred. */
export const AUTHORITIES_SHOWN_MAX = 16;
/** Connected clients that the metrics name for each CA. Others follow as these leave. */
export const CLIENTS_SHOWN_MAX = 16;

/** Writes of SOCKET_BUFFER_BYTES that follow each other within a turn: 2 to 4 ms. */
export const RESUMED_WRITES_MAX = 16;

/** Unfinished HTTP bodies of all connections: 16 of the largest. Buffers take up to twice that. */
export const HTTP_BODIES_BYTES_MAX: number = 64 * 1024 * 1024;

/**
 * The limit on a socket's unsent bytes in the kernel. By default the kernel keeps up to 4 MiB for
 * each client that has stopped reading, and cgroup v2 counts that against the memory limit.
 */
export const KERNEL_UNSENT_BYTES: number = 128 * 1024;
