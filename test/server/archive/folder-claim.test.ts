// Goal: a cluster that began empty never changes a folder with another history, and is never locked
// out of its own. Method: three archivers on a bucket in memory. A failure means that retention
// deletes the only copy of a lost cluster, or that a healthy cluster is not archived.
import { expect, it } from 'vitest';
import { at } from '../../../lib/base/assert.ts';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { createPutRequest } from '../../../lib/proto/gen/rpc.ts';
import { ArchiveWorld, commandOf } from './archive-world.ts';

const DAY_MS = 86_400_000;

/** All disks are lost, and the members start again with their flags. */
function beginEmpty(world: ArchiveWorld): void {
  world.fork(0, false);
  world.origin = 'second';
  world.lead(0);
  world.commit(commandOf({ id: 99n, put: createPutRequest({ key: utf8Bytes('new') }) }));
}

function dropFiles(world: ArchiveWorld, part: string): void {
  for (const name of world.names('')) if (name.includes(part)) world.bucket.files.delete(name);
}

it.each<[string, object, string]>([
  ['this release', { origin: 'first' }, 'nothing'],
  ['an earlier release', {}, 'nothing'],
  ['a cluster with recipients', { origin: 'first', recipients: ['a'] }, 'nothing'],
  ['a cluster whose heads are lost', {}, '/head/'],
])('leaves the folder of %s alone, whoever leads and for how long', async (_, options, lost) => {
  const world = await ArchiveWorld.start({ retentionMs: DAY_MS, ...options });
  await world.write(3);
  dropFiles(world, lost);
  const before = new Map(world.bucket.files);
  beginEmpty(world);
  for (const member of [0, 1, 2]) {
    world.lead(member);
    await world.write(5);
    await world.round(2 * DAY_MS);
    expect(at(world.members, member).archiver.problem).toBe('failing');
    world.restart(member === 1, true);
  }
  expect(world.bucket.files).toEqual(before);
});

it('stops when a share is mounted over its folder, and goes on when that is moved away', async () => {
  const world = await ArchiveWorld.start({ retentionMs: DAY_MS, origin: 'first' });
  const share = new Map(world.bucket.files);
  world.bucket.files.clear();
  beginEmpty(world);
  await world.write(3);
  world.bucket.files.clear();
  for (const [name, bytes] of share) world.bucket.files.set(name, bytes);
  await world.write(3);
  await world.round(2 * DAY_MS);
  expect(world.bucket.files).toEqual(share);
  world.bucket.files.clear();
  await world.write(2);
  expect(await world.restore()).toBe(world.state);
});

it('begins a new chain in its own folder after a gap', async () => {
  const world = await ArchiveWorld.start({ origin: 'first' });
  world.put();
  world.put();
  world.restart(false);
  world.lead(1);
  await world.write(2);
  expect([await world.restore(), world.chainCount]).toEqual([world.state, 2]);
});

it.each([[[]], [['a']]])(
  'claims what an earlier release wrote for it, to %j',
  async (recipients) => {
    const world = await ArchiveWorld.start({ recipients });
    world.origin = 'first';
    world.identities = recipients;
    world.restart(true);
    world.lead(1);
    await world.write();
    expect([await world.restore(), world.chainCount]).toEqual([world.state, 1]);
    expect(world.names('/claims/first.json')).toHaveLength(1);
  },
);

it.each(['/claims/', '.json', ''])('recovers when the files "%s" are deleted', async (part) => {
  const world = await ArchiveWorld.start({ origin: 'first' });
  await world.write();
  dropFiles(world, part);
  await world.round(DAY_MS);
  await world.write(3);
  expect(await world.restore()).toBe(world.state);
});

it('lets a restored cluster continue in a folder that is claimed', async () => {
  const world = await ArchiveWorld.start({ origin: 'first' });
  await world.write(3);
  world.fork(2);
  world.origin = undefined;
  world.lead(0);
  await world.write(2);
  expect(await world.restore()).toBe(world.state);
});
