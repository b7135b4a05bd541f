// Owns the bounds of the node: how much may wait and for how long. Each number says why.

/**
 * etcd: server.go maxGapBetweenApplyAndCommitIndex. More than this and new requests are refused.
 */
export const APPLY_LAG_MAX = 5000;

/**
 * etcd: maxPriorityGap. What frees resources may wait behind more, where feature gate
 * PriorityRequest is on.
 */
export const PRIORITY_APPLY_LAG_MAX = 10_000;

/**
 * Entries and their bytes that are applied between two looks at the clock: small ones take 5 to 10
 * us each, large ones some 2 ms a megabyte.
 */
export const APPLY_ENTRIES_MAX = 64;
export const APPLY_BYTES_MAX: number = 1024 * 1024;

/**
 * Time of one turn for applying. The log that a start replays, and commands that are applied in
 * steps, take many turns.
 */
export const APPLY_SLICE_MS = 10;

/**
 * Entries in one batch of the store: a commit of so many small ones holds the event loop for 0.1 to
 * 0.2 ms, and costs each of them next to nothing.
 */
export const COMMIT_ENTRIES_MAX = 64;

/** Bytes of entries in one batch: their values stay in memory until they are committed. */
export const COMMIT_BYTES_MAX: number = 256 * 1024;

/**
 * Proposals waiting for their apply. A stalled disk must not let memory grow without end; 100,000
 * small requests are about 100 MB, and no client count we know needs more in flight.
 */
export const PENDING_PROPOSALS_MAX = 100_000;

/**
 * The news of a commit waits so long for entries to travel with: longer than a client takes from
 * one write to the next, shorter than what a watcher on another member would notice beside the
 * network.
 */
export const COMMIT_NOTICE_HOLD_MS = 1;

/** Reads waiting for a read index or for the apply; a read holds a few hundred bytes. */
export const PENDING_READS_MAX = 200_000;

/**
 * Added to twice the election timeout to give the time a request may take. etcd: config.go
 * ReqTimeout.
 */
export const REQUEST_TIMEOUT_BASE_MS = 5000;

/** etcd: v3_server.go readIndexRetryTime. A waiting read asks again after this long. */
export const READ_INDEX_RETRY_MS = 500;

/**
 * etcd: lessor.go defaultLeaseRevokeRate: at most 1000 revokes per second, looked at twice a
 * second.
 */
export const LEASE_EXPIRY_INTERVAL_MS = 500;
export const LEASES_REVOKED_PER_PASS = 500;

/**
 * Requests of other members that were read before they got into the log: as many as a busy leader
 * has under way.
 */
export const FOREIGN_COMMANDS_MAX = 5000;
export const FOREIGN_COMMANDS_BYTES_MAX: number = 16 * 1024 * 1024;

/**
 * Leases whose remaining time one entry of the log tells: applying it takes a few milliseconds.
 * etcd: lessor.go maxLeaseCheckpointBatchSize.
 */
export const LEASE_CHECKPOINTS_PER_ENTRY = 1000;

/**
 * etcd: server.go monitorVersionInterval, rounded: how often the leader looks whether the cluster
 * version may rise.
 */
export const VERSION_MONITOR_INTERVAL_MS = 4000;

/**
 * Raft log entries kept in memory beyond the catch-up window before they are dropped together: what
 * stays is copied, so dropping 100 of them, as etcd does, would cost as much memory per put as the
 * put itself.
 */
export const LOG_COMPACT_STEP = 1000;

/**
 * Entries that stay, and are copied, for each one that is dropped: a long log that a learner works
 * through is not copied at each of its answers.
 */
export const LOG_COMPACT_COPIES_MAX = 16;

/** A log that exceeds its bytes is cut to this share of them, so that not every commit cuts it. */
export const LOG_KEPT_SHARE = 0.75;

/**
 * How much more log a leader keeps in memory, beyond the catch-up window, while a member takes it
 * over entry by entry: cut off in the middle, that one would start over with a snapshot of all
 * data.
 */
