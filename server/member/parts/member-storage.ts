// The interface to a member's storage, on disk (open-storage.ts) or in memory (server/embed). Types
// only, so it does not load RocksDB.

import type { Backend } from '../../../lib/base/backend.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { Member } from '../../cluster/member.ts';
import type { IndexCheckpoint } from '../../mvcc/checkpoint-reader.ts';
import type { IndexBuilder } from '../../mvcc/index-builder.ts';
import type { LogWriter } from '../../node/ready-loop.ts';
import type { MemoryLog } from '../../raft/memory-log.ts';
import type { SpilledLog } from '../../raft/spilled-log.ts';
import type { HardState } from '../../raft/types.ts';
import type { DataPaths } from '../../storage/data-dir.ts';
import type { DataSpace } from '../../storage/disk-room.ts';
import type { ViewedStore } from '../../storage/rocks/bulk/store-hash.ts';
import type { RocksBackend } from '../../storage/rocks/rocks-backend.ts';
import type { SnapDirectory } from '../../storage/snap/snap-directory.ts';
import type { SnapshotExports } from '../../storage/snapshot-export.ts';
import type { Wal } from '../../storage/wal/wal.ts';
import type { WalMetadata } from '../../storage/wal/wal-messages.ts';

type Upkeep =
  | 'sync'
  | 'close'
  | 'defragment'
  | 'countOnlyUse'
  | 'hasCheckpoint'
  | 'dropCheckpoint'
  | 'beginCheckpoint';

/** A member's open storage and the state read from it. */
export interface MemberStorage {
  readonly backend: Backend &
    ViewedStore &
    Pick<RocksBackend, Upkeep> &
    Partial<Pick<RocksBackend, 'openReadCount' | 'garbage'>>;
  readonly wal: LogWriter &
    Pick<
      Wal,
      'saveSnapshot' | 'releaseTo' | 'purge' | 'purgeOld' | 'oldBytes' | 'needsOld' | 'close'
    >;
  readonly snapshots: Pick<SnapDirectory, 'save' | 'purge'>;
  readonly databases: Databases;
  /** Undefined for a member in memory. */
  readonly files?: StorageFiles;
  readonly space?: DataSpace;
  /** The free disk space that temporary files may take. */
  spareBytes?(): Promise<number>;
  readonly spill?: (SpilledLog & { readonly sizeBytes: number }) | undefined;
  /** Budget of mvcc's cache of values, where the default does not fit. */
  readonly valueCacheBytes?: number;
  /** Returns the index checkpoint that was read with the store, on the first call only. */
  takeCheckpoint?(): IndexCheckpoint | undefined;
  /** The store came from a bbolt database; finishTakeover is still to be called. */
  readonly isTakenOver: boolean;
  finishTakeover(logger: Logger): void;
  /** Puts the bbolt database back and deletes its copy. For after a failed start has stopped. */
  readonly undoTakeover?: (() => void) | undefined;
  /** Converts a store of an older format, while the member serves. A rejection is fatal. */
  upgrade?(): Promise<void>;
  readonly metadata: WalMetadata;
  readonly hardState: HardState;
  readonly log: MemoryLog;
  /** Index of the snapshot the log starts from; 0 without one. */
  readonly snapshotIndex: number;
  /** That snapshot's data field, or empty without a snapshot. */
  readonly snapshotData: Uint8Array;
  /** The last entry applied to the store. */
  readonly position: { readonly index: number; readonly term: number };
  /** The members of the cluster being joined, used until the log provides them. */
  readonly others: readonly Member[];
}

/** The parts of a data directory, for scrubs and repairs. */
export interface StorageFiles {
  readonly paths: DataPaths;
  readonly backend: RocksBackend;
  readonly wal: Wal;
  readonly snapshots: SnapDirectory;
}

export type DatabaseExports = Pick<SnapshotExports, 'stream' | 'stop'> &
  Partial<
    Pick<SnapshotExports, 'files' | 'heldBytes' | 'cancelForSpace' | 'isReading' | 'blocksRewrite'>
  >;

/** Sends and receives the store as a bbolt database. `index` is the raft snapshot's. */
export interface Databases {
  openExports(logger: Logger): DatabaseExports;
  /** Stores a database from the leader and returns its size; see receiveDatabase. */
  receive(
    body: AsyncIterable<Uint8Array>,
    index: number,
    mayRest: () => boolean,
    onSynced: (seconds: number) => void,
    builder?: IndexBuilder,
  ): Promise<number>;
  /** Replaces the store with the received database. Returns its index builder, if one was used. */
  install(index: number): Promise<IndexBuilder | undefined>;
  /** Deletes received databases up to that snapshot. */
  release(index: number): Promise<void>;
}
