// Owns the numbers of mvcc, each with its reason.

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

/** Longest shared prefix of a key, and longest rest: each length has to fit into its byte. */
export const PREFIX_BYTES_MAX = 255;
export const SUFFIX_BYTES_MAX = 126;

/** A key gets a new prefix that is so much longer than its neighbour's: few keys repay it. */
export const PREFIX_GAIN_BYTES_MIN = 12;

/** Entries of the index at most: a leaf slot keeps one of its 32 bits for "deleted". */
export const INDEX_ENTRIES_MAX = 0x7fff_ffff;

/**
 * Version of the form of an index image. To be raised whenever that form changes: a test holds the
 * digest of an image, and fails when that was forgotten.
 */
export const INDEX_IMAGE_VERSION = 3;

/**
 * Records of the index that a slice of an image handles: 0.3 ms, 0.9 ms when the keys are scattered
 * over memory, 4 ms when leases are asked for each.
 */
export const IMAGE_SLICE_RECORDS = 1500;

/** Bytes after which a piece of an image ends: a slice of short keys makes a third of it. */
export const IMAGE_PIECE_BYTES: number = 128 << 10;

/** Records read from the backend at once while the index is rebuilt; about 5 ms of work. */
export const RESTORE_BATCH_RECORDS = 2000;

/** Default of --compaction-batch-limit. etcd: server/storage/mvcc/kvstore.go. */
export const COMPACTION_BATCH_LIMIT = 1000;

/** Compaction hashes remembered. etcd: server/storage/mvcc/hash.go hashStorageMaxSize. */
export const COMPACTION_HASHES_MAX = 10;

/**
 * Default budget of the value cache, half for what was written and half for what was read: each is
 * enough for the values of fifty thousand small keys.
 */
export const VALUE_CACHE_BYTES: number = 32 << 20;

/** Slots of the value cache, a power of two; a slot costs 24 bytes. */
export const VALUE_CACHE_SLOTS: number = 1 << 16;

/** Values above this many bytes are not cached: RocksDB's own cost no longer dominates for them. */
export const VALUE_CACHE_ITEM_BYTES_MAX: number = 64 << 10;

/** Bytes of the shared buffers that small encoded KeyValues are cut from. */
export const VALUE_SLAB_BYTES: number = 64 << 10;

/** KeyValues above this many bytes get a buffer of their own, so that slabs waste little. */
export const VALUE_SLAB_ITEM_BYTES_MAX: number = VALUE_SLAB_BYTES >>> 3;

/**
 * Changes of one transaction whose bookkeeping arrays are kept for the next; larger ones are given
 * back.
 */
export const TXN_CHANGES_KEPT = 4096;

/**
 * Records a catch-up slice of the watch hub reads at most. etcd: watchBatchMaxRevs, distinct
 * revisions.
 */
export const WATCH_SLICE_RECORDS = 1000;

/** The default limit of a request: what a value counts as before it is read. */
export const LARGE_VALUE_BYTES: number = 1.5 * 1024 * 1024;

/** An event is in memory as a record, encoded, and in its response. */
export const EVENT_COPIES = 3;

/**
 * Watchers that one catch-up slice serves at most. etcd: maxWatchersPerSync, 512, for all records
 * at once.
 */
export const WATCH_SLICE_WATCHERS = 1024;

/** Events times watchers that one catch-up slice aims at: about 5 ms of handing out responses. */
export const WATCH_SLICE_DELIVERIES = 20_000;

/** Waiting watchers a catch-up slice looks at to find companions for its leader. */
export const WATCH_SLICE_CANDIDATES = 8192;

/**
 * So many watchers of one range get the events of a batch of entries in one response. Fewer get one
 * for each revision, as from etcd.
 */
export const HELD_WATCHERS_MIN = 32;

/** Events are sent before their batch ends from this size on: far below any client's limit. */
export const HELD_EVENTS_BYTES_MAX: number = 32 << 10;

/** Watchers of one stream at most; etcd has no limit, the memory of a server has. */
export const WATCHERS_PER_STREAM_MAX: number = 1 << 20;

/** Heap that a watcher takes beside its keys, with its place and its entry in the stream. */
export const WATCHER_BYTES = 300;

/** Key and range end of a watcher up to this size are short; no known client has longer ones. */
export const SHORT_WATCHED_BYTES_MAX = 2048;

/** The longer ones of all watchers together: comparing a key with all of them takes 10 ms. */
export const LONG_WATCHED_BYTES_MAX: number = 8 << 20;

/**
 * Changes of a transaction times watched ranges up to which its events are handed out at once, at
 * 0.1 us for each pair that matches.
 */
export const NOTIFIED_PAIRS_MAX = 200_000;

/** Bits of the key hash's directory: more than the keys that fit into memory need. */
export const HASH_DEPTH_MAX = 20;

/** Levels of the key tree: 64^7 keys do not exist. */
export const TREE_HEIGHT_MAX = 8;

/** Rows of the index whose kept revisions go to a sweep at once: about 0.2 ms. */
export const KEEP_SLICE_ROWS = 8192;
