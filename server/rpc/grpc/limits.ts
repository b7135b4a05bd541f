// Limits and defaults of the gRPC layer.

/** Flag byte and 32-bit length before every message. */
export const MESSAGE_PREFIX_BYTES: number = 5;

/**
 * Uncompressed bytes per turn, for stream messages and compressed requests. Decoding takes up to 30
 * ns a byte.
 */
export const MESSAGE_BYTES_PER_TURN: number = 256 * 1024;
