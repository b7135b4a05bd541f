// Lists the files that a scrub verifies in addition to the records, and how to rewrite each. A
// running member has their content in memory or in its store, so it needs no peer.

import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename } from 'node:path';
import { must } from '../../../lib/base/assert.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { move } from '../../../lib/process/durable-files.ts';
import { sleep } from '../../../lib/process/real-timers.ts';
import { AlarmAction, AlarmType, encodeAlarmRequest } from '../../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import { readScrubRecord, writeScrubRecord } from '../../storage/disk-records.ts';
import { verifyCheckpoint } from '../../storage/rocks/generations/index-checkpoint.ts';
import { CHECKPOINT_FILE } from '../../storage/rocks/limits.ts';
import { linkFile } from '../../storage/rocks/made-links.ts';
import { makeAsideFolder } from '../../storage/rocks/opening/set-aside.ts';
import { recordFormat } from '../../storage/rocks/opening/store-format.ts';
import type { FileCheck, ScrubbedStore } from '../../storage/scrub/scrubbed-store.ts';
import { TableTails } from '../../storage/scrub/table-tails.ts';
import {
  verifyInSlices,
  verifyPointer,
  verifyRecordLog,
  verifySegment,
  verifySnapFile,
} from '../../storage/scrub/verify-files.ts';
import { verifyRecords } from '../../storage/scrub/verify-records.ts';
import type { Parts } from '../parts/member-parts.ts';
import type { StorageFiles } from '../parts/member-storage.ts';

/** A new raft snapshot takes a few commits; without a quorum the rewrite fails after 10 s. */
const REWRITE_TRIES = 50;
const REWRITE_WAIT_MS = 200;

export function scrubbedFiles(
  member: Parts<'storage' | 'node' | 'snapshots'>,
  logger: Logger,
): ScrubbedStore {
  const files = must(member.storage.files, 'a member with a data directory has files');
  const { paths, backend } = files;
  const tails = new TableTails();
  return {
    onDamage: (listener) => {
      backend.liveGeneration.onDamage = listener;
    },
    verifyRecords: (column, start) => verifyRecords(backend, column, start),
    listFiles: async () => {
      // A flipped bit there would pass for a newer format at the next start.
      await recordFormat(paths.rocks, logger);
      const checks = [...(await storeChecks(files, tails)), ...logChecks(member, files)];
      return checks.sort((a, b) => (a.path < b.path ? -1 : 1));
    },
    noteTables: (pause) => tails.refresh(backend.liveGeneration.path, pause),
    readProgress: () => readScrubRecord(paths),
    writeProgress: (record) => writeScrubRecord(paths, record),
  };
}

async function storeChecks(
  { paths, backend }: StorageFiles,
  tails: TableTails,
): Promise<FileCheck[]> {
  const live = backend.liveGeneration;
  const listed = (await readdir(live.path)).map((name) => `${live.path}/${name}`);
  return [`${paths.rocks}/CURRENT`, ...listed].map((path) => {
    const name = basename(path);
    return {
      path,
      verify: async (pause) => {
        if (name === 'CURRENT') return await verifyPointer(path);
        if (name === CHECKPOINT_FILE)
          return await verifyInSlices(path, verifyCheckpoint(path), pause);
        if (!/^(?:\d+\.log|MANIFEST-\d+)$/.test(name)) return await tails.verify(path);
        return await verifyInSlices(path, verifyRecordLog(path), pause);
      },
      isInUse: () => backend.liveGeneration === live && existsSync(path),
      rewrite: async () => {
        await linkFile(path, `${await makeAsideFolder(paths.rocks)}/${name}`);
        if (name === CHECKPOINT_FILE) backend.dropCheckpoint();
        else await backend.rewrite();
      },
    };
  });
}

function logChecks(
  member: Parts<'node' | 'snapshots'>,
  { paths, wal, snapshots }: StorageFiles,
): FileCheck[] {
  const segments = wal.segmentNames.map((name): FileCheck => {
    const path = `${paths.wal}/${name}`;
    return {
      path,
      verify: (pause) => {
        const next = wal.segmentNames.find((other) => other > name);
        const end = next === undefined ? wal.lastSegmentBytes : `${paths.wal}/${next}`;
        return verifyInSlices(path, verifySegment(path, end), pause);
      },
      isInUse: () => wal.segmentNames.includes(name),
      rewrite: () => snapshotUntil(member, () => wal.retire(name)),
    };
  });
  const newest = snapshots
    .names()
    .slice(0, 1)
    .map(({ name }): FileCheck => {
      const path = `${paths.snap}/${name}`;
      const isInUse = (): boolean => snapshots.names()[0]?.name === name;
      return {
        path,
        verify: () => verifySnapFile(path),
        isInUse,
        rewrite: async () => {
          await snapshotUntil(member, () => !isInUse());
          await move(path, `${path}.broken`);
        },
      };
    });
  return [...segments, ...newest];
}

/** Takes raft snapshots until the damaged file is no longer needed. */
async function snapshotUntil(
  { node, snapshots }: Parts<'node' | 'snapshots'>,
  isDone: () => boolean,
): Promise<void> {
  // A snapshot needs a new entry, and listing alarms has no side effects.
  const request = encodeAlarmRequest({
    action: AlarmAction.get,
    memberId: 0n,
    alarm: AlarmType.none,
  });
  for (let tries = 0; tries < REWRITE_TRIES && !snapshots.isStopped; tries++) {
    if (isDone()) return;
    snapshots.saveSoon();
    node.proposeOwn(PayloadField.alarm, request);
    await sleep(REWRITE_WAIT_MS);
  }
  throw new Error('no raft snapshot could be taken; the cluster may have no quorum');
}
