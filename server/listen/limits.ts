// Limits and timeouts of sockets and listeners.

/** etcd: client/pkg/transport: TLS handshakes that take longer are dropped. */
export const TLS_HANDSHAKE_TIMEOUT_MS: number = 10_000;

/** HTTP/1.1: time for the whole header of one request, against slow senders. */
export const HTTP1_HEADERS_TIMEOUT_MS: number = 30_000;

/**
 * HTTP/1.1: how long a response is kept for a client that reads none of it, and how long a
 * connection without a request counts as in use.
 */
export const HTTP1_IDLE_MS: number = 180_000;

/** HTTP/1.1: the most that is encrypted at once, which is four full TLS records. */
export const TLS_WRITE_BYTES_MAX: number = 64 * 1024;

/**
 * HTTP/1.1: the interval between checks for slow requests, and so the precision of the timeouts.
 */
export const HTTP1_POLL_INTERVAL_MS = 5_000;

/** Largest HTTP body: the default gRPC message as base64 inside JSON, and some room. */
export const HTTP_BODY_BYTES_MAX: number = 4 * 1024 * 1024;

/**
 * Minimum interval between checks of the certificate files, to bound a handshake flood. etcd
 * rereads them on every handshake.
 */
export const TLS_FILES_CHECK_MS: number = 100;

/** The socket's high-water mark. It fits a turn of responses but detects a slow reader quickly. */
export const SOCKET_BUFFER_BYTES: number = 128 * 1024;

/** etcd: client/pkg/transport/keepalive_listener.go: TCP keepalive after this much silence. */
export const TCP_KEEP_ALIVE_MS: number = 30_000;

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

/**
 * The limit on a socket's unsent bytes in the kernel. By default the kernel keeps up to 4 MiB for
 * each client that has stopped reading, and cgroup v2 counts that against the memory limit.
 */
export const KERNEL_UNSENT_BYTES: number = 128 * 1024;
