// The write-ahead log of an in-memory member: the newest snapshot, the entries after it and the
// hard state. Appends count as durable immediately.
import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import type { Entry, HardState, Snapshot } from '../../raft/types.ts';
import type { LogStart } from '../wal/read-log.ts';

export class MemoryWal {
  start: LogStart = { index: 0, term: 0 };
  /** The `data` of the Raft snapshot at `start`. */
  snapshotData: Uint8Array = EMPTY_BYTES;
  entries: Entry[] = [];
  hardState: HardState | undefined = undefined;

  /** Entries replace those from their first index on. */
  append(entries: readonly Entry[], hardState: HardState | undefined): void {
    for (const entry of entries) {
      if (entry.index <= this.start.index) continue;
      this.entries.length = entry.index - this.start.index - 1;
      this.entries.push(entry);
    }
    this.hardState = hardState ?? this.hardState;
  }

  /**
   * Keeps later entries only if they continue the snapshot, since a leader's may have a different
   * history.
   */
  startFrom({ metadata: { index, term }, data }: Snapshot): void {
    const count = index - this.start.index;
    if (count < 0) return;
    const isContinued = count === 0 || this.entries[count - 1]?.term === term;
    this.entries = isContinued ? this.entries.slice(count) : [];
    this.start = { index, term };
    this.snapshotData = data;
  }
}
