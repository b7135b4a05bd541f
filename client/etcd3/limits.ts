// Defaults and delays of the etcd3 API. Programs written for etcd3 rely on these numbers.

/** etcd3 makes a call and repeats it three times. */
export const ATTEMPTS_MAX = 4;

/** etcd3's default for software transactions. */
export const STM_RETRIES = 3;

/** etcd3's defaults: how long a holder that crashed blocks the others. */
export const LOCK_TTL_SECONDS = 30;
export const ELECTION_TTL_SECONDS = 60;

/**
 * A stream that leaves a renewal unanswered for this part of the TTL is replaced, which leaves time
 * to renew on another host. etcd3 waits for the whole TTL.
 */
export const SILENT_TTL_FRACTION = 0.6;

/** etcd3's wait before a keep-alive stream is reopened: a fraction of the shortest TTL. */
export const RENEWAL_RETRY_MS = 100;
