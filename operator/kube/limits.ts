// Timeouts and limits for API server requests, each with its reason.

/**
 * Enough for a busy API server to return one object, and short enough to keep the status current.
 */
export const REQUEST_TIMEOUT_MS = 10_000;
/**
 * A write passes admission webhooks, each of which may take 30 s. The API server itself gives up
 * after 34 s, and its error names the webhook.
 */
export const WRITE_TIMEOUT_MS = 40_000;
/** No valid response is larger. The API server limits a single object to 3 MiB. */
export const ANSWER_BYTES_MAX = 268_435_456;

/** Everything is relisted at this interval, to recover from lost events. */
export const RELIST_AFTER_MS = 1_800_000;
export const RETRY_MS_MIN = 500;
export const RETRY_MS_MAX = 30_000;
/** A watch that ends sooner without any event has failed, and is retried with backoff. */
export const WATCH_MS_MIN = 1_000;
export const TCP_KEEP_ALIVE_MS = 15_000;
export const SOCKETS_MAX = 64;

/** How often API discovery is repeated, since the server may be upgraded at any time. */
export const DISCOVERY_AGE_MS = 600_000;

/** How long an EtcdUser's password is cached: its programs are refused until a new one is set. */
export const USER_SECRET_AGE_MS = 25_000;

/** Enough to list backups. If that permission is missing, clusters wait no longer than this. */
export const BACKUPS_LISTED_MS = 5_000;

/** Cache time of a Node during a repair or a roll, which must notice failures and cordons. */
export const SUSPECT_NODE_AGE_MS = 10_000;
/** Twice the 250 Pods that large nodes allow. A node with more counts as full. */
export const NODE_PODS_MAX = 500;

/** Ends a sign-in program that nobody attends, since all requests wait for its one run. */
export const SIGN_IN_MS = 60_000;

/** As in client-go, an OpenID token is renewed this long before it expires. */
export const ID_TOKEN_MARGIN_MS = 10_000;
