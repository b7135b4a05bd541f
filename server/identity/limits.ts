// Owns the numbers of tokens and passwords, each with its reason.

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
 * Signed tokens whose signature is not checked again: each check takes a tenth of a millisecond of
 * the event loop. With their texts these are some megabytes.
 */
export const JWTS_KNOWN_MAX = 10_000;

/** Keys that are tried for one token. A set that is being rotated has two or three. */
export const JWT_KEYS_MAX = 32;

/** A set of 32 large keys has 30 kB. */
export const KEY_FILE_BYTES_MAX: number = 1024 * 1024;

/** Between two looks whether files of keys have changed. */
export const KEY_FILES_CHECK_MS = 1000;

/**
 * Calls that wait until this member has applied the entry their token came with, and the bytes of
 * their requests: the index in a token is whatever its bearer writes there.
 */
export const WAITING_CALLS_MAX = 10_000;
export const WAITING_BYTES_MAX: number = 16 * 1024 * 1024;

/** Longer than any member lags that is not cut off; its client needs another token anyway. */
export const WAITING_MS_MAX = 5000;

/** Between two looks whether the entries are applied: as long as a small batch takes. */
export const WAITING_CHECK_MS = 2;

/**
 * Passwords that wait for a processor. A hash of the default cost takes 50 to 100 ms, and clients
 * wait for some seconds: more would be hashed for nobody.
 */
export const PASSWORDS_WAITING_MAX = 1000;

/** bcrypt reads no more. etcd refuses longer ones when they are set. */
export const PASSWORD_BYTES_MAX = 72;
