// What a member needs of its storage, whether that is a disk (open-storage.ts) or memory
// (server/embed). Types only: nothing here loads RocksDB.

import type { Backend } from '../../../lib/base/backend.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { Member } from '../../cluster/member.ts';
import type { IndexImage } from '../../mvcc/image-reader.ts';
import type { IndexBuilder } from '../../mvcc/index-builder.ts';
import type { LogWriter } from '../../node/ready-loop.ts';
import type { MemoryLog } from '../../raft/memory-log.ts';
import type { Entry, HardState } from '../../raft/types.ts';
import type { DataPaths } from '../../storage/data-dir.ts';
import type { ViewedStore } from '../../storage/rocks/bulk/store-hash.ts';
import type { RocksBackend } from '../../storage/rocks/rocks-backend.ts';
import type { SnapDirectory } from '../../storage/snap/snap-directory.ts';
import type { SnapshotExports } from '../../storage/snapshot-export.ts';
import type { Wal } from '../../storage/wal/wal.ts';
import type { WalMetadata } from '../../storage/wal/wal-messages.ts';

type Upkeep = 'sync' | 'close' | 'defragment' | 'hasImage' | 'dropImage' | 'beginImage';

/** A member's storage, open, with what it says. */
export interface MemberStorage {
  readonly backend: Backend &
    ViewedStore &
    Pick<RocksBackend, Upkeep> &
    Partial<Pick<RocksBackend, 'openReadCount'>>;
  readonly wal: LogWriter & Pick<Wal, 'saveSnapshot' | 'releaseTo' | 'purge' | 'close'>;
  readonly snapshots: Pick<SnapDirectory, 'save' | 'purge'>;
  readonly databases: Databases;
  /** Undefined for a member in memory. */
  readonly files?: StorageFiles;
  /** Budget of mvcc's cache of values, where the default does not fit. */
  readonly valueCacheBytes?: number;
  /** The image of the index that was read with the store; it is given out once. */
  takeImage?(): IndexImage | undefined;
  /** The store came from a bbolt database; finishTakeover is still to be called. */
  readonly isTakenOver: boolean;
  finishTakeover(logger: Logger): void;
  /** Converts a store of an older format, while the member serves. A rejection is fatal. */
  upgrade?(): Promise<void>;
  readonly metadata: WalMetadata;
  readonly hardState: HardState;
  readonly log: MemoryLog;
  /** Index of the snapshot the log starts from; 0 without one. */
  readonly snapshotIndex: number;
  /** What that snapshot carries beside the database; empty without one. */
  readonly snapshotData: Uint8Array;
  /** The entries that led to that snapshot, where a disk still has them; see `readBefore`. */
  readBeforeSnapshot?(keptBytes: number): readonly Entry[];
  /** How far the store has come. */
  readonly position: { readonly index: number; readonly term: number };
  /** Members of the cluster that is being joined, until the log tells who they are. */
  readonly others: readonly Member[];
}

/** The parts of a data directory, for scrubs and repairs. */
export interface StorageFiles {
  readonly paths: DataPaths;
  readonly backend: RocksBackend;
  readonly wal: Wal;
  readonly snapshots: SnapDirectory;
}

export type DatabaseExports = Pick<SnapshotExports, 'open' | 'stream' | 'stop'>;

/** The store as a bbolt database, on its way out or in. `index` is that of the raft snapshot. */
export interface Databases {
  openExports(logger: Logger): DatabaseExports;
  /** Keeps what a leader sends and returns its size; see receiveDatabase. */
  receive(
    body: AsyncIterable<Uint8Array>,
    index: number,
    mayRest: () => boolean,
    onSynced: (seconds: number) => void,
    builder?: IndexBuilder,
  ): Promise<number>;
  /** Replaces the content of the store with what was received, and returns its builder if used. */
  install(index: number): Promise<IndexBuilder | undefined>;
  /** Deletes what was received up to that snapshot. */
  release(index: number): Promise<void>;
}
