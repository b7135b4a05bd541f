// What the scrubber reads. Types only, so that the simulator can supply its own.

import type { ScrubRecord } from '../disk-records.ts';

export type Pause = () => Promise<void>;

/** The store and the files of a running member. */
export interface ScrubbedStore {
  /** The listener learns of every failed read that looks like damage, from any thread. */
  onDamage(listener: (damage: string) => void): void;
  /** Reads a column from a key on, and yields the key to resume from after each step. */
  verifyRecords(column: 'revisions' | 'meta', start: Uint8Array): AsyncIterable<Uint8Array>;
  /** In the order of their paths. */
  listFiles(): Promise<FileCheck[]>;
  /** Notes the checksums of tables that are new. */
  noteTables(pause: Pause): Promise<void>;
  readProgress(): ScrubRecord;
  writeProgress(record: ScrubRecord): Promise<void>;
}

export interface FileCheck {
  readonly path: string;
  /** Returns a description of the damage, if any. */
  verify(pause: Pause): Promise<string | undefined>;
  /** False for a file that has been deleted or replaced since it was listed. */
  isInUse(): boolean;
  rewrite(): Promise<void>;
}
