// The limits of the console's API and of the Top service.

/** One slice of one scan runs in a turn: this is the most that scans add to a request's latency. */
export const SCAN_SLICE_MS = 2;

/** A browser opens six connections: enough for a few people at a time. */
export const SCANS_MAX = 32;

/** Each count that runs looks at every request. */
export const HOT_COUNTS_MAX = 4;

/** A count that was asked for by mistake ends by itself. */
export const HOT_DURATION_MS_MAX = 300_000;

/** Finds every key with more than a thousandth of the requests. */
export const HOT_KEYS_MAX = 1024;

/** Larger transactions are not decoded a second time: eight times the default of --max-txn-ops. */
export const HOT_TXN_OPS_MAX = 1024;

/** Keys in lists are truncated to this; it is more than Kubernetes' longest. */
export const LISTED_KEY_BYTES_MAX = 1024;

/** Rows of any list in one response: about a megabyte with the key length above. */
export const ROWS_MAX = 1000;

/** Marks of an outline are thinned out beyond either: a million rows get one for every 1024. */
export const MARKS_MAX = 1024;
export const MARK_BYTES_MAX: number = 256 * 1024;

/** A key of nothing but separators must not become a million rows. */
export const DEPTH_MAX = 64;

/** Longer ones make searching a long key slow, and separate nothing in practice. */
export const SEPARATOR_BYTES_MAX = 16;

/** The leader is asked for the time to live of each lease that is shown. */
export const LEASES_MAX = 100;
export const LEASE_KEYS_MAX = 10;

/** Parsing this much JSON takes a few milliseconds. */
export const REQUEST_BYTES_MAX: number = 512 * 1024;

/** A member that takes longer is shown as unreachable; its answer is one short line. */
export const PEER_TIMEOUT_MS = 2000;
export const PEER_ANSWER_BYTES_MAX = 4096;

/** Fifteen minutes of metrics, about 60 kB as JSON. Peers are asked as often. */
export const SAMPLE_INTERVAL_MS = 5000;
export const METRIC_POINTS_MAX = 180;

/** One search request ends at any of these: a page of results, or a few seconds of work. */
export const SEARCH_HITS_MAX = 200;
export const SEARCH_KEYS_MAX = 250_000;
export const SEARCH_BYTES_MAX: number = 128 * 1024 * 1024;
/** The fraction of those keys and bytes after which a short search request ends. */
export const SHORT_SEARCH_FRACTION = 0.125;

/** A quota of bytes refuses writes before it is exactly full, so the banner comes earlier. */
export const FULL_QUOTA_FRACTION = 0.9;
/** More would not fit in a banner. */
export const FULL_QUOTAS_MAX = 5;

/** A longer pattern could make the search of one large value slow. */
export const SEARCH_TEXT_BYTES_MAX = 200;

/** On each side of a match: together about a line. */
export const EXCERPT_BYTES = 40;

/** Revisions of a key in one response; more are not read at a glance. */
export const HISTORY_ROWS_MAX = 50;

/** Rows of a count by weight. It finds each row with more than a thousandth of the total. */
export const HEAVY_ROWS_MAX = 2048;

/** Streams whose watchers are counted in one turn: about a scan's slice. */
export const STREAMS_PER_TURN = 1000;

/** The revisions of one key that a scan takes from the index at once. */
export const LISTED_REVISIONS_MAX = 1024;

/** The levels of a key that are summed. Kubernetes' keys have up to five. */
export const LEVELS_MAX = 8;

/** A prefix with this much of the total says too little, so its children are shown instead. */
export const EXPANDED_FRACTION = 0.8;
/** If the largest child has less of its parent, the parent is the answer. */
export const EXPANDED_CHILD_FRACTION = 0.1;

/** A prefix with this much of a count's time is worth a row beside the keys. */
export const BUSY_FRACTION = 0.2;

/** The estimated time for a message. A small put or get takes about this on a busy member. */
export const RECEIVED_US = 20;
export const SENT_US = 4;
export const BYTES_PER_US = 500;
/** A get took 25 µs over gRPC, and 80 to 100 µs as JSON. */
export const GATEWAY_FACTOR = 4;

/** What a lease adds to the reported size of the database, as measured with generated IDs. */
export const LEASE_RECORD_BYTES = 55;

/** The renewed leases that one count tells apart, in about 6 MB. */
export const RENEWED_LEASES_MAX = 100_000;

/** Longer leases all outlast an incident, and a single one must not outweigh a leak of many. */
export const WEIGHED_TTL_SECONDS_MAX = 600;
