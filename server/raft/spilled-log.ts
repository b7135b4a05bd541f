// Committed entries that have left the memory, and can still be sent to a member. Types only.

import type { Entry } from './types.ts';

export interface SpilledEntries {
  /** The term of the entry before the first. */
  readonly term: number;
  /** At least one, and about as many as one message holds. */
  readonly entries: readonly Entry[];
}

export interface SpilledLog {
  /** Infinity while it is empty. */
  readonly firstIndex: number;
  /** The entries that follow `index`; undefined if it does not have them. */
  after(index: number): SpilledEntries | undefined;
  hasRoom(): boolean;
  /** Entries that do not follow those it has replace them. */
  add(previousTerm: number, entries: readonly Entry[]): void;
  clear(): void;
}
