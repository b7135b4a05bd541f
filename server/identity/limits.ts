// Limits for tokens and passwords.

/** etcd: simple_token.go defaultSimpleTokenLength. */
export const SIMPLE_TOKEN_LETTERS = 16;

/** etcd: simple_token.go simpleTokenTTLDefault, for a --auth-token-ttl of 0. */
export const TOKEN_TTL_SECONDS_DEFAULT = 300;

/** Simple tokens of all users: 700 logins a second at the default TTL. */
export const SIMPLE_TOKENS_MAX = 200_000;

/** With its journal a token takes up to 850 bytes, so all take a tenth of the memory limit. */
export const MEMORY_BYTES_PER_TOKEN = 8192;

/** 144 bits, more than a token has. */
export const TOKEN_HASH_BYTES = 18;

/**
 * The journal and the other members learn of a token's use this late at most. After a crash, a
 * token may end that much early.
 */
export const USE_LAG_MS_MAX = 10_000;
export const USE_LAG_TTL_FRACTION = 0.2;

/** A line of a table has about 35 kB. */
export const TOKENS_PER_LINE = 1000;

/**
 * Between writes of the journal. Well below the store's commit interval, after which a crash would
 * lose a login.
 */
export const JOURNAL_PAUSE_MS = 10;

/**
 * The pause grows with the tokens written, so that encoding takes about a twentieth of the time.
 */
export const JOURNAL_TOKENS_PER_MS = 50;

/** After a failed write, as on a full disk. */
export const JOURNAL_RETRY_MS = 5000;

/**
 * The journal is rewritten once twice the live tokens and this many, about 100 kB, were appended.
 */
export const JOURNAL_SPARE_RECORDS = 1000;

/**
 * How long a member waits for its peers' tokens. Less than WAITING_MS_MAX, since calls wait too.
 */
export const CATCH_UP_MS_MAX = 2000;

/** Before asking a peer again that is starting, or at another auth revision. */
export const CATCH_UP_RETRY_MS = 100;

/** Refusals of one token in a row that are never delayed: clients retry a few times at most. */
export const REFUSALS_UNPACED = 10;

/** A delay is this part of the time for which the token has been refused, or of the call's time. */
export const REFUSAL_DELAY_FRACTION = 0.25;

/** A loop then makes two calls a second. */
export const REFUSAL_DELAY_MS_MAX = 500;

/** A client that pauses this long after a refusal needs no pacing. */
export const REFUSAL_RUN_GAP_MS: number = REFUSAL_DELAY_MS_MAX + 400;

/** Refused tokens that are remembered, and their length: enough for a JWT, and 2 MB in all. */
export const REFUSED_TOKENS_MAX = 1000;
export const REFUSED_TOKEN_LENGTH_MAX = 2048;

/** etcd: simple_token.go simpleTokenTTLResolution. */
export const TOKEN_SWEEP_MS = 1000;

/** etcd: options.go DefaultTTL of signed tokens. */
export const JWT_TTL_MS_DEFAULT: number = 5 * 60 * 1000;

/** A signed token with three claims has 200 to 900 characters; others put more into theirs. */
export const JWT_LENGTH_MAX = 8192;

/**
 * Size of the cache of verified tokens, a few megabytes. Each verification takes 0.1 ms on the
 * event loop.
 */
export const JWTS_KNOWN_MAX = 10_000;

/** Keys that are tried for one token. A set that is being rotated has two or three. */
export const JWT_KEYS_MAX = 32;

/** A set of 32 large keys has 30 kB. */
export const KEY_FILE_BYTES_MAX: number = 1024 * 1024;

/** Interval between checks for changed key files. */
export const KEY_FILES_CHECK_MS = 1000;

/**
 * Limits on the number and bytes of calls waiting for their token's log entry. They are needed
 * because a caller can put any index in a token.
 */
export const WAITING_CALLS_MAX = 10_000;
export const WAITING_BYTES_MAX: number = 16 * 1024 * 1024;

/** Longer than the lag of any connected member. Beyond it the client needs a new token anyway. */
export const WAITING_MS_MAX = 5000;

/** Interval between checks of the applied index: about the time of a small batch. */
export const WAITING_CHECK_MS = 2;

/**
 * The memory of waiting password jobs, and that of one without its password. About 15,000 logins
 * of one address and user may wait, since clientv3 logs in for all streams that ended together.
 */
export const PASSWORD_JOBS_BYTES_MAX: number = 32 * 1024 * 1024;
export const PASSWORD_JOB_BYTES = 1024;

/** bcrypt ignores further bytes. etcd refuses to set a longer password. */
export const PASSWORD_BYTES_MAX = 72;
