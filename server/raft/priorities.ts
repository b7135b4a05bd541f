// The leader priorities that members have announced. They decide who campaigns first and who is
// offered leadership, but never a vote: the lowest may be the only one with the newest entries.

import type { MemberId } from './types.ts';

/** Senders announce a priority before they are known as members. No cluster sees this many. */
const PRIORITIES_MAX = 4096;

export class Priorities {
  readonly #announced: Map<MemberId, number> = new Map();

  /** Undefined for a member that announces none, such as Go etcd. */
  set(id: MemberId, priority: number | undefined): void {
    this.#announced.delete(id);
    if (priority === undefined || this.#announced.size >= PRIORITIES_MAX) return;
    this.#announced.set(id, priority);
  }

  has(id: MemberId): boolean {
    return this.#announced.has(id);
  }

  of(id: MemberId): number {
    return this.#announced.get(id) ?? 0;
  }

  /** Sorts the highest priority first. */
  compare(a: MemberId, b: MemberId): number {
    return this.of(b) - this.of(a);
  }
}
