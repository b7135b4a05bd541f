// Exponential backoff. Callers add their own jitter.

/** `firstMs` for 0 doublings, and never more than `mostMs`. */
export function backoffMs(firstMs: number, doublings: number, mostMs: number): number {
  return Math.min(firstMs * 2 ** doublings, mostMs);
}