export const STREAMED_LOG_BYTES_MAX: number = 256 * 1024 * 1024;

/**
 * Log entries kept in memory by a member without others, however many --snapshot-catchup-entries
 * allows: nobody can ask for them, and entries kept for longer than a young generation lives make
 * work and garbage in the old one. One that joins a longer log gets a snapshot.
 */
export const LONE_CATCHUP_ENTRIES = 500;

/**
 * Share of one slice of what somebody waits for (a big range, catch-up of watchers): milliseconds
 * of the event loop.
 */
export const BACKGROUND_SLICE_MS = 4;

/**
 * The same for what nobody waits for, compaction and hashing. Half of it, because on a machine with
 * more to do than it has processors a slice takes twice as long as it works: the loop is made to
 * wait for a processor in the middle of it.
 */
export const HOUSEWORK_SLICE_MS = 2;

/**
 * Records that a slice of a compaction handles for each revision written since the slice before,
 * even if that takes longer than HOUSEWORK_SLICE_MS; the end of a batch still ends the slice. With
 * less than one, each compaction takes longer than the last. The idea is that of Go's mark assists.
 */
export const COMPACTED_PER_REVISION = 2;

/** The longest slice of a compaction that writes are ahead of; a default batch takes 5 ms. */
export const COMPACTION_SLICE_MS_MAX = 8;

/**
 * Between two looks whether clients have read enough for reads to go on that wait with their rows.
 */
export const ROOM_RETRY_MS = 10;

/**
 * Bytes handed to raft in one step, so that one WAL write and one Ready stay in the range of
 * megabytes.
 */
export const PROPOSAL_BATCH_BYTES_MAX: number = 4 * 1024 * 1024;

/** Records compacted between two looks at the clock, at about 5 us each. */
export const COMPACTION_STEP_RECORDS = 100;

/**
 * So many turns with a single entry make a lone client, whose syncs may hold up the loop. With two
 * thousand requests per second there are never so many in a row: some turn in between has two.
 */
export const LONE_TURNS_MIN = 16;

/** Records hashed between two looks at the clock; about half a millisecond. */
export const HASH_STEP_RECORDS = 200;

/** How often a keep-alive of an expired lease looks whether the revocation is applied. */
export const LEASE_EXPIRED_RETRY_MS = 50;

/** etcd: publish waits the request timeout for an answer; a failed try is repeated after this. */
export const PUBLISH_RETRY_MS = 500;

/** A publish that a known leader has left unanswered for so long may be lost, and is repeated. */
export const PUBLISH_REPEAT_MS = 1000;

/**
 * Membership changes that wait. Raft takes one at a time, and a person or an operator makes them.
 */
export const PENDING_CONF_CHANGES_MAX = 64;

/** etcd: v3_server.go LeaseRenew. Between two questions to a leader that did not answer. */
export const LEADER_RETRY_MS = 50;

/** How often auto-compaction by revisions looks at their count. etcd: revision.go revInterval. */
export const REVISION_SAMPLE_INTERVAL_MS = 300_000;

/** How often a sweep that waits for other bulk work asks the store again. */
export const SWEEP_RETRY_MS = 20;

/** Beside writers, a compaction that sweeps rests so many times as long as its slice took. */
export const SWEEP_REST_PARTS = 3;
export const SWEEP_REST_MS_MIN = 3;

/** Writers count as present for so long after a write: they may be waiting for the disk. */
export const WRITERS_ACTIVE_MS = 200;

/** A sync counts as stalled after an election timeout, but no sooner than etcd calls it slow. */
export const STALL_MS_MIN = 1000;

/**
 * A stalled member is left behind when it has waited this many times as long as the others need to
 * commit. Equally slow disks differ by a factor of two at most, through the phase of their syncs.
 */
export const LEFT_BEHIND_FACTOR = 3;

/** Leases stop counting down during a longer hold-up; shorter ones are usual on a busy machine. */
export const LEASE_PAUSE_AFTER_MS = 500;
