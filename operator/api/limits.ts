// The limits of the operator's API, each with its reason.

/**
 * More voters make writes slower and add nothing that a learner would not; etcd's own advice ends
 * at 7, 9 leaves room for replacing two of them.
 */
export const REPLICAS_MAX = 9;

/** A member's name is its cluster's plus six characters, and a DNS label has at most 63. */
export const CLUSTER_NAME_LENGTH_MAX = 50;

/** The first release with /livez and /readyz, which a member's probes use. */
export const VERSION_MIN = '3.5.11';

/**
 * Lists in the specification are walked by CEL rules, whose cost the API server computes from these
 * bounds.
 */
export const EXTRA_ARGS_MAX = 32;
export const EXTRA_ARG_LENGTH_MAX = 256;
export const LIST_ITEMS_MAX = 32;

/** etcd refuses election timeouts over 50 s, and ones under five heartbeats. */
export const ELECTION_TIMEOUT_MS_MAX = 50_000;
export const HEARTBEATS_PER_ELECTION_MIN = 5;

/** With less than a minute, a member whose Pod only moves between nodes would be replaced. */
export const UNHEALTHY_AFTER_MS_MIN = 60_000;

/**
 * A message longer than this is cut; the API server refuses conditions with more than 32768
 * characters.
 */
export const MESSAGE_LENGTH_MAX = 1024;

/** Transferring leadership and syncing the store take seconds. */
export const GRACE_SECONDS_MIN = 10;
/** A Pod that hangs for longer holds up drains and rolls. */
export const GRACE_SECONDS_MAX = 3600;

/** The longest common name of a certificate (RFC 5280), which carries the username. */
export const USERNAME_LENGTH_MAX = 64;
/** Each permission is checked on every call of the user. Tenants need only a few. */
export const PERMISSIONS_MAX = 64;
/** A Secret has at most eight keys to copy, and a few programs with different names for them. */
export const SECRET_KEYS_MAX = 32;

/** A termination message has at most 4096 bytes, and its beginning states the error. */
export const RESTORE_TEXT_MAX = 2_048;
/** Restores in place whose archives stay reachable: more than a retention period should see. */
export const EARLIER_CLUSTERS_MAX = 16;

/** Time ranges in status.archive, the newest ones: as many as a member reports. */
export const ARCHIVE_RANGES_MAX = 16;

/** Audit rules, and names in one: the policy must fit an environment variable of 128 KiB. */
export const AUDIT_ITEMS_MAX = 15;

/** Entries of each list in status.takeover: several for each of nine members. */
export const TAKEOVER_RECORDS_MAX = 64;

/** Sets of recipients in status.archive, the newest ones: a rotation a day for two months. */
export const ARCHIVE_KEYS_MAX = 64;

/** etcd's quota where none is set. etcd: server/storage/quota.go DefaultQuotaBytes. */
export const QUOTA_BYTES_DEFAULT: number = 2 * 1024 ** 3;
/** What a default quota leaves free for the log and for compactions, or else half of the volume. */
export const VOLUME_RESERVE_BYTES: number = 1024 ** 3;

/** Published sizes follow the real ones in steps, so that a busy cluster causes few writes. */
export const DB_SIZE_STEP_BYTES = 16_777_216;
