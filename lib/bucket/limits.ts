// The limits of bucket access, each with its reason.

/** An address that does not answer is wrong, or behind a firewall. */
export const CONNECT_TIMEOUT_MS = 10_000;
/** A server may be silent for this long while it verifies and joins the parts of a large file. */
export const SILENCE_TIMEOUT_MS = 120_000;
/** Attempts of a request, and of a download without progress. Each may wait for a timeout. */
export const ATTEMPTS_MAX = 6;
/** A connection that delivers less has made no progress: a large file would never arrive. */
export const PROGRESS_BYTES_MIN = 65_536;
/**
 * The pause before the first retry, which then doubles. A request outlasts an outage of six
 * seconds, and one to a closed port fails within eight.
 */
export const S3_RETRY_MS = 200;
/** As in the SDK: the most that is added at random, and for a Retry-After header. */
export const S3_JITTER_MS = 50;
export const S3_THROTTLED_JITTER_MS = 1000;
export const S3_RETRY_AFTER_MS_MAX = 5000;

/** Keys that are listed to try a prefix: enough to get past a folder's marker and hidden files. */
export const PREFIX_TRIAL_KEYS = 8;
/** Names that are sorted in one turn of the event loop, which takes about 3 ms. */
export const SORT_BATCH_NAMES = 2048;
/** Sorted files that a reader gets in one turn. The archive needs about 2 ms for them. */
export const SORTED_FILES_PER_TURN = 256;

/** Azure allows 50,000 blocks, so this serves files of 195 GiB. */
export const AZURE_BLOCK_BYTES = 4_194_304;
/** The SDK's backoff then ends after about five seconds; its default would take two minutes. */
export const AZURE_RETRY_MS = 200;
/** The SDK parses a page of a listing on the event loop, and the default is 5,000 blobs. */
export const AZURE_PAGE_FILES = 250;
