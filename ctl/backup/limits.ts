// Limits for saving and restoring backups.

/** A hung member must not block the use of the others. A busy one responds within a second. */
export const ANSWER_TIMEOUT_MS = 10_000;

/**
 * A restore needs two copies of the database: first the snapshot and the restored file, then that
 * file and the member's store. The remainder is for the WAL.
 */
export const RESTORE_ROOM_RATIO = 2.1;

/** A database grows while it is copied. */
export const SAVE_ROOM_RATIO = 1.1;

/** The minimum TTL that a member grants with etcd's default election timeout. */
export const LEASE_TTL_SECONDS_MIN = 2;
