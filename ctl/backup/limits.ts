// Limits for saving and restoring backups.

/** A hung member must not block the use of the others. A busy one responds within a second. */
export const ANSWER_TIMEOUT_MS = 10_000;

/**
 * A restore needs two copies of the database: first the snapshot and the restored file, then that
 * file and the member's store. The remainder is for the WAL.
 */
export const RESTORE_ROOM_FACTOR = 2.1;

/** A database grows while it is copied. */
export const SAVE_ROOM_FACTOR = 1.1;

/** The minimum TTL that a member grants with etcd's default election timeout. */
export const LEASE_TTL_SECONDS_MIN = 2;

/** One request to the source of a takeover; a firewall that drops packets gives no other sign. */
export const SOURCE_QUESTION_MS = 5_000;
/** Between attempts on a peer port, each of which may leave a warning in the source's log. */
export const SOURCE_RETRY_MS = 1_000;
/** Kubernetes keeps 4,096 bytes of a termination message. */
export const SOURCE_REPORT_LENGTH_MAX = 3_800;
