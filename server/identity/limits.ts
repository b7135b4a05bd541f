// Limits for tokens and passwords.

/** etcd: simple_token.go defaultSimpleTokenLength. */
export const SIMPLE_TOKEN_LETTERS = 16;

/** etcd: simple_token.go simpleTokenTTLDefault, for a --auth-token-ttl of 0. */
export const TOKEN_TTL_SECONDS_DEFAULT = 300;

/** Simple tokens of all users, about 50 MB: 700 logins a second at the default TTL. */
export const SIMPLE_TOKENS_MAX = 200_000;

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
 * Queued password jobs. A hash takes 50 to 100 ms at the default cost, so clients would time out in
 * a longer queue.
 */
export const PASSWORDS_WAITING_MAX = 1000;

/** bcrypt ignores further bytes. etcd refuses to set a longer password. */
export const PASSWORD_BYTES_MAX = 72;
