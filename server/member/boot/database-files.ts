// Owns where databases in transit are on a member's disk: as files beside its raft snapshots.
import { rm } from 'node:fs/promises';
import type { RocksBackend } from '../../storage/rocks/rocks-backend.ts';
import { importSnapshot } from '../../storage/rocks/snapshot-file.ts';
import type { SnapDirectory } from '../../storage/snap/snap-directory.ts';
import { SnapshotExports } from '../../storage/snapshot-export.ts';
import { receiveDatabase } from '../../storage/snapshot-receive.ts';
import type { Databases } from '../parts/member-storage.ts';

export function databaseFiles(store: RocksBackend, snapshots: SnapDirectory): Databases {
  return {
    openExports: (logger) => new SnapshotExports({ store, directory: snapshots.path, logger }),
    receive: (body, index, mayRest, onSynced) =>
      receiveDatabase(body, snapshots.databasePath(index), mayRest, onSynced),
    install: (index) => importSnapshot(store, snapshots.databasePath(index)),
    release: (index) => {
      snapshots.releaseDatabases(index);
      return rm(snapshots.databasePath(index), { force: true });
    },
  };
}
