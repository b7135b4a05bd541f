// Limits of the RocksDB store, each with its reason.

/**
 * Memory of the meta column's memtables together. It is small on purpose: RocksDB keeps a log file
 * until every column has flushed what the file holds, and the meta column gets few bytes per
 * commit, so a large memtable there would keep gigabytes of logs alive. At 1 MiB it flushes about
 * every 2900 commits.
 */
export const META_MEMTABLE_BYTES: number = 1024 * 1024;

/** The binding's preset for small memtables flushes this many together. */
export const MEMTABLES_PER_FLUSH = 2;

/**
 * On a disk up to this size a flush is a small share of it, so that the last few percent are
 * usable. On larger ones RocksDB's default of 64 MiB is about 3 % or less.
 */
export const SMALL_DISK_BYTES_MAX: number = 1800 * 1024 * 1024;
export const FLUSHES_PER_SMALL_DISK = 64;

/** RocksDB sets aside a little more than a flush for each of two logs and a table. */
export const PREALLOCATED_FLUSHES = 4;

/** The preset's tables are a quarter of a flush; smaller ones would be too many open files. */
export const FLUSH_BYTES_MIN: number = 4 * 1024 * 1024;

/**
 * Forces the meta column to flush: RocksDB gives a memtable a quarter of META_MEMTABLE_BYTES and
 * flushes two.
 */
export const BALLAST_BYTES: number = META_MEMTABLE_BYTES / 4 + 4096;
export const BALLAST_COUNT = 2;

/** Block cache of the meta column: it is read once, at open. */
export const META_CACHE_BYTES: number = 256 * 1024;

/**
 * Background jobs of RocksDB: a flush, a compaction, and a second compaction when it falls behind.
 * One of the revisions can take a minute. Without a thread of its own meanwhile, the meta column
 * collects tables until RocksDB delays every write, on the event loop. Each further job would hold
 * another table in memory.
 */
export const COMPACTION_JOBS = 2;
export const BACKGROUND_JOBS: number = 1 + COMPACTION_JOBS;

/**
 * Accounting: a record's overhead. bbolt has a 16-byte leaf element and fills pages to about 90 %,
 * which adds 16 or more for records of a few hundred bytes.
 */
export const RECORD_OVERHEAD_BYTES = 32;

/** Accounting: bbolt sizes come in pages of this many bytes. */
export const PAGE_BYTES = 4096;

/** Accounting: the size etcd shows for an empty store (five pages). */
export const SIZE_BYTES_MIN: number = 5 * PAGE_BYTES;

/**
 * Rows per step of a long job on the event loop. 256 rows of a typical size take well under 2 ms.
 */
export const SLICE_ROWS = 256;

/**
 * Bytes per step of a long job, which bounds the step for large values (the request limit is 1.5
 * MiB).
 */
export const SLICE_BYTES: number = 256 * 1024;

/** A long job yields to the event loop after running this long. */
export const SLICE_MS = 2;

/**
 * Rows a view reads per step; the reading itself happens on another thread, the loop only takes the
 * rows over.
 */
export const VIEW_ROWS = 512;

/** Bytes after which a view's step ends early. */
export const VIEW_BYTES: number = 512 * 1024;

/**
 * Size of the reused buffer for small-bucket keys, including the bucket byte. Longer keys, such as
 * user and role names of up to 1.5 MiB, get their own buffer.
 */
export const META_KEY_SCRATCH_BYTES = 512;

/** How often a bulk writer checks whether RocksDB has caught up. */
export const FLUSH_POLL_MS = 5;

/**
 * The longest the event loop waits for the snapshot thread to open its view (usually 0.1 ms). After
 * VIEW_GATE_TRIES attempts the snapshot is made on the event loop, in slices.
 */
export const VIEW_GATE_MS = 4;
export const VIEW_GATE_TRIES = 20;

/**
 * Added to a bulk thread's nice value, giving it about a third of the event loop's CPU share under
 * contention.
 */
export const THREAD_PRIORITY = 5;

/** A generation's index checkpoint; see index-checkpoint.ts. */
export const CHECKPOINT_FILE = 'index.image';

/**
 * How long a checkpoint waits for staged writes to commit, and its polling interval. A member
 * commits ten times a second, or sooner on demand.
 */
export const CHECKPOINT_COMMIT_WAIT_MS = 1000;
export const COMMIT_POLL_MS = 1;

/**
 * Growing tables and RocksDB's log are fsynced after this many bytes. That bounds the delay of a
 * WAL fsync on the same disk: 1 ms on a fast one.
 */
export const WRITEBACK_PIECE_BYTES: number = 512 * 1024;

