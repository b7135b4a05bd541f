// Limits of the v2 store.

/** Same as etcd. Clients expect that older events may be unavailable. */
export const HISTORY_EVENTS_MAX = 1000;

/** Values of past events stay in memory; a thousand big ones would take a gigabyte. */
export const HISTORY_BYTES_MAX: number = 16 * 1024 * 1024;

/**
 * Every Raft snapshot contains the whole store as JSON, and is limited to 64 MiB between members.
 * At 200 or more bytes per key this allows at most 160,000 keys, which take 20 ms to copy.
 */
export const IMAGE_BYTES_MAX: number = 32 * 1024 * 1024;

/** Watches per member. Each holds a connection and about 2 KB. */
export const WATCHERS_MAX = 10_000;

/**
 * Concurrent v2 writes when authentication is enabled. Together with the users' writes, this stays
 * below the lag at which all writes are rejected.
 */
export const SHARED_WRITES_MAX = 512;

/** Writes queued for one of those slots. */
export const WAITING_WRITES_MAX = 4096;

/** Longer keys slow down every lookup. etcd is limited only by the URL length. */
export const KEY_BYTES_MAX = 4096;

/** Directories above a key. */
export const KEY_DEPTH_MAX = 128;

/** Keys that one SYNC may expire, at about 5 us each. The leader proposes the next immediately. */
export const EXPIRED_KEYS_MAX = 2000;

/** Nodes serialized or read before yielding, at about 1 us each. */
export const SLICE_NODES = 5000;

/** Names sorted or merged in one go: 2 ms. */
export const SORT_RUN_NODES = 5000;
