// The limits of encryption, each with its reason.

/** Fixed by the format. */
export const CHUNK_BYTES: number = 64 * 1024;
