// Goal: an archive has a gap only if the Raft log has lost the entries, and keeps every time that
// it could once restore. Method: archivers with little memory, and a bucket that goes away. A
// failure means acknowledged writes or times that cannot be restored.

import { expect, it } from 'vitest';
import { createPutRequest } from '../../../lib/proto/gen/rpc.ts';
import { ArchiveWorld, commandOf } from './archive-world.ts';

const OPTIONS = { hasRaftLog: true, limits: { segmentBytesMax: 20_000, totalBytesMax: 80_000 } };

/** Commits five times what the memory holds, and returns a time among those with its state. */
function overflow(world: ArchiveWorld): [number, string] {
  const put = createPutRequest({ key: Uint8Array.of(1), value: new Uint8Array(1000) });
  for (let i = 0; i < 100; i++) world.commit(commandOf({ put }));
  const moment: [number, string] = [world.nowMs, world.state];
  for (let i = 0; i < 300; i++) world.commit(commandOf({ put }));
  expect(world.members[0].recent.sizeBytes).toBeLessThan(100_000);
  return moment;
}

it.each([0, 1])(
  'reads what overflowed from the Raft log, with its times: member %i',
  async (next) => {
    const world = await ArchiveWorld.start(OPTIONS);
    const [timeMs, state] = overflow(world);
    world.lead(next);
    await world.write();
    expect(await world.restore({ kind: 'time', timeMs })).toBe(state);
    expect([world.chainCount, await world.restore()]).toEqual([1, world.state]);
    expect(world.members[next].recent.neededIndex).toBeGreaterThan(380);
  },
);

it('finds the entries from before a restart there', async () => {
  const world = await ArchiveWorld.start(OPTIONS);
  const [timeMs, state] = overflow(world);
  world.restart(false);
  world.lead(world.leader + 1);
  await world.write();
  expect(world.chainCount).toBe(1);
  expect(await world.restore({ kind: 'revision', revision: 102 })).toBe(state);
  await expect(world.restore({ kind: 'time', timeMs })).rejects.toThrow('a member restarted');
});

it('keeps a quiet time restorable after gaps, and names the gap', async () => {
  const world = await ArchiveWorld.start(OPTIONS);
  await world.round();
  const [quietMs, state] = [world.nowMs, world.state];
  await world.round();
  const completeAt = new Date(world.nowMs).toISOString();
  const lostMs = world.nowMs + 500;
  for (const chainCount of [2, 3]) {
    overflow(world);
    world.purgedIndex = world.log.length - 10;
    await world.write(3);
    expect([world.chainCount, await world.restore()]).toEqual([chainCount, world.state]);
    expect(await world.restore({ kind: 'time', timeMs: quietMs })).toBe(state);
    await expect(world.restore({ kind: 'time', timeMs: lostMs })).rejects.toThrow(
      `the archive has nothing between ${completeAt} and`,
    );
  }
});
