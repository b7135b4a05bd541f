// Limits of the node, such as queue sizes and timeouts, each with its reason.

/**
 * etcd: server.go maxGapBetweenApplyAndCommitIndex. More than this and new requests are refused.
 */
export const APPLY_LAG_MAX = 5000;

/**
 * etcd: maxPriorityGap. The higher limit for requests that free resources, with feature gate
 * PriorityRequest.
 */
export const PRIORITY_APPLY_LAG_MAX = 10_000;

/**
 * Entries and bytes applied between clock checks. Small entries take 5 to 10 us each, large ones
 * about 2 ms per megabyte.
 */
export const APPLY_ENTRIES_MAX = 64;
export const APPLY_BYTES_MAX: number = 1024 * 1024;

/** Apply time per turn. Log replay at startup and commands applied in steps take many turns. */
export const APPLY_SLICE_MS = 10;

/**
 * Entries per store batch. Committing this many small entries blocks the event loop for 0.1 to 0.2
 * ms, a negligible cost per entry.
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
 * How long a commit index waits for entries to carry it: longer than the gap between a client's
 * sequential writes, but negligible next to network latency for watchers on other members.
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
 * A member counts as cut off after this many election timeouts without a leader. The count begins
 * half a timeout after the leader's last message, and an election begins within two.
 */
export const CUT_OFF_ELECTION_TIMEOUTS = 2;

/**
 * A peer counts as leaderless for this many election timeouts after it has shown so. A voter
 * without a leader asks for votes at least once in two.
 */
export const LEADERLESS_PEER_ELECTION_TIMEOUTS = 3;

/**
 * etcd: lessor.go defaultLeaseRevokeRate: at most 1000 revocations per second, checked twice a
 * second.
 */
export const LEASE_EXPIRY_INTERVAL_MS = 500;
export const LEASES_REVOKED_PER_PASS = 500;

/** Cached commands of forwarded proposals: as many as a busy leader has in flight. */
export const FOREIGN_COMMANDS_MAX = 5000;
export const FOREIGN_COMMANDS_BYTES_MAX: number = 16 * 1024 * 1024;

/**
 * Lease checkpoints per log entry. Applying them takes a few milliseconds. etcd: lessor.go
 * maxLeaseCheckpointBatchSize.
 */
export const LEASE_CHECKPOINTS_PER_ENTRY = 1000;

/**
 * etcd: server.go monitorVersionInterval, rounded: how often the leader checks whether to raise the
 * cluster version.
 */
export const VERSION_MONITOR_INTERVAL_MS = 4000;

/**
 * Entries beyond the catch-up window that accumulate before the in-memory log is compacted.
 * Retained entries are copied, so etcd's step of 100 would allocate as much per put as the put
 * itself.
 */
export const LOG_COMPACT_STEP = 1000;

/**
 * Maximum entries copied per entry dropped, so that a long log is not copied on every response from
 * a learner that is catching up.
 */
export const LOG_COMPACT_COPIES_MAX = 16;

/**
 * A log over its byte budget is compacted to this share of it, to avoid compacting on every commit.
 */
export const LOG_KEPT_FRACTION = 0.75;

/**
 * Extra log that a leader retains beyond the catch-up window while a member is replicating it.
 * Compacting it would force that member to start over with a full snapshot.
 */
export const STREAMED_LOG_BYTES_MAX: number = 256 * 1024 * 1024;

/**
 * Caps --snapshot-catchup-entries in a single-member cluster. No peer needs the entries, and those
 * that outlive V8's young generation add collection work. A member that joins after compaction gets
 * a snapshot.
 */
export const LONE_CATCHUP_ENTRIES = 500;

/** The same in bytes: 500 large values would be memory that no follower ever reads. */
export const LONE_CATCHUP_BYTES: number = 1024 * 1024;

/**
 * Slice length for work that a client is waiting for, such as large ranges and watcher catch-up.
 */
export const BACKGROUND_SLICE_MS = 4;

/** While more watchers that are behind arrive, catch-up has a slice this often. */
export const ARRIVING_SLICE_INTERVAL_MS = 20;

/**
 * Slice length for compaction and hashing. It is half as long, because on an overloaded machine
 * preemption doubles a slice's duration.
 */
export const HOUSEWORK_SLICE_MS = 2;

/**
 * Records that a slice of a compaction handles for each revision written since the slice before,
 * even if that takes longer than HOUSEWORK_SLICE_MS; the end of a batch still ends the slice. With
 * less than one, each compaction takes longer than the last. The idea is that of Go's mark assists.
 */
export const COMPACTED_PER_REVISION = 2;

/** The longest slice of a compaction that is falling behind writes. A default batch takes 5 ms. */
export const COMPACTION_SLICE_MS_MAX = 8;

/**
 * Bytes handed to raft in one step, so that one WAL write and one Ready stay in the range of
 * megabytes.
 */
export const PROPOSAL_BATCH_BYTES_MAX: number = 4 * 1024 * 1024;

/** Records compacted between clock checks, at about 5 us each. */
export const COMPACTION_STEP_RECORDS = 100;

/**
 * This many consecutive single-entry turns indicate a lone client, whose fsyncs may block the loop.
 * At two thousand requests per second, some turn in such a run always has two entries.
 */
export const LONE_TURNS_MIN = 16;

/** Records hashed between clock checks; about half a millisecond. */
export const HASH_STEP_RECORDS = 200;

/** How often a keep-alive of an expired lease checks whether the revocation is applied. */
export const LEASE_EXPIRED_RETRY_MS = 50;

/** Delay before retrying a failed publish. etcd: publish waits for the request timeout. */
export const PUBLISH_RETRY_MS = 500;

/** A publish with no response from a known leader after this long may be lost, and is repeated. */
export const PUBLISH_REPEAT_MS = 1000;