/** A bulk writer waits for the sync of RocksDB's log when it is this far ahead. */
export const UNSYNCED_BULK_BYTES_MAX: number = 8 * WRITEBACK_PIECE_BYTES;

/** Tables that may be written at once: a flush and a compaction, with those of meta between. */
export const GROWING_TABLES_MAX = 4;

/** A deleted file is freed in pieces of about 3 ms, faster than RocksDB can write new ones. */
export const RELEASE_PIECE_BYTES: number = 4 * 1024 * 1024;
export const RELEASE_PAUSE_MS = 1;

/**
 * The types in `statfs` of ext4, XFS, Btrfs, F2FS, ZFS and tmpfs. Their link counts come from the
 * kernel's own inodes. Those of network and FUSE file systems may be cached or invented.
 */
export const LINK_COUNTING_FILE_SYSTEMS: readonly number[] = [
  0xef53, 0x58465342, 0x9123683e, 0xf2f52010, 0x2fc12fc1, 0x01021994,
  // overlayfs, which passes on the counts of its upper file system.
  0x794c7630,
];

/** Deleted files queued for release. More would hold too much disk space. */
export const WAITING_FILES_MAX = 8;

/** Only large files are held open for gradual release; the count covers a store of 8 GiB. */
export const HELD_FILE_BYTES_MIN: number = 2 * RELEASE_PIECE_BYTES;
export const HELD_FILES_MAX = 128;

/**
 * The time without growth after which a table counts as complete. After a wrong guess, the table is
 * merely freed all at once.
 */
export const FINISHED_TABLE_MS = 10_000;

/** Scan for new and deleted files after this much time or this many written bytes. */
export const RELEASE_POLL_MS = 1000;
export const RELEASE_POLL_BYTES: number = 16 * 1024 * 1024;

/** Interval between checks of a growing table's size. */
export const WRITEBACK_POLL_MS = 3;

/** Twice the longest tick of the clock from which Linux takes modification times. */
export const FILE_CLOCK_MS = 20;

/**
 * Read size for validating RocksDB's logs and manifest at startup; a multiple of the 32 KiB block.
 */
export const BOOK_READ_BYTES: number = 1024 * 1024;

/**
 * Trailing log records searched for the last commit. Only ballast and the first parts of an
 * interrupted transaction can follow it.
 */
export const TAIL_RECORDS = 8;

/**
 * Longest edit of a manifest that is read. The largest names every table of a column once, in some
 * 150 bytes each.
 */
export const MANIFEST_EDIT_BYTES_MAX: number = 64 * 1024 * 1024;

/**
 * Set-aside folders to retain. Each may be as large as the database, and older ones are unlikely to
 * be inspected.
 */
export const ASIDE_COUNT_MAX = 3;

/** Blocks in one call of RocksDB, which looks up 32 keys at a time itself. */
export const READ_BLOCKS_MAX = 32;

/** Adjacent records of a list are not copied if they fill this part of their block, or more. */
export const DENSE_BLOCK_FACTOR = 8;

/** The most memory for blocks kept for lists, unless the ceiling of loaded values is lower. */
export const KEPT_BLOCKS_BYTES_MAX: number = 128 * 1024 * 1024;

/** How long a block is kept: the time of a 128 MiB list. Slower lists are bound by their client. */
export const KEPT_BLOCK_MS = 2000;

/** Old blocks are freed at this interval, for about a millisecond. */
export const KEPT_BLOCK_POLL_MS = 50;
export const EXPIRED_BLOCKS_MAX = 512;

/** Blocks that are freed together: one call costs as much as a read. */
export const FREED_BLOCKS_MIN = 16;

/** Work on less data is over before a thread has started, which takes 40 ms and 10 MB. */
export const THREAD_WORK_BYTES_MIN: number = 8 * 1024 * 1024;

/** Chunks in flight between the event loop and a thread, so that neither waits for the other. */
export const CHUNKS_IN_FLIGHT = 4;

/** The size of a sweep batch. The event loop writes its surviving records within a millisecond. */
export const SWEEP_BLOCKS = 512;
export const SWEEP_BYTES: number = 512 * 1024;

/** The same for a hash in a thread, which leaves the event loop nothing to write. */
export const HASH_SWEEP_BYTES: number = 4 * SWEEP_BYTES;

/** Rounds in which a defragmentation's thread copies what was written during the round before. */
export const COPY_ROUNDS_MAX = 16;

/** Records of the first slice in which the event loop copies the rest: one commit's worth. */
export const CATCH_UP_RECORDS = 64;

/** A received file up to this size is a pointer to a generation, not a database. */
export const POINTER_BYTES_MAX = 64;

