// Spreads out lease expiries after an election. A new leader restarts all countdowns at once, so
// leases with equal TTLs would expire faster than they can be revoked. etcd: lessor.go Promote.
import { DueHeap, type DueItem } from '../../lib/base/due-heap.ts';
import { type Lease, lifeMs } from './lease.ts';
import { LEASE_STEP_COUNT, LEASES_REVOKED_PER_SECOND } from './limits.ts';

/** Fewer than can be revoked, so that leases which ended for other reasons still get their turn. */
const SPREAD_PER_SECOND = (3 * LEASES_REVOKED_PER_SECOND) / 4;

/** The leases whose life is `dueMs`. */
interface Equals extends DueItem {
  readonly leases: Lease[];
}

/**
 * Calls `start` with each lease and the length of its countdown, in steps. Walks them by expiry in
 * windows of a second: once more than 750 end within one, each further one is moved back in
 * proportion, and the window grows with it.
 */
export function* spreadExpiries(
  parts: readonly (readonly Lease[])[],
  start: (lease: Lease, leftMs: number) => void,
): Generator<undefined, void, void> {
  const byLife = new Map<number, Equals>();
  const order = new DueHeap<Equals>();
  let visits = 0;
  for (const part of parts) {
    for (const lease of part) {
      let equals = byLife.get(lifeMs(lease));
      if (equals === undefined) {
        equals = { dueMs: 0, heapIndex: -1, leases: [] };
        byLife.set(lifeMs(lease), equals);
        order.schedule(equals, lifeMs(lease));
      }
      equals.leases.push(lease);
      if (++visits % LEASE_STEP_COUNT === 0) yield;
    }
  }
  const isFew = visits < LEASES_REVOKED_PER_SECOND;
  let baseMs = 0;
  let windowEndMs = Number.NEGATIVE_INFINITY;
  let expiries = 0;
  for (let equals = order.peek(); equals !== undefined; equals = order.peek()) {
    order.remove(equals);
    const leftMs = equals.dueMs;
    for (const lease of equals.leases) {
      if (leftMs > windowEndMs) {
        baseMs = leftMs;
        windowEndMs = baseMs + 1000;
        expiries = 0;
      }
      let delayMs = 0;
      if (++expiries > SPREAD_PER_SECOND && !isFew) {
        // A lease that ends n milliseconds into the window already has that much of its delay.
        delayMs = 1000 * (expiries / SPREAD_PER_SECOND) - (leftMs - baseMs);
        windowEndMs = baseMs + delayMs;
      }
      start(lease, leftMs + delayMs);
      if (++visits % LEASE_STEP_COUNT === 0) yield;
    }
  }
}