/**
 * Pending membership changes. Raft accepts one at a time, and only administrators or an operator
 * make them.
 */
export const PENDING_CONF_CHANGES_MAX = 64;

/** Delay before retrying a leader that did not respond. etcd: v3_server.go LeaseRenew. */
export const LEADER_RETRY_MS = 50;

/** The check interval of revision-based auto-compaction. etcd: revision.go revInterval. */
export const REVISION_SAMPLE_INTERVAL_MS = 300_000;

/** How often a sweep that waits for other bulk work asks the store again. */
export const SWEEP_RETRY_MS = 20;

/**
 * The part of the wait for a sweep's thread that counts as the work of a HashKV call. The wait
 * grows on a busy machine, and an occasional hash must not outrank a steady load.
 */
export const SWEEP_WORK_FRACTION: number = 1 / 4;

/** While writers are active, a sweep pauses for this multiple of its slice's duration. */
export const SWEEP_PAUSE_FACTOR = 3;
export const SWEEP_PAUSE_MS_MIN = 3;

/** Writers count as active for this long after a write, since they may be waiting for the disk. */
export const WRITERS_ACTIVE_MS = 200;

/** A sync counts as stalled after an election timeout, but no sooner than etcd calls it slow. */
export const STALL_MS_MIN = 1000;

/**
 * A stalled member is left behind when it has waited this many times as long as the others need to
 * commit. Equally slow disks differ by a factor of two at most, through the phase of their syncs.
 */
export const LEFT_BEHIND_FACTOR = 3;

/**
 * A disk that ends a stall within this time is slow, not hung: a request that waits for two such
 * syncs is still answered. For SLOW_SYNC_MEMORY_MS its syncs may then take this long.
 */
export const SLOW_SYNC_MS_MAX = 3500;
export const SLOW_SYNC_MEMORY_MS: number = 5 * 60_000;

/**
 * A member lags if its disk gets an entry this long after the commit, and this many times as long
 * as the commit took. It is slow after lagging for SLOW_MS, which a burst of writes does not cause.
 */
export const SLOW_LAG_MS_MIN = 200;
export const SLOW_LAG_FACTOR = 2;
export const SLOW_MS = 15_000;

/** Longer stalls defer the expiry of leases. Shorter ones are normal on a busy machine. */
export const LEASE_PAUSE_AFTER_MS = 500;

/** After a pause, holders get up to this long to renew. gRPC reconnects after a second. */
export const LEASE_GRACE_MS_MAX = 2000;

/** A leader that takes no renewals defers expiry for this long while the cluster takes writes. */
export const LEASE_PAUSE_WRITES_MS_MAX = 5000;

/** Election timeouts for which a member must be current before priority makes it the leader. */
export const PRIORITY_STEADY_POLLS: number = 10;
/**
 * Lets a better candidate finish its transfer first, although members look at different moments.
 */
export const PRIORITY_POLLS_PER_RANK: number = 3;
/**
 * Priority leaves a deliberate transfer alone for this long: enough to defragment or stop a member.
 */
export const PRIORITY_YIELD_MS: number = 5 * 60_000;

/**
 * The first and the longest wait before a transfer is repeated. The wait doubles, since a transfer
 * pauses writes and extends all leases. A link that keeps failing, or a load that slows down
 * whoever leads, then costs one election an hour.
 */
export const TRANSFER_BACKOFF_MS = {
  leaving: [0, 0],
  stalled: [0, 0],
  damaged: [1000, 30_000],
  short: [5000, 30_000],
  slow: [300_000, 3_600_000],
  priority: [60_000, 3_600_000],
} as const;

/** Tries of a password reset at a start. Each may wait for the request timeout. */
export const PASSWORD_RESET_TRIES = 3;

/** A forgotten request must not change a password at some restart months later. */
export const PASSWORD_REQUEST_MS_MAX = 3_600_000;

/** While entries are spilled, the log is cut in steps of a few megabytes, or milliseconds. */
export const SPILLED_LOG_KEPT_FRACTION: number = 15 / 16;

/** The waits that are remembered for traces. A request is answered within a few of them. */
export const TRACED_WAITS_MAX = 128;

/** A shorter wait explains nothing about a request of 100 ms. */
export const TRACED_WAIT_MS_MIN = 2;

/** A client that leaves a faster write before its deadline has not given up on a slow member. */
export const PROMPT_WRITE_MS_MAX = 500;

/** Writes are paced for this long after watchers were last pressed: longer than most turns. */
export const PACING_MS = 100;

/**
 * A watcher's keys count as lagging for one to two of these periods after it last lagged: longer
 * than a client takes to read a full stream.
 */
export const LAGGING_KEYS_MS = 1000;

/** The part of its timeout for which a write may wait for watchers. The rest is for the log. */
export const PACED_TIMEOUT_FRACTION: number = 1 / 2;

/**
 * The bytes of paced writes in a turn of all voters together: 3 ms of work, with the events of
 * three API servers. A socket takes about 1.5 MB in a turn, however long the turn is.
 */
export const PACED_TURN_BYTES: number = 256 * 1024;

/** Paced writes that may wait in each queue: seconds of work. Further ones push the first on. */
export const PACED_WRITES_MAX = 10_000;

/** Paced writes in a turn, for each revision by which lagging watchers advanced in the last. */
export const PACED_ADVANCE_FRACTION: number = 1 / 2;

/** However slowly watchers advance, turns of 10 ms carry the Lease objects of 4,000 nodes. */
export const PACED_SMALL_WRITES_MIN = 4;

/** Smaller writes have a queue of their own. A Lease object of Kubernetes has less than 1 KiB. */
export const PACED_LARGE_BYTES_MIN = 2048;