/** A block that takes longer may be from the disk: one in the system's cache takes about 10 us. */
export const COLD_BLOCK_MS = 0.05;

/** A walk is preloaded in pieces of this size, two or three of them ahead of its reader. */
export const READ_AHEAD_BYTES: number = 4 * 1024 * 1024;
export const READ_AHEAD_BLOCKS_MAX = 1024;

/**
 * Bytes preloaded after one slow read, since preloaded reads do not reveal whether the cache is
 * cold.
 */
export const COLD_RUN_BYTES: number = 64 * 1024 * 1024;

/** Preloads at once: they share libuv's threads, four or more, with the syncs of the log. */
export const PRELOADS_MAX = 3;

/** A smaller budget for flushes means under 384 MiB of memory, too little for a sweep's thread. */
export const SWEEP_THREAD_FLUSH_BYTES_MIN: number = 12 * 1024 * 1024;

/** A defragmentation waits this long for a compaction to start first; it retries far more often. */
export const COMPACTION_TURN_WAIT_MS = 1000;

/** A failed read ends the member, so one that may have been a passing error is repeated. */
export const READ_TRIES = 3;

/** A salvage copies a damaged table in pieces of this size, since disks fail by sectors. */
export const SECTOR_BYTES = 4096;

/** A table's properties lie within this many bytes of its end. */
export const TABLE_PROPERTIES_BYTES = 4096;

/** Marks a generation as compressed; see compression.ts. */
export const COMPRESSED_FILE = 'COMPRESSED';

/** A table's dictionary is trained on 1.6 MB of samples, which are drawn from this much of it. */
export const DICTIONARY_SOURCE_BYTES: number = 4 * 1024 * 1024;

/** The extra memory without a limit on samples, when each background job holds its whole table. */
export const UNLIMITED_TRAINING_BYTES: number = 256 * 1024 * 1024;

/** A smaller store takes less disk than the logs beside it, and fits the page cache. */
export const COMPRESSED_STORE_BYTES_MIN: number = 256 * 1024 * 1024;

/** Below this mean size of a record, decompressing its block is a large part of a read. */
export const COMPRESSED_VALUE_BYTES_MIN = 1024;

/** Random data in Base64 or hex reaches 1.3 to 1.8, and Kubernetes objects 3 and more. */
export const COMPRESSION_RATIO_MIN = 2;

/** A sample of the values takes about a millisecond to compress, once for each flush. */
export const SAMPLED_BYTES: number = 64 * 1024 * 1024;
export const SAMPLE_PIECES = 16;
export const SAMPLE_PIECE_BYTES = 4096;

/**
 * Places of a bbolt file, and bytes at the start of a stream, that are sampled before an import.
 */
export const SAMPLED_LEAVES = 16;
export const SAMPLED_STREAM_BYTES: number = 2 * 1024 * 1024;

/** The largest store that a defragmentation copies, which takes a second or two. */
export const COPIED_STORE_BYTES_MAX: number = 256 * 1024 * 1024;

/** How often the free space is checked while RocksDB compacts. It writes about 10 MB meanwhile. */
export const RECLAIM_POLL_MS = 25;

/**
 * The wait for RocksDB's thread to delete old files. A file that stays longer is read by a view.
 */
export const STALE_WAIT_MS = 2000;

/**
 * The input of one step of RocksDB's compaction, whose output needs free space: four flushes, as
 * its first level has, and on a small disk a quarter of the largest reserve.
 */
export const STEP_FLUSHES = 4;
export const STEP_DISK_FRACTION: number = 1 / 16;

/** The most tables that one compaction reads where its steps cannot be limited. */
export const COMPACTED_TABLES_MAX = 25;

/**
 * The least garbage assumed in newly opened files, as a fraction of their size. The size in use
 * overstates small records, so comparing the two sizes can miss garbage.
 */
export const UNKNOWN_GARBAGE_FRACTION: number = 1 / 16;

/** Turns in which the files of a store are captured, unless a flush or a compaction ends in it. */
export const LINK_TRIES = 20;

/** A linker puts the build ID of a library right after its headers. */
export const ELF_NOTES_BYTES = 4096;

/** A compaction that has no work under way for this long may be waiting for a lost flush. */
export const LOST_FLUSH_POLL_MS = 250;

/** A memtable of this size is flushed if less than that was written in the last interval. */
export const EARLY_FLUSH_BYTES: number = 16 * 1024 * 1024;
export const FLUSH_WATCH_MS = 10_000;

/** An early flush or a larger one takes up to this many flushes of space, for a table and logs. */
export const SPARE_FLUSHES = 3;
