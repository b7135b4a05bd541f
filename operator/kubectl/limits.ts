// The bounds of the kubectl plugin, each with its reason.

/** The timeout of one API server request, while a user waits. */
export const QUESTION_MS = 30_000;

/** kubectl has to find the Pod's node and connect to its kubelet. */
export const FORWARD_MS = 30_000;

/** The longest Node timer: about 24 days. */
export const FOLLOW_MS = 2_147_483_647;

/** Log lines per member in a report: hours for a healthy member, minutes for a failing one. */
export const REPORT_LINES = 5_000;

/** The poll interval while waiting for a cluster. The operator acts about once a second. */
export const POLL_MS = 500;

/** The size of the token in the console's URL: 128 bits cannot be guessed. */
export const TOKEN_BYTES = 16;

/** The lowest memory limit that members are tested with; docs/sizing.md. */
export const DRAFT_MEMORY_MIN = '256Mi';
