// Owns the numbers of this folder and the reason for each.

/**
 * Memory of the meta column's memtables together. It is small on purpose: RocksDB keeps a log file
 * until every column has flushed what the file holds, and the meta column gets few bytes per
 * commit, so a large memtable there would keep gigabytes of logs alive. At 1 MiB it flushes about
 * every 2900 commits.
 */
export const META_MEMTABLE_BYTES: number = 1024 * 1024;

/** The binding's preset for small memtables flushes so many together. */
export const MEMTABLES_PER_FLUSH = 2;

/**
 * On a disk up to this size a flush is a small share of it, so that the last few percent are
 * usable. On larger ones RocksDB's default of 64 MiB is about 3 % or less.
 */
export const SMALL_DISK_BYTES_MAX: number = 1800 * 1024 * 1024;
export const FLUSHES_PER_SMALL_DISK = 64;

/** The preset's tables are a quarter of a flush; smaller ones would be too many open files. */
export const FLUSH_BYTES_MIN: number = 4 * 1024 * 1024;

/**
 * What makes the meta column flush: RocksDB gives a memtable a quarter of META_MEMTABLE_BYTES and
 * flushes two.
 */
export const BALLAST_BYTES: number = META_MEMTABLE_BYTES / 4 + 4096;
export const BALLAST_COUNT = 2;

/** Block cache of the meta column: it is read once, at open. */
export const META_CACHE_BYTES: number = 256 * 1024;

/**
 * Background threads of RocksDB. Appending revisions needs one flush at a time and compactions are
 * file moves.
 */
export const BACKGROUND_THREADS = 1;

/**
 * Accounting: what a record costs beside key and value. bbolt: 16 bytes of leaf element, and pages
 * filled to about 90 %, which for records of a few hundred bytes is another 16 or more.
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

/** A long job gives the event loop back after this much time of its own. */
export const SLICE_MS = 2;

/**
 * Rows a view reads per step; the reading itself happens on another thread, the loop only takes the
 * rows over.
 */
export const VIEW_ROWS = 512;

/** Bytes after which a view's step ends early. */
export const VIEW_BYTES: number = 512 * 1024;

/**
 * Longest key of a small bucket, bucket byte included. etcd's longest are user and role names,
 * which requests limit to 1.5 MiB; longer keys take a buffer of their own, this is only the reused
 * one.
 */
export const META_KEY_SCRATCH_BYTES = 512;

/** How often a bulk writer looks whether RocksDB has caught up. */
export const FLUSH_POLL_MS = 5;

/**
 * Longest the event loop waits for the snapshot thread to fix its view, 0.1 ms as a rule. After so
 * many tries the snapshot is written on the event loop, in slices.
 */
export const VIEW_GATE_MS = 4;
export const VIEW_GATE_TRIES = 20;

/**
 * Added to the "nice" of a thread that does bulk work: about a third of the event loop's
 * share of a processor that both want.
 */
export const THREAD_PRIORITY = 5;

/**
 * The file of a generation that holds what the next start need not compute; index-checkpoint.ts.
 */
export const IMAGE_FILE = 'index.image';

/**
 * No image is begun where less is free: one of ten million keys may take half of it, and a log
 * without room is fatal.
 */
export const IMAGE_FREE_BYTES_MIN: number = 512 * 1024 * 1024;

/**
 * Longest that an image waits for staged writes to be committed, and how often it looks: a member
 * commits ten times a second, sooner when somebody waits for it.
 */
export const IMAGE_COMMIT_WAIT_MS = 1000;
export const COMMIT_POLL_MS = 1;

/**
 * A table being written is synced whenever this much was added: a log's sync on the same disk then
 * waits for about so much, 1 ms on a fast disk. The same holds for RocksDB's log.
 */
export const WRITEBACK_PIECE_BYTES: number = 512 * 1024;

