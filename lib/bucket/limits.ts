// The bounds of talking to a bucket, each with its reason.

/** S3 takes no smaller parts than 5 MiB but for the last; larger ones cost memory, not requests. */
export const PART_BYTES_MIN = 8_388_608;
export const SMALL_PART_BYTES = 5_242_880;
/** S3 takes 10,000 parts. The rest is room for a size that was rounded. */
export const PARTS_MAX = 9_000;
/** Parts on their way at a time, each of which is in memory. */
export const PARTS_AT_ONCE = 3;

/** The library reads keys from files again when five minutes of this are left: after 5 s. */
export const KEYS_MS_MAX = 305_000;

/** An address that does not answer is wrong, or behind a firewall. */
export const CONNECT_TIMEOUT_MS = 10_000;
/** A server that checks and copies the parts of a large file is silent for so long. */
export const SILENCE_TIMEOUT_MS = 120_000;
/** The library's own waits between them double: the last attempt is some ten seconds behind. */
export const ATTEMPTS_MAX = 6;

/** A file on its way into a folder that has not grown for a day has lost its writer. */
export const PART_IDLE_MS_MAX = 86_400_000;
