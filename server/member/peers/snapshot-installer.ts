// Installs a snapshot from the leader: first its file and record, then its database in place of the
// store, then everything that is read from the store at start. etcd: server/etcdserver/server.go
// applySnapshot.

import { assert } from '../../../lib/base/assert.ts';
import { FAILPOINTS } from '../../../lib/base/failpoint.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { wait } from '../../../lib/process/scheduler.ts';
import { parseV2Store } from '../../cluster/v2-store-reader.ts';
import type { IndexBuilder } from '../../mvcc/index-builder.ts';
import { readPosition } from '../../node/entry-applier.ts';
import { BACKGROUND_SLICE_MS } from '../../node/limits.ts';
import type { SnapshotInstaller } from '../../node/ports.ts';
import type { Snapshot } from '../../raft/types.ts';
import { parseImage } from '../../v2/image-reader.ts';
import type { MemberParts } from '../parts/member-parts.ts';

export interface InstallerHooks {
  readonly logger: Logger;
  /** Called after installation, which may have changed the membership. */
  readonly onRestored: () => void;
  readonly onFatal: (error: unknown) => void;
}

type InstallerParts = Pick<
  MemberParts,
  'host' | 'storage' | 'store' | 'lessor' | 'alarms' | 'auth' | 'membership' | 'v2' | 'snapshots'
>;

export function createSnapshotInstaller(
  parts: InstallerParts,
  hooks: InstallerHooks,
): SnapshotInstaller {
  return {
    save: (snapshot, done) => {
      const saveNow = (): void => save(parts, snapshot, done, hooks);
      if (!FAILPOINTS.raftBeforeSaveSnap.holds(saveNow)) saveNow();
    },
    install: (snapshot, done) => {
      install(parts, snapshot, hooks)
        .then(done)
        .catch((error: unknown) => {
          if (!parts.snapshots.isStopped) hooks.onFatal(error);
        });
    },
  };
}

function save(
  { storage, snapshots: keeper }: InstallerParts,
  snapshot: Snapshot,
  done: () => void,
  hooks: InstallerHooks,
): void {
  const { index, term, confState } = snapshot.metadata;
  const saved = (): void => {
    if (!FAILPOINTS.raftAfterSaveSnap.holds(done)) done();
  };
  storage.snapshots.save(snapshot, (error) => {
    // The member is stopping, and its log is closed.
    if (keeper.isStopped) return;
    if (error === undefined) storage.wal.saveSnapshot({ index, term, confState }, saved);
    else hooks.onFatal(error);
  });
}

async function install(
  parts: InstallerParts,
  snapshot: Snapshot,
  { logger, onRestored }: InstallerHooks,
): Promise<void> {
  const { storage, lessor, alarms, auth, membership } = parts;
  const { index } = snapshot.metadata;
  logger.info('applying snapshot', { 'incoming-leader-snapshot-index': index });
  await FAILPOINTS.raftBeforeApplySnap.passed();
  await FAILPOINTS.applyBeforeOpenSnapshot.passed();
  const builder = await storage.databases.install(index);
  // etcd: tests/e2e waits for this line while the member is held at the next failpoint.
  logger.info('applySnapshot: opened snapshot backend');
  await FAILPOINTS.applyAfterOpenSnapshot.passed();
  const position = readPosition(storage.backend);
  assert(
    position.index === index,
    `the snapshot is of index ${index}, its database of ${position.index}`,
  );
  lessor.restore();
  // Before watchers catch up from the new store: their users may have lost the right to it.
  auth.restore();
  await restoreStore(parts, builder);
  alarms.restore();
  membership.restore();
  // The membership in a 3.5 member's database may be outdated; see v2-store-reader.ts.
  const recorded = parseV2Store(snapshot.data);
  if (recorded !== undefined) membership.adopt(recorded);
  parts.v2.restore(parseImage(snapshot.data));
  storage.backend.commit();
  await FAILPOINTS.raftAfterApplySnap.passed();
  storage.wal.releaseTo(index);
  await FAILPOINTS.raftAfterWALRelease.passed();
  await storage.databases.release(index);
  onRestored();
  logger.info('applied snapshot', { 'incoming-leader-snapshot-index': index });
}

/** Reads the new store in slices, so that requests that need no data are still served. */
async function restoreStore(
  { store, lessor, host: { clock, scheduler } }: InstallerParts,
  builder: IndexBuilder | undefined,
): Promise<void> {
  const job = store.restore((key, lease) => lessor.attach(key, lease), undefined, builder);
  while (!job.done) {
    await wait(scheduler, 0);
    const endMs = clock.monotonicMs() + BACKGROUND_SLICE_MS;
    while (!job.step() && clock.monotonicMs() < endMs);
  }
}
