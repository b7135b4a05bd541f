// What scrubs and repairs need of the disk and of the peers. Types only, so that it does not load
// RocksDB and the simulator can supply its own.

import type { Logger } from '../../../lib/base/logger.ts';
import type { PasswordRequest } from '../../../lib/base/password-request.ts';
import type { SurveyedPeers } from '../../cluster/damage-survey.ts';
import type { StoreCopy } from '../../cluster/transport/store-copy.ts';
import type { RepairRecord } from '../../repair/repair-record.ts';
import type { FileSystem } from '../../storage/file-system.ts';
import type { ScrubbedStore } from '../../storage/scrub/scrubbed-store.ts';
import type { WalMetadata } from '../../storage/wal/wal-messages.ts';
import type { Parts } from './member-parts.ts';

/** A member's data directory. Reviews and copies happen while its store is closed. */
export interface DataDirectory {
  /** Holds the log and the Raft snapshots. */
  readonly fileSystem: FileSystem;
  readonly segmentSizeBytes: number;
  readRecord(): RepairRecord;
  /** The record is durable when this returns. */
  writeRecord(record: RepairRecord): void;
  takePasswordRequest?(): PasswordRequest | undefined;
  freeBytes(): Promise<number>;
  /** Throws StoreOpenError if another process uses the store. */
  refuseIfLocked(): Promise<void>;
  /** Reads all records and changes nothing. Resolves with the last applied index. */
  review(): Promise<number>;
  /** Builds a new store beside the damaged one. Throws unless it is at that index. */
  download(database: AsyncIterable<Uint8Array>, index: number, logger: Logger): Promise<void>;
  /** Puts the new store in place. Resolves with the folder that keeps the damaged files. */
  swapIn(): Promise<string>;
  /** Deletes what a review or a download has left. */
  discard(): Promise<void>;
  openScrub(member: Parts<'storage' | 'node' | 'snapshots'>, logger: Logger): ScrubbedStore;
}

export interface RepairPeers extends SurveyedPeers {
  /** `wantsFiles`: the peer's files as they are, instead of a database that it reads them into. */
  copy(url: string, self: WalMetadata, wantsFiles: boolean): Promise<StoreCopy>;
  /** Ends the requests under way. Further ones may follow. */
  close(): void;
}
