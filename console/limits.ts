// The limits and polling intervals of the page.

/** Often enough to feel live, and to count seconds down. */
export const POLL_MS = 1000;

/** A poll that takes longer marks what is shown as old. The member waits 2 s twice for a peer. */
export const POLL_OVERDUE_MS = 5000;

/** The member records a point every five seconds. */
export const METRICS_POLL_MS = 2500;

/** One count of hot keys; the next follows after POLL_MS. */
export const HOT_COUNT_MS = 2000;

/** What fits on a screen. */
export const TOP_ROWS_MAX = 15;

/** Several screens of the tree in a request, and a few megabytes of them in memory. */
export const PAGE_ROWS = 256;
export const PAGES_MAX = 64;

/** Following the latest revision walks the whole tree each time; larger ones wait for a click. */
export const FOLLOWED_ROWS_MAX = 20_000;

/** Browsers limit the height of an element, Firefox to 17 million pixels. */
export const TRACK_PIXELS_MAX = 8_000_000;

/** A watch shows the start of its newest values, and is drawn a few times a second. */
export const EVENTS_MAX = 200;
export const PREVIEW_LENGTH_MAX = 120;
export const WATCH_DRAW_MS = 200;

/** If a diff takes longer, the value is shown as entirely replaced. */
export const DIFF_TIMEOUT_MS = 200;

/** Deeper than any Kubernetes object, and far from the end of the stack. */
export const MESSAGE_DEPTH_MAX = 32;

/** Leaves time to compact and defragment before writes are refused. */
export const QUOTA_WARNING_FRACTION = 0.8;

/** A value is validated when typing pauses, since it is broken in the middle of most edits. */
export const VALIDATE_PAUSE_MS = 400;

/** An export or import is held in the tab's memory several times over. */
export const TRANSFER_KEYS_MAX = 20_000;
export const TRANSFER_BYTES_MAX = 64_000_000;

/** The default of --max-txn-ops. */
export const TRANSFER_BATCH_KEYS = 128;

/** More than the protobuf framing of a guarded put, with the header of its request. */
export const OPERATION_BYTES = 128;

/** Keys that a dialog lists. */
export const PREVIEW_KEYS_MAX = 200;

/** Unchanged lines around a change, as in a unified diff. */
export const DIFF_CONTEXT_LINES = 5;

/** A longer value is shown without colors, because its many elements would make the page slow. */
export const HIGHLIGHT_CHARS_MAX = 200_000;

/** A repair is shown for as long as a second one would suggest a failing disk. */
export const REPAIR_SHOWN_MS = 86_400_000;

/** Users that are named in the question before their role is deleted. */
export const ROLE_USERS_MAX = 20;

/** As long as `etcdctl top clients` counts, so that their figures can be compared. */
export const CLIENT_COUNT_MS = 5000;

/** Clients renew after a third of the TTL, so this finds the holders of leases up to a minute. */
export const LEASE_COUNT_MS = 21_000;
