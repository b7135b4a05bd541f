// Assertions of internal invariants. They stay on in production: a broken invariant is a bug, and
// stopping with diagnostics is better than continuing with wrong data. Input (network, disk, YAML)
// is never asserted.

/** A broken invariant. The process reports it and exits; never catch it in order to continue. */
export class AssertionError extends Error {
  override readonly name: string = 'AssertionError';
}

/**
 * Throws AssertionError with `message` unless `condition` holds. Put the numbers in the message.
 */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}

/**
 * Throws AssertionError. For hot paths, where `assert` would build its message even when the
 * condition holds.
 */
export function broken(message: string): never {
  throw new AssertionError(message);
}

/** Returns a value that an invariant guarantees to be present. */
export function must<T>(value: T | null | undefined, why: string): T {
  if (value === undefined || value === null) throw new AssertionError(`missing value: ${why}`);
  return value;
}

/** Returns `list[index]`, where an invariant guarantees that the index is in range. */
export function at<T>(list: ArrayLike<T>, index: number): T {
  const value = list[index];
  if (value === undefined) {
    throw new AssertionError(`index ${index} outside of a list of ${list.length}`);
  }
  return value;
}

/**
 * Ends an exhaustive switch: the type checker proves no case is missing, this proves it at run
 * time.
 */
export function unreachable(value: never): never {
  throw new AssertionError(`unreachable case: ${JSON.stringify(value)}`);
}
