// Limits of mvcc, each with its reason.

/**
 * Bytes of one chunk of the key arena: big enough that chunks are few, small enough to allocate in
 * no time.
 */
export const ARENA_CHUNK_BYTES: number = 1 << 20;

/**
 * Keys above this many bytes get a chunk of their own, so that the waste at a chunk's end stays
 * small.
 */
export const ARENA_OWN_CHUNK_BYTES: number = ARENA_CHUNK_BYTES >>> 3;

/** Chunks an arena may have; a key reference keeps 14 bits for the chunk. 16 GiB of key bytes. */
export const ARENA_CHUNKS_MAX: number = 1 << 14;

/** The longest shared prefix and suffix of a key. Each length must fit in its byte. */
export const PREFIX_BYTES_MAX = 255;
export const SUFFIX_BYTES_MAX = 126;

/**
 * A new prefix must be this much longer than the neighbour's, so that a few keys repay its cost.
 */
export const PREFIX_GAIN_BYTES_MIN = 12;

/** Entries of the index at most: a leaf slot keeps one of its 32 bits for "deleted". */
export const INDEX_ENTRIES_MAX = 0x7fff_ffff;

/**
 * Format version of an index checkpoint. Increase it whenever the format changes; a test pins a
 * checkpoint's digest to enforce this.
 */
export const INDEX_CHECKPOINT_VERSION = 3;

/**
 * Records per checkpoint slice: 0.3 ms, or 0.9 ms with keys scattered in memory, or 4 ms with a
 * lease lookup for each.
 */
export const CHECKPOINT_SLICE_RECORDS = 1500;

/** Size at which a checkpoint piece ends. A slice of short keys fills a third of it. */
export const CHECKPOINT_PIECE_BYTES: number = 128 << 10;

/** Records read from the backend at once while the index is rebuilt; about 5 ms of work. */
export const RESTORE_BATCH_RECORDS = 2000;

/** Compaction hashes remembered. etcd: server/storage/mvcc/hash.go hashStorageMaxSize. */
export const COMPACTION_HASHES_MAX = 10;

/**
 * Default budget of the value cache, half for written values and half for read values. Each half
 * holds fifty thousand small values.
 */
export const VALUE_CACHE_BYTES: number = 32 << 20;

/** Slots of the value cache, a power of two; a slot costs 41 bytes. */
export const VALUE_CACHE_SLOTS: number = 1 << 16;

/** A cached value with this many hits is hot. A page that a few clients list has fewer. */
export const HOT_VALUE_HITS = 8;

/** Hot values that one read may copy, which takes well under a millisecond for small ones. */
export const RENEWED_VALUES_MAX = 256;

/** Values above this many bytes are not cached: RocksDB's own cost no longer dominates for them. */
export const VALUE_CACHE_ITEM_BYTES_MAX: number = 64 << 10;

/** Bytes of the shared buffers that small encoded KeyValues are cut from. */
export const VALUE_SLAB_BYTES: number = 64 << 10;

/** KeyValues above this many bytes get a buffer of their own, so that slabs waste little. */
export const VALUE_SLAB_ITEM_BYTES_MAX: number = VALUE_SLAB_BYTES >>> 3;

/**
 * A transaction's bookkeeping arrays are reused up to this many changes; larger ones are released.
 */
export const TXN_CHANGES_KEPT = 4096;

/**
 * Records a catch-up step of the watch hub reads at most. etcd: watchBatchMaxRevs, distinct
 * revisions.
 */
export const WATCH_STEP_RECORDS = 1000;

/**
 * Records that a catch-up step reads even if they are large. etcd sends a short history in one
 * response, and its tests of fragments expect that of ten values of 1 MB.
 */
export const WATCH_STEP_RECORDS_MIN = 16;

/** The part of `loadedBytesMax` that those may take: one scan at the smallest memory limit. */
export const WATCH_STEP_FRACTION: number = 1 / 6;

/** The assumed size of an unread value: the default request size limit. */
export const LARGE_VALUE_BYTES: number = 1.5 * 1024 * 1024;

/**
 * The events of a revision are streamed from this many times `streamedBytesMin` on. Until then they
 * are encoded once for all their watchers.
 */
export const SHARED_EVENTS_FACTOR = 4;

/** The heap that an event takes beside its bytes. */
export const EVENT_HEAP_BYTES = 200;

/** Records that are scanned together for streamed events; each may need a previous value. */
export const STREAMED_EVENT_RECORDS = 64;

/** A batch of streamed events ends at this size, which a slow client leaves in memory. */
export const STREAMED_EVENT_BYTES: number = 256 * 1024;

/**
 * Watchers that get events from one catch-up step at most. etcd: maxWatchersPerSync, 512, for all
 * records at once.
 */
export const WATCH_STEP_WATCHERS = 1024;

/** Events times watchers that one catch-up step aims at: about 5 ms of handing out responses. */
export const WATCH_STEP_DELIVERIES = 20_000;

/**
 * Full catch-up steps after which watchers further behind have their turns. The streak then has
 * most of the time, and they wait less than 0.1 s.
 */
export const WATCH_STREAK_STEPS = 16;

/** Waiting watchers that a catch-up step examines to find those near its first revision. */
export const WATCH_STEP_CANDIDATES = 8192;

/**
 * A range with at least this many watchers gets one response per batch of entries. Others get one
 * per revision, as in etcd.
 */
export const HELD_WATCHERS_MIN = 32;

/** Held events are sent early at this size, which is far below any client's limit. */
export const HELD_EVENTS_BYTES_MAX: number = 32 << 10;

/** Maximum watchers per stream, to bound memory. etcd has no limit. */
export const WATCHERS_PER_STREAM_MAX: number = 1 << 20;

/** Heap per watcher, including its RangePlace and stream entry but excluding its keys. */
export const WATCHER_BYTES = 300;

/** Key and range end of a watcher up to this size are short; no known client has longer ones. */
export const SHORT_WATCHED_BYTES_MAX = 2048;

/** Total size of all longer watched keys. Comparing a key with all of them takes 10 ms. */
export const LONG_WATCHED_BYTES_MAX: number = 8 << 20;

/**
 * Events are delivered immediately if changes times watched ranges is at most this. A matching pair
 * costs 0.1 us.
 */
export const NOTIFIED_PAIRS_MAX = 200_000;

/** Blocks of a key's history that a lookup follows before it searches: 1,000 versions. */
export const HISTORY_WALK_BLOCKS = 8;

/** Bits of the key hash's directory: more than the keys that fit into memory need. */
export const HASH_DEPTH_MAX = 20;

/** Maximum height of the key tree; 64^7 keys is unreachable. */
export const TREE_HEIGHT_MAX = 8;

/** Index rows whose retained revisions are passed to a sweep per step: about 0.2 ms. */
export const KEEP_SLICE_ROWS = 8192;

/** What the index takes at most for a key beside its bytes, and for each older revision. */
export const INDEX_KEY_BYTES = 60;
export const INDEX_HISTORY_BYTES = 32;

/**
 * A response that delays a compaction must send this much in each such time: 35 kB/s. Clients take
 * bytes in bursts of up to half their window, which a shorter time would take for a stall.
 */
export const PINNED_BYTES_MIN: number = 2 * 1024 * 1024;
export const PINNED_MS_MAX = 60_000;

/**
 * Reads for a stream, and records in each, to spare its watchers a progress report before they
 * move to another member. Beyond these a report is cheaper than finding out.
 */
export const RESUMPTION_READS_MAX = 16;
export const RESUMPTION_RECORDS = 16;
