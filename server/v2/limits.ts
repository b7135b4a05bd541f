// Owns the limits of the v2 store, each with its reason.

/** etcd's: clients know that they may miss what is older. */
export const HISTORY_EVENTS_MAX = 1000;

/** Values of past events stay in memory; a thousand big ones would take a gigabyte. */
export const HISTORY_BYTES_MAX: number = 16 * 1024 * 1024;

/**
 * The whole store as JSON goes into every raft snapshot, and one between members may have 64 MiB.
 * At 200 bytes and more per key these are at most 160,000 keys, whose picture takes 20 ms.
 */
export const IMAGE_BYTES_MAX: number = 32 * 1024 * 1024;

/** Waiting requests of one member: each holds a connection and about 2 KB. */
export const WATCHERS_MAX = 10_000;

/** Writes in progress once there are users: with theirs, below the lag at which all are refused. */
export const SHARED_WRITES_MAX = 512;

/** Writes that wait for one of those places. */
export const WAITING_WRITES_MAX = 4096;

/** Longer keys cost every walk to them; etcd has no limit but the one of a URL. */
export const KEY_BYTES_MAX = 4096;

/** Directories above a key. */
export const KEY_DEPTH_MAX = 128;

/** Keys that one SYNC may end, at about 5 us each; the leader proposes the next one at once. */
export const EXPIRED_KEYS_MAX = 2000;

/** Nodes printed or read before others get their turn, at about 1 us each. */
export const SLICE_NODES = 5000;

/** Names sorted or merged in one go: 2 ms. */
export const SORT_RUN_NODES = 5000;
