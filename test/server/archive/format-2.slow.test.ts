// Goal: an archive of format 2 restores to its true end, although a stray chain has the last name
// and a stale head the highest number. Method: an archive that the release of that format wrote
// while leadership went from A to B and back, and the HashKV that A reported at five moments. A
// failure means that an upgrade makes existing archives lose writes.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { at } from '../../../lib/base/assert.ts';
import { FolderBucket } from '../../../lib/bucket/folder-bucket.ts';
import type { ReplayTarget } from '../../../server/archive/find-replay.ts';
import { expiredFiles, expiredNames } from '../../../server/archive/plan-retention.ts';
import { readArchive, readBases } from '../../../server/archive/read-archive.ts';
import { restoreArchive } from '../../../server/archive/restore.ts';
import { unpackFixture } from '../../support/format-fixtures.ts';

interface Moment {
  readonly time: string;
  readonly revision: number;
  readonly hash: number;
}

function open() {
  const folder = unpackFixture('2-stray-chain');
  const archive = join(folder, 'archive');
  const bucket = new FolderBucket(archive);
  const moments: Moment[] = JSON.parse(readFileSync(join(folder, 'moments.json'), 'utf8'));
  const restore = async (target: ReplayTarget = { kind: 'end' }): Promise<unknown> => {
    const directory = mkdtempSync(join(folder, 'restore-'));
    const { digest } = await restoreArchive({ bucket, target, directory });
    return { revision: digest.revision, hash: digest.hash };
  };
  const { revision, hash } = at(moments, moments.length - 1);
  const files = readdirSync(archive, { recursive: true, encoding: 'utf8' }).sort();
  const heads = files.filter((name) => name.includes('/head/'));
  return { archive, bucket, moments, restore, end: { revision, hash }, heads };
}

it('restores the end, and every moment by its time and by its revision', async () => {
  const { moments, restore, end } = open();
  expect(await restore()).toEqual(end);
  for (const { time, ...state } of moments) {
    expect(await restore({ kind: 'time', timeMs: Date.parse(time) })).toEqual(state);
    expect(await restore({ kind: 'revision', revision: state.revision })).toEqual(state);
  }
});

it.each([0, 1])('restores the end without head %i of the two', async (number) => {
  const { archive, restore, end, heads } = open();
  rmSync(join(archive, at(heads, number)));
  expect(await restore()).toEqual(end);
});

it('does not guess the end without any head', async () => {
  const { archive, restore, heads } = open();
  for (const head of heads) rmSync(join(archive, head));
  await expect(restore()).rejects.toThrow('several chains, and no head');
});

it.each([true, false])('keeps the end through retention; knowing the head: %s', async (knows) => {
  const { bucket, restore, end } = open();
  const { chains, head } = await readArchive(bucket);
  const { bases } = await readBases(bucket, chains);
  const timesMs = new Map(bases.map(({ name, base }) => [name, base.timeMs]));
  const roles = knows ? { live: head?.chain ?? '' } : undefined;
  const expired = [...expiredNames(expiredFiles(chains, timesMs, Number.MAX_SAFE_INTEGER, roles))];
  expect(expired).toHaveLength(knows ? 5 : 2);
  for (const name of expired) await bucket.remove(name);
  expect(await restore()).toEqual(end);
});