/** A bulk writer waits for the sync of RocksDB's log when it is this far ahead. */
export const UNSYNCED_BULK_BYTES_MAX: number = 8 * WRITEBACK_PIECE_BYTES;

/** Tables that may be written at once: a flush and a compaction, with those of meta between. */
export const GROWING_TABLES_MAX = 4;

/** A deleted file is freed in pieces of about 3 ms, faster than RocksDB can write new ones. */
export const RELEASE_PIECE_BYTES: number = 4 * 1024 * 1024;
export const RELEASE_PAUSE_MS = 1;

/** Deleted files that wait for their turn. More would keep too much of the disk. */
export const WAITING_FILES_MAX = 8;

/** Files that are kept open for that: those worth it, of a store of up to 8 GiB. */
export const HELD_FILE_BYTES_MIN: number = 2 * RELEASE_PIECE_BYTES;
export const HELD_FILES_MAX = 128;

/** New and deleted files are looked for after so much time, or so many bytes of writes. */
export const RELEASE_LOOK_MS = 1000;
export const RELEASE_LOOK_BYTES: number = 16 * 1024 * 1024;

/** How often it is looked whether a table has grown. */
export const WRITEBACK_POLL_MS = 3;

/**
 * What is read at a time of RocksDB's logs and manifest when a start checks them: whole blocks of
 * 32 KiB.
 */
export const BOOK_READ_BYTES: number = 1024 * 1024;

/**
 * So many of the last records of a log are searched for the last commit: behind it are at most the
 * ballast, and the first parts of a transaction that a crash ended.
 */
export const TAIL_RECORDS = 8;

/**
 * Longest edit of a manifest that is read. The largest names every table of a column once, in some
 * 150 bytes each.
 */
export const MANIFEST_EDIT_BYTES_MAX: number = 64 * 1024 * 1024;

/**
 * Folders of things put aside that a store keeps. Each may be as large as the database; whoever has
 * not looked after three odd starts will not look.
 */
export const ASIDE_COUNT_MAX = 3;

/** A defragmentation leaves this much of the disk free: one segment of the write-ahead log. */
export const COPY_FREE_BYTES_MIN: number = 64 * 1024 * 1024;

/** Blocks in one call of RocksDB, which looks up 32 keys at a time itself. */
export const READ_BLOCKS_MAX = 32;

/** Adjacent records of a list are not copied if they fill this part of their block, or more. */
export const DENSE_USED_PART = 8;

/** Blocks that are freed together: one call costs as much as a read. */
export const FREED_BLOCKS_MIN = 16;

/** Work on less data is over before a thread has started, which takes 40 ms and 10 MB. */
export const THREAD_WORK_BYTES_MIN: number = 8 * 1024 * 1024;

/** Chunks on their way between the event loop and a thread, so that neither waits for the other. */
export const CHUNKS_IN_FLIGHT = 4;

/** A batch of a sweep. The event loop writes what is left of it in a millisecond at most. */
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

/** A block that takes longer came from the disk: one in the system's cache takes about 10 us. */
export const COLD_BLOCK_MS = 0.05;

/** A walk is preloaded in pieces of this size, two or three of them ahead of its reader. */
export const READ_AHEAD_BYTES: number = 4 * 1024 * 1024;
export const READ_AHEAD_BLOCKS_MAX = 1024;

/** So much is preloaded after one slow read, since the reads that it speeds up tell nothing. */
export const COLD_RUN_BYTES: number = 64 * 1024 * 1024;

/** Preloads at once: they share libuv's threads, four or more, with the syncs of the log. */
export const PRELOADS_MAX = 3;

/** A smaller budget for flushes means under 384 MiB of memory, too little for a sweep's thread. */
export const SWEEP_THREAD_FLUSH_BYTES_MIN: number = 12 * 1024 * 1024;

/** A defragmentation waits this long for a compaction to start first; it retries far more often. */
export const COMPACTION_TURN_WAIT_MS = 1000;
