// Limits of etcdutl.

/** Rows passed from reader to writer per batch, balancing overhead against memory. */
export const ROWS_PER_BATCH = 1_000;

/** How often defrag and migrate check whether the member has stopped. */
export const LOCK_POLL_MS = 100;

/** The part of the memory limit for the keys of a file that is hashed. V8's heap gets half. */
export const HASHED_KEYS_FRACTION: number = 1 / 4;

/** The heap that such a key takes beside its bytes, with the spare room of a growing Map. */
export const HASHED_KEY_BYTES = 100;

/** Each part of the keys costs a pass over the file. This many hold 25 million keys at 256 MiB. */
export const HASHED_PARTS_MAX = 64;
