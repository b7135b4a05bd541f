// An in-memory replacement for the data directory. It outlives the member, so reopening it behaves
// like a restart from disk.

import type { Scheduler } from '../../lib/process/scheduler.ts';
import type { MemberStorage } from '../member/parts/member-storage.ts';
import type { FoundCluster, StorageOptions } from '../member/parts/storage-options.ts';
import { readPosition } from '../node/entry-applier.ts';
import { MemoryLog } from '../raft/memory-log.ts';
import { EMPTY_HARD_STATE } from '../raft/restart.ts';
import { MemoryDatabases } from '../storage/memory/memory-databases.ts';
import { MemoryStore } from '../storage/memory/memory-store.ts';
import { MemoryWal } from '../storage/memory/memory-wal.ts';

export class MemoryDisk {
  readonly #store: MemoryStore = new MemoryStore();
  readonly #wal: MemoryWal = new MemoryWal();
  readonly #databases: MemoryDatabases = new MemoryDatabases(this.#store);
  #cluster: FoundCluster | undefined = undefined;

  /** For one member at a time, on whose `scheduler` writes complete. Throws StartError. */
  async open(options: StorageOptions, scheduler: Scheduler): Promise<MemberStorage> {
    const wal = this.#wal;
    if (this.#cluster === undefined) {
      this.#cluster = await options.foundCluster();
      wal.append(this.#cluster.log?.entries ?? [], this.#cluster.log?.hardState);
    }
    const { memberId, clusterId, others } = this.#cluster;
    const snapshotIndex = wal.start.index;
    // The last member ended between saving a leader's snapshot and installing it.
    if (readPosition(this.#store).index < snapshotIndex)
      await this.#databases.install(snapshotIndex);
    return {
      ...writersOf(wal, scheduler),
      backend: this.#store,
      databases: this.#databases,
      // All values are in memory already.
      valueCacheBytes: 0,
      isTakenOver: false,
      finishTakeover: nothing,
      metadata: { nodeId: memberId, clusterId },
      hardState: wal.hardState ?? EMPTY_HARD_STATE,
      log: new MemoryLog(wal.start, [...wal.entries]),
      snapshotIndex,
      snapshotData: wal.snapshotData,
      position: readPosition(this.#store),
      others: wal.hardState === undefined ? others : [],
    };
  }
}

/** Saving a snapshot cuts the log in the same step: nothing is left to record, release or purge. */
function writersOf(wal: MemoryWal, scheduler: Scheduler): Pick<MemberStorage, 'wal' | 'snapshots'> {
  return {
    wal: {
      append: (entries, hardState, _mustSync, done) => {
        wal.append(entries, hardState);
        scheduler.soon(done);
      },
      saveSnapshot: (_record, done = nothing) => scheduler.soon(done),
      releaseTo: nothing,
      purge: nothing,
      purgeOld: nothing,
      oldBytes: { spare: 0, kept: 0 },
      needsOld: false,
      close: (done) => done(),
    },
    snapshots: {
      save: (snapshot, done) =>
        scheduler.soon(() => {
          wal.startFrom(snapshot);
          done(undefined);
        }),
      purge: nothing,
    },
  };
}

const nothing = (): void => undefined;
