// What scrubs and repairs need of the disk and of the peers. Types only, so that it does not load
// RocksDB and the simulator can supply its own.

import type { Logger } from '../../../lib/base/logger.ts';
import type { Member } from '../../cluster/member.ts';
import type { StoreCopy } from '../../cluster/transport/store-copy.ts';
import type { RepairRecord } from '../../repair/repair-record.ts';
import type { ScrubRecord } from '../../storage/disk-records.ts';
import type { FileSystem } from '../../storage/file-system.ts';
import type { WalMetadata } from '../../storage/wal/wal-messages.ts';
import type { Parts } from '../parts/member-parts.ts';

/** A member's data directory. Reviews and copies happen while its store is closed. */
export interface DataDirectory {
  /** Holds the log and the Raft snapshots. */
  readonly fileSystem: FileSystem;
  readRecord(): RepairRecord;
  /** The record is durable when this returns. */
  writeRecord(record: RepairRecord): void;
  freeBytes(): Promise<number>;
  /** Throws StoreOpenError if another process uses the store. */
  refuseIfLocked(): Promise<void>;
  /** Reads all records and changes nothing. Resolves with the last applied index. */
  review(): Promise<number>;
  /** Builds a new store beside the damaged one. Throws unless it is at that index. */
  download(database: AsyncIterable<Uint8Array>, index: number): Promise<void>;
  /** Puts the new store in place. Resolves with the folder that keeps the damaged files. */
  swapIn(): Promise<string>;
  /** Deletes what a review or a download has left. */
  discard(): Promise<void>;
  openScrub(member: Parts<'storage' | 'node' | 'snapshots'>, logger: Logger): ScrubbedStore;
}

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

/** Requests to a peer URL, which work before the member has started. */
export interface RepairPeers {
  members(url: string, clusterId: bigint): Promise<readonly Member[]>;
  status(url: string): Promise<Readonly<Record<string, unknown>>>;
  copy(url: string, self: WalMetadata): Promise<StoreCopy>;
  /** Ends the requests under way. Further ones may follow. */
  close(): void;
}
