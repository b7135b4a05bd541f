// The limits of the JSON codec.

/** Nesting depth of objects and arrays. Go: encoding/json/scanner.go maxNestingDepth. */
export const JSON_DEPTH_MAX = 10_000;

/** Characters of an invalid value that its error quotes. A value may be a megabyte long. */
export const QUOTED_CHARS_MAX = 256;

/**
 * Fields and list items of one request, at 0.2 us each. Far more than the largest transaction has,
 * and limits a malicious request to 20 ms.
 */
export const JSON_VALUES_MAX = 100_000;

/** A field with an escape in its name costs as much as this many ordinary fields. */
export const ESCAPED_NAME_VALUES = 8;

/** A response is printed in chunks of about this many characters, one per turn, taking 1 ms. */
export const PRINTED_CHARS_AT_ONCE: number = 256 * 1024;

/** A tag (5 bytes) followed by the longest number or length (10), rounded up. */
export const SCALAR_BYTES_MAX = 16;

/** The first buffer for a message, which most requests fit into. */
export const START_BYTES = 4096;

/** Larger buffers are not reused, or one request could pin 2 MB permanently. */
export const KEPT_BYTES_MAX: number = 256 * 1024;

/** Characters of a number in any notation. Longer ones are mostly zeros, or malicious. */
export const NUMBER_CHARS_MAX = 1000;

/** Digits of the largest 64-bit number. */
export const DIGITS_MAX = 20;
