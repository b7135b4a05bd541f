// The limits of the codec and of logged requests.

/**
 * The deepest message nesting. Go's protobuf allows 10,000, but real transactions nest only a few
 * levels, and recursion must never overflow the stack.
 */
export const NESTING_MAX = 100;

/**
 * Characters of a request in a log line. etcd logs all of it, but a transaction may have a megabyte
 * of keys, and log collectors truncate or drop lines at 16 KiB.
 */
export const REQUEST_TEXT_CHARS_MAX = 8192;
