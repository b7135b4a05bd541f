// Summarizes the size of the Raft log, so that a member that has stepped back can estimate how many
// bytes it has to catch up.

import type { Entry } from '../../raft/types.ts';

/** The resolution of a backlog summary. A smaller backlog fits any disk. */
const BACKLOG_BYTES_MIN = 4096;

/** The size of the entries from an index on. Indexes descend, and sizes at least double. */
type Backlog = readonly (readonly [index: number, sizeBytes: number])[];

interface Log {
  readonly firstIndex: number;
  readonly lastIndex: number;
  entry(index: number): Entry;
}

export function backlogOf(log: Log): Backlog {
  const rows: [number, number][] = [];
  let sizeBytes = 0;
  let limitBytes = BACKLOG_BYTES_MIN;
  for (let index = log.lastIndex; index >= log.firstIndex; index--) {
    const { length } = log.entry(index).data;
    if (sizeBytes + length > limitBytes) {
      rows.push([index + 1, sizeBytes]);
      limitBytes = 2 * (sizeBytes + length);
    }
    sizeBytes += length;
  }
  return [...rows, [log.firstIndex, sizeBytes]];
}

/**
 * The size of the entries after `lastIndex`, overestimated by a factor of two at most. Undefined if
 * the member would get a snapshot.
 */
export function bytesAfter(backlog: Backlog, lastIndex: number): number | undefined {
  return backlog.find(([index]) => index <= lastIndex + 1)?.[1];
}
