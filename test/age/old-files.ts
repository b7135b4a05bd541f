// Makes the files of a member and of an archive as a long life would have left them.

import { linkSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { planRestore } from '../../ctl/utl/restore-plan.ts';
import { KEY_BUCKET, revisionKey } from '../../ctl/utl/revision-record.ts';
import { restoreSnapshot } from '../../ctl/utl/snapshot-restore.ts';
import { baseName, listChains, segmentName, snapshotName } from '../../server/archive/names.ts';
import { decodeBase, encodeBase } from '../../server/archive/records.ts';
import { KeyValueWriter } from '../../server/mvcc/key-value.ts';
import { writeBboltFile } from '../../server/storage/bbolt/bbolt-writer.ts';
import type { TestCluster } from '../support/cluster.ts';

export const KEY_COUNT = 5000;
const SEGMENTS_A_DAY = 17_280;
const SEGMENT_ENTRIES = 680;

export interface Counters {
  /** The revision and the index. */
  readonly writes: number;
  readonly term: number;
  /** Of the keys 0, 1 and so on, in turns. */
  readonly versions: readonly number[];
  readonly removedCount: number;
}

/** Fills the data directories of members that have not started yet. */
export async function writeMembers(
  { root, members }: TestCluster,
  counters: Counters,
): Promise<void> {
  const { writes, term, versions, removedCount } = counters;
  const writer = new KeyValueWriter();
  const records = Array.from({ length: KEY_COUNT }, (_, i) => {
    const [revision, version] = [writes - KEY_COUNT + i + 1, versions[i % versions.length]];
    const value = writer.encode(
      Buffer.from(`${i}`),
      Buffer.alloc(500, i),
      2,
      revision,
      version,
      0n,
    );
    return [revisionKey(revision), value] as const;
  });
  const snapshotPath = join(root, 'first.db');
  await writeBboltFile(snapshotPath, [{ name: KEY_BUCKET, batches: [records] }]);
  const initialCluster = members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();
  const removedIds = Array.from({ length: removedCount }, (_, i) => BigInt(i + 1));
  for (const { name, peerUrl, dataDir } of members) {
    const plan = planRestore({
      name,
      initialCluster,
      initialClusterToken: 'age',
      peerUrls: peerUrl,
    });
    const target = { snapshotPath, dataDir, walDir: '', skipHashCheck: true, revisionBump: 0 };
    await restoreSnapshot(target, { ...plan, continued: { index: writes, term, removedIds } });
  }
}

/**
 * Extends the only chain into the past, with a base for each day and a segment for every five
 * seconds. Only their names and records are true. Returns the time of the first base.
 */
export function ageArchive(archive: string, days: number): number {
  const [{ cluster, chain, bases }] = listChains(readdirSync(archive, { recursive: true }));
  const first = decodeBase(readFileSync(join(archive, bases[0].name)), bases[0].name);
  const writer = { clusterId: BigInt(`0x${cluster}`), memberId: 1n };
  let { timeMs, at } = first;
  for (let day = 0; day < days; day++) {
    const end = at.index;
    at = { ...at, index: end - SEGMENTS_A_DAY * SEGMENT_ENTRIES };
    timeMs -= 86_400_000;
    const name = join(archive, baseName(writer, chain, at));
    writeFileSync(snapshotName(name), 'old');
    for (let index = end; index > at.index; index -= SEGMENT_ENTRIES) {
      const segment = segmentName(writer, chain, index - SEGMENT_ENTRIES + 1, { ...at, index });
      linkSync(snapshotName(name), join(archive, segment));
    }
    writeFileSync(name, encodeBase({ ...first, at, timeMs }));
  }
  return timeMs;
}
