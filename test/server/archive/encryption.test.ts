// Goal: an encrypted archive is written, continued and pruned without a private key, and a key
// problem is never taken for damage. Method: three archivers on a bucket in memory. A failure means
// a gap, a deleted file that was needed, or a key that is retired too early.
import { expect, it } from 'vitest';
import { at } from '../../../lib/base/assert.ts';
import { utf8Bytes, utf8Text } from '../../../lib/base/bytes.ts';
import { createPutRequest } from '../../../lib/proto/gen/rpc.ts';
import { inspectArchive } from '../../../server/archive/inspect-archive.ts';
import { ArchiveWorld, commandOf } from './archive-world.ts';

const DAY_MS = 86_400_000;

async function switchTo(world: ArchiveWorld, ...recipients: string[]): Promise<void> {
  world.recipients = recipients;
  world.restart(true);
  world.lead(1);
  await world.write(3);
}

function headOf(world: ArchiveWorld) {
  return JSON.parse(
    utf8Text(world.bucket.files.get(world.names('.json').at(-1) ?? '') ?? new Uint8Array()),
  );
}

function put(world: ArchiveWorld, id: bigint, value: string): void {
  world.commit(
    commandOf({ id, put: createPutRequest({ key: utf8Bytes('k'), value: utf8Bytes(value) }) }),
  );
}

it('encryption is switched on and rotated without a gap, and names the keys for each time', async () => {
  const world = await ArchiveWorld.start();
  expect(headOf(world).format).toBe(3);
  await switchTo(world, 'old');
  const [timeMs, state] = [world.nowMs, world.state];
  await world.write();
  await switchTo(world, 'new', 'offline');
  const { ranges, keys, problems } = await inspectArchive(world.source, 'none');
  expect([ranges.length, world.chainCount, problems]).toEqual([1, 1, []]);
  expect(keys.map(({ recipients }) => recipients)).toEqual([[], ['old'], ['new', 'offline']]);
  const { untilMs } = at(keys, 1);
  expect(world.metric('key_needed_until_timestamp_seconds{recipients="old"}')).toBe(untilMs / 1000);

  world.identities = ['offline'];
  expect(await world.restore()).toBe(world.state);
  await world.restore({ kind: 'time', timeMs: untilMs });
  await expect(world.restore({ kind: 'time', timeMs: untilMs - 1 })).rejects.toThrow(
    /^wrong key: .* to old,/,
  );
  world.identities = ['old'];
  expect(await world.restore({ kind: 'time', timeMs })).toBe(state);
});

it.each(['whole', 'damaged', 'missing'])(
  'gets no plaintext after a head that is %s, and goes on once the recipients are back',
  async (state) => {
    const world = await ArchiveWorld.start({ recipients: ['a'] });
    const head = world.names('.json').at(-1) ?? '';
    if (state === 'damaged') world.bucket.files.set(head, utf8Bytes('{'));
    if (state === 'missing') world.bucket.files.delete(head);
    const before = world.names('');
    await switchTo(world);
    expect([world.names(''), at(world.members, 1).archiver.problem]).toEqual([before, 'failing']);
    await switchTo(world, 'a');
    world.identities = ['a'];
    expect(await world.restore()).toBe(world.state);
  },
);

it('continues an archive whose encryption an earlier release switched off', async () => {
  const world = await ArchiveWorld.start({ recipients: ['a'] });
  const { keySet: _, ...plain } = headOf(world);
  world.bucket.files.set(world.names('.json').at(-1) ?? '', utf8Bytes(JSON.stringify(plain)));
  world.identities = ['a'];
  await switchTo(world);
  expect([await world.restore(), world.chainCount]).toEqual([world.state, 1]);
});

it.each([0, 1])(
  'is continued by member %i after a segment whose response was lost',
  async (next) => {
    const world = await ArchiveWorld.start({ recipients: ['a'] });
    world.bucket.nextFault = () => 'unanswered';
    await world.write();
    world.bucket.nextFault = () => 'none';
    if (next !== 0) world.lead(next);
    await world.write(2);
    world.identities = ['a'];
    expect([await world.restore(), world.chainCount]).toEqual([world.state, 1]);
  },
);

it('tells histories apart by a mark that does not depend on values', async () => {
  const marks = new Set<string>();
  for (const value of ['1234', '1235']) {
    const world = await ArchiveWorld.start({ recipients: ['a'] });
    put(world, 7n, value);
    await world.round();
    marks.add(JSON.stringify([headOf(world), world.names('')]));
    world.fork(world.log.length - 1, false);
    put(world, 8n, 'other');
    await world.write(2);
    expect(world.chainCount).toBe(2);
  }
  expect(marks.size).toBe(1);
});

it('expires files without a key', async () => {
  const world = await ArchiveWorld.start({ recipients: ['old'], retentionMs: 1000 });
  await world.write();
  const before = world.names('.age');
  await switchTo(world, 'new');
  await world.round(DAY_MS / 2);
  expect(world.names('.age').filter((name) => before.includes(name))).toEqual([]);
  expect((await inspectArchive(world.source, 'none')).keys).toEqual([
    { recipients: ['new'], untilMs: Infinity },
  ]);
});

it.each([[[]], [['other']]])('deletes nothing when it verifies with the keys %j', async (keys) => {
  const world = await ArchiveWorld.start({ recipients: ['a'], verifies: true });
  world.identities = keys;
  const bases = world.names('.db.age');
  await world.round(DAY_MS / 4);
  await world.write(2);
  expect([world.metric('key_missing'), world.metric('end_unrestorable')]).toEqual([1, 0]);
  expect([world.names('.db.age'), headOf(world).damaged]).toEqual([bases, []]);
  world.identities = ['a'];
  await world.round(DAY_MS / 4);
  expect([world.metric('key_missing'), world.metric('verification_failing')]).toEqual([0, 0]);
});

it('refuses a truncated segment as damage', async () => {
  const world = await ArchiveWorld.start({ recipients: ['a'] });
  await world.write();
  world.identities = ['a'];
  const name = at(world.names('.log.age'), 0);
  world.bucket.files.set(name, world.bucket.files.get(name)?.subarray(0, -1) ?? new Uint8Array());
  await expect(world.restore()).rejects.toThrow(/is damaged.*can restore up to revision/);
});
