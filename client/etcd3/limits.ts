// Defaults and delays of the etcd3 API. Programs written for etcd3 rely on these numbers.

/** etcd3 makes a call and repeats it three times. */
export const ATTEMPTS_MAX = 4;

/** etcd3's default for software transactions. */
export const STM_RETRIES = 3;

/** etcd3's defaults: how long a holder that crashed blocks the others. */
export const LOCK_TTL_SECONDS = 30;
export const ELECTION_TTL_SECONDS = 60;

/** etcd3 reports a loss after two TTLs: a new leader extends leases, so one may outlive its TTL. */
export const UNRENEWED_TTLS_MAX = 2;

/** etcd3's wait before a keep-alive stream is reopened: a fraction of the shortest TTL. */
export const RENEWAL_RETRY_MS = 100;
