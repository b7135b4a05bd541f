// The limits of the JSON codec.

/** Objects and arrays inside each other. Go: encoding/json/scanner.go maxNestingDepth. */
export const JSON_DEPTH_MAX = 10_000;

/** Characters of a refused value that its error repeats: a value may have a megabyte. */
export const QUOTED_CHARS_MAX = 256;

/**
 * Fields and list items of one request, at 0.2 us each: many more than the largest transaction
 * has, and 20 ms for who means harm.
 */
export const JSON_VALUES_MAX = 100_000;

/** A field whose name has an escape takes as long as so many others. */
export const ESCAPED_NAME_VALUES = 8;

/** An answer is printed in parts of about this many characters, one in each turn: 1 ms. */
export const PRINTED_CHARS_AT_ONCE: number = 256 * 1024;

/** Bytes of a tag with the longest number or length behind it: 5 and 10, rounded up. */
export const SCALAR_BYTES_MAX = 16;

/** The first buffer for a message, which most requests fit into. */
export const START_BYTES = 4096;

/** A larger buffer is not kept for the next request: one of them would hold 2 MB for good. */
export const KEPT_BYTES_MAX: number = 256 * 1024;

/** Characters of a number, however it is written: more are many zeros, or harm. */
export const NUMBER_CHARS_MAX = 1000;

/** Of the largest 64-bit number. */
export const DIGITS_MAX = 20;
