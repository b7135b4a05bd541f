// Timing limits of discovery.

/** The retry delay is 2^count seconds, up to this exponent. etcd: v3discovery. */
export const RETRY_POWER_MAX = 8;

/** Servers cut off clients that ping more often. etcd: grpc-go raises shorter times to this one. */
export const PING_MS_MIN = 10_000;
