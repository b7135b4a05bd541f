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
/** Lists may be large. */
export const LIST_TIMEOUT_MS = 60_000;
export const LIST_PAGE_ITEMS = 500;
/** No valid response is larger. The API server limits a single object to 3 MiB. */
export const ANSWER_BYTES_MAX = 268_435_456;

/**
 * The server ends a watch after this time, and the client slightly later, to detect dead
 * connections.
 */
export const WATCH_SECONDS_MIN = 60;
export const WATCH_SECONDS_SPREAD = 30;
export const WATCH_GRACE_MS = 15_000;
/** Everything is relisted at this interval, to recover from lost events. */
export const RELIST_AFTER_MS = 1_800_000;
export const RETRY_MS_MIN = 500;
export const RETRY_MS_MAX = 30_000;
/** A watch that ends sooner without any event has failed, and is retried with backoff. */
export const WATCH_MS_MIN = 1_000;
export const TCP_KEEP_ALIVE_MS = 15_000;
export const SOCKETS_MAX = 64;

/** client-go's values. A leader that cannot renew in time stops before another can take over. */
export const LEASE_DURATION_MS = 15_000;
export const RENEW_DEADLINE_MS = 10_000;
export const LEASE_RETRY_MS = 2_000;

/** Duration written into a Lease that is released, as client-go does: 0 is not valid. */
export const RELEASED_LEASE_MS = 1_000;

/**
 * Enough pending Events for hundreds of clusters starting at once. Beyond it the oldest are
 * dropped.
 */
export const EVENTS_PENDING_MAX = 10_000;
/** Events remembered for counting repeats. */
export const EVENTS_KNOWN_MAX = 1_000;
/** A repeat within this time increments the count of the existing event. */
export const EVENT_SERIES_MS = 600_000;
/** client-go's values: an event is dropped after about two minutes of failures. */
export const EVENT_ATTEMPTS_MAX = 12;
export const EVENT_RETRY_MS_MAX = 10_000;

/** How often API discovery is repeated, since the server may be upgraded at any time. */
export const DISCOVERY_AGE_MS = 600_000;

/** UIDs of deleted objects to remember: far more than the number of concurrent writes. */
export const GONE_KNOWN_MAX = 1_000;

/** The API server refuses Events with longer messages. */
export const EVENT_MESSAGE_LENGTH_MAX = 1024;

/**
 * How long a Secret is cached. The kubelet takes as long to deliver a new one to members. A missing
 * Secret is looked up in every round.
 */
export const SECRET_AGE_MS = 60_000;
/** The same for the password of an EtcdUser, whose programs are refused until it is set. */
export const USER_SECRET_AGE_MS = 25_000;
/** Six Secrets for each of hundreds of clusters. Beyond it, unused entries are evicted. */
export const SECRETS_KNOWN_MAX = 4_096;
/** A Secret in use is read again sooner: every minute for a cluster, every five for a user. */
export const SECRET_UNUSED_MS = 600_000;

/** Random bytes of a generated password: the size of an AES-256 key. */
export const PASSWORD_BYTES = 32;
/** bcrypt's limit. */
export const PASSWORD_BYTES_MAX = 72;

/** Enough to list backups. If that permission is missing, clusters wait no longer than this. */
export const BACKUPS_LISTED_MS = 5_000;

/** Zones do not change, and a Node whose Pods are ready is alive. */
export const NODE_AGE_MS = 300_000;
/** Cache time of a Node during a repair or a roll, which must notice failures and cordons. */
export const SUSPECT_NODE_AGE_MS = 10_000;
/** A round does without its Nodes rather than wait for them. */
export const NODE_DEADLINE_MS = 5_000;
/** Nodes that are searched for a free one. Each takes about 20 kB. */
export const NODES_LISTED_MAX = 100;
/** Nodes whose Pods are read to find room for a member. Each takes about 1 MB. */
export const NODES_EXAMINED_MAX = 5;
/** Twice the 250 Pods that large nodes allow. A node with more counts as full. */
export const NODE_PODS_MAX = 500;
/** Kubernetes supports 5,000 Nodes. */
export const NODES_KNOWN_MAX = 5_000;

/** Ends a sign-in program that nobody attends, since all requests wait for its one run. */
export const SIGN_IN_MS = 60_000;

/** As in client-go, an OpenID token is renewed this long before it expires. */
export const ID_TOKEN_MARGIN_MS = 10_000;
