// Makes a stopped member a cluster of its own with a raised revision, for the recovery of a lost
// quorum. The lost members may have acknowledged revisions that this one has never seen; issued
// again for other writes, they would leave watchers and caches wrong without any error.
//
// It works on the files, so it serves etcd's own image as well as ours. The whole log is applied
// first, at the revisions it was written for. The new log starts at a snapshot, so that members who
// join get the raised database and do not replay their way to the old revisions. Member ID and
// cluster ID stay.
//
//    DIRECTORY/raised/member    the new member, until it is complete
//    DIRECTORY/replaced         the old one, while they change places

import { existsSync, rmSync, statSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { moveSync, removeSync } from '../../lib/process/durable-files.ts';
import { effectiveMemberIds } from '../../server/cluster/force-new.ts';
import { maybeParseId, parseMember } from '../../server/cluster/member.ts';
import { withDatabase } from '../utl/database-file.ts';
import type { RestorePlan } from '../utl/restore-plan.ts';
import { bumpAlone, type RevisionBump } from '../utl/revision-bump.ts';
import { restoreSnapshot } from '../utl/snapshot-restore.ts';
import { checkRoom } from './disk-room.ts';
import { SAVE_ROOM_FACTOR } from './limits.ts';
import { readSaved } from './saved-database.ts';
import { readSurvivor, type Survivor } from './survivor-data.ts';

export interface RaiseOrder {
  /** A volume; the member's data directory is `data` in it. */
  readonly directory: string;
  /** Has room for a copy of the database. */
  readonly scratch: string;
  /** Contains only this member. Its cluster ID is used only if the log is lost. */
  readonly plan: RestorePlan;
  readonly revisionBump: RevisionBump;
}

/** Resolves with the new revision. The member is unchanged when it throws. */
export async function raiseRevision(order: RaiseOrder): Promise<number> {
  const { directory } = order;
  const [dataDir, raised] = [join(directory, 'data'), join(directory, 'raised')];
  if (existsSync(join(directory, 'replaced'))) finishExchange(directory);
  rmSync(raised, { recursive: true, force: true });
  await checkRoom(order.scratch, 0);
  const scratch = await mkdtemp(join(order.scratch, 'survivor-'));
  try {
    const survivor = await readSurvivor(dataDir, scratch);
    await checkRoom(directory, statSync(survivor.file).size * SAVE_ROOM_FACTOR);
    const target = { dataDir: raised, walDir: '', revisionBump: bumpAlone(order.revisionBump) };
    const options = { ...target, snapshotPath: survivor.file, skipHashCheck: true };
    await restoreSnapshot(options, await planAlone(survivor, order.plan));
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
  const { hashRevision } = await readSaved(join(raised, 'member/snap/db'));
  moveSync(join(dataDir, 'member'), join(directory, 'replaced'));
  finishExchange(directory);
  return hashRevision;
}

/** Also runs after a crash, when etcd may have created an empty `member` directory. */
function finishExchange(directory: string): void {
  const [dataDir, next] = [join(directory, 'data'), join(directory, 'raised/member')];
  if (existsSync(next)) {
    removeSync(join(dataDir, 'member'));
    moveSync(next, join(dataDir, 'member'));
  }
  // Order matters: `replaced` next to a new `raised/member` would look like an unfinished swap.
  removeSync(join(directory, 'replaced'));
  removeSync(join(directory, 'raised'));
}

/** Records all other members as removed, so that they are rejected if they return. */
async function planAlone(survivor: Survivor, given: RestorePlan): Promise<RestorePlan> {
  const [named] = given.members;
  const { members, removed } = await withDatabase(survivor.file, (reader) => ({
    members: [...reader.pairs(utf8Bytes('members'))].map(([, json]) => parseMember(utf8Text(json))),
    removed: [...reader.pairs(utf8Bytes('members_removed'))].flatMap(
      ([id]) => maybeParseId(utf8Text(id)) ?? [],
    ),
  }));
  const { metadata, entries = [] } = survivor.log ?? {};
  const stored = members.find(
    ({ name, peerUrls }) =>
      name === named?.name || peerUrls.some((url) => named?.peerUrls.includes(url)),
  );
  const memberId = metadata?.nodeId ?? stored?.id;
  if (named === undefined || memberId === undefined) {
    throw new ExitError(Exit.error, `the log is lost, and ${named?.name} is not in the database`);
  }
  const ids = [
    ...removed,
    ...members.map(({ id }) => id),
    ...effectiveMemberIds(undefined, entries),
  ];
  return {
    clusterId: metadata?.clusterId ?? given.clusterId,
    memberId,
    members: [{ ...named, id: memberId }],
    continued: {
      ...survivor.position,
      removedIds: [...new Set(ids)].filter((id) => id !== memberId),
    },
  };
}
