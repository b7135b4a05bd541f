// Limits of mvcc, each with its reason.

/**
 * Format version of an index checkpoint. Increase it whenever the format changes; a test pins a
 * checkpoint's digest to enforce this.
 */
export const INDEX_CHECKPOINT_VERSION = 3;

/** Bytes of the shared buffers that small encoded KeyValues are cut from. */
export const VALUE_SLAB_BYTES: number = 64 << 10;

/** KeyValues above this many bytes get a buffer of their own, so that slabs waste little. */
export const VALUE_SLAB_ITEM_BYTES_MAX: number = VALUE_SLAB_BYTES >>> 3;

/**
 * Records a catch-up step of the watch hub reads at most. etcd: watchBatchMaxRevs, distinct
 * revisions.
 */
export const WATCH_STEP_RECORDS = 1000;

/** The assumed size of an unread value: the default request size limit. */
export const LARGE_VALUE_BYTES: number = 1.5 * 1024 * 1024;

/** A batch of streamed events ends at this size, which a slow client leaves in memory. */
export const STREAMED_EVENT_BYTES: number = 256 * 1024;

/**
 * Watchers that get events from one catch-up step at most. etcd: maxWatchersPerSync, 512, for all
 * records at once.
 */
export const WATCH_STEP_WATCHERS = 1024;

/** Heap per watcher, including its RangePlace and stream entry but excluding its keys. */
export const WATCHER_BYTES = 300;

/** Key and range end of a watcher up to this size are short; no known client has longer ones. */
export const SHORT_WATCHED_BYTES_MAX = 2048;

/** Total size of all longer watched keys. Comparing a key with all of them takes 10 ms. */
export const LONG_WATCHED_BYTES_MAX: number = 8 << 20;

/**
 * Reads for a stream, and records in each, to spare its watchers a progress report before they
 * move to another member. Beyond these a report is cheaper than finding out.
 */
export const RESUMPTION_READS_MAX = 16;
export const RESUMPTION_RECORDS = 16;
