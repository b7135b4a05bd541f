// Goal: the archive never returns less than its head claims, nor another history. Method: stories
// of leaders, forks, clocks and buckets, each ended by a restore that is compared with the store.
// A failure means writes that a restore loses in silence, or an archive that stops growing.

import { describe, expect, it } from 'vitest';
import { at } from '../../../lib/base/assert.ts';
import { utf8Bytes, utf8Text } from '../../../lib/base/bytes.ts';
import { BucketError } from '../../../lib/bucket/bucket.ts';
import {
  BASE_AGE_MS_MAX,
  BASE_RETRY_MS,
  VERIFY_INTERVAL_MS,
} from '../../../server/archive/base-keeper.ts';
import { recentLogLimits } from '../../../server/archive/recent-log.ts';
import { RETENTION_CHECK_MS } from '../../../server/archive/surveyor.ts';
import { ArchiveWorld, settle } from './archive-world.ts';

const DAY_MS = BASE_AGE_MS_MAX;

/** Holds back the next write of such a name; the function lets it land. */
function holdPut({ bucket }: ArchiveWorld, part: string): () => Promise<void> {
  const put = bucket.put.bind(bucket);
  let land = (): void => undefined;
  bucket.put = async (name, file) => {
    if (!name.includes(part)) return await put(name, file);
    bucket.put = put;
    await new Promise<void>((resolve) => {
      land = resolve;
    });
    await put(name, file);
  };
  return () => {
    land();
    return settle();
  };
}

/** Makes a new chain begin, as members do that have forgotten what the archive lacks. */
async function breakChain(world: ArchiveWorld): Promise<void> {
  world.put();
  world.restart(false);
  world.lead(world.leader);
  await world.write();
}

describe('leaders', () => {
  it('read the head again after a term of another, also between two of their rounds', async () => {
    const world = await ArchiveWorld.start({ retentionMs: 1000 });
    world.put();
    // The next leader knows nothing before its term, and begins a chain.
    const [first] = world.members;
    world.restart(false);
    world.members[0] = first ?? at(world.members, 0);
    world.lead(1);
    await world.write(20);
    world.lead(0);
    await world.write(3);
    expect(await world.restore()).toBe(world.state);
    await world.round(RETENTION_CHECK_MS);
    expect(world.chainCount).toBe(1);
    expect(await world.restore()).toBe(world.state);
  });

  it('cannot win with a head that lands after they were deposed', async () => {
    const world = await ArchiveWorld.start();
    await world.write(5);
    const land = holdPut(world, '/head/');
    await world.write();
    world.put();
    world.restart(false);
    world.lead(1);
    await world.write();
    await land();
    expect(world.names('.json').filter((name) => name.includes('/head/')).length).toBeGreaterThan(
      1,
    );
    expect(await world.restore()).toBe(world.state);
  });

  it('cannot win with a new chain either, whatever their clock says', async () => {
    const world = await ArchiveWorld.start();
    const others = world.members;
    world.skewMs = DAY_MS;
    const land = holdPut(world, '/head/');
    world.restart(false);
    world.members = [at(world.members, 0), ...others.slice(1)];
    world.lead(0);
    await world.write();
    world.skewMs = 0;
    world.lead(1);
    await world.write(2);
    await land();
    expect(world.chainCount).toBe(2);
    expect(await world.restore()).toBe(world.state);
  });

  it('write no head for a chain until it has a base', async () => {
    const world = await ArchiveWorld.start();
    const before = world.state;
    const land = holdPut(world, '.db');
    await breakChain(world);
    await world.write();
    expect(await world.restore()).toBe(before);
    expect(world.metric('lag_seconds')).toBeGreaterThanOrEqual(10);
    await land();
    expect(await world.restore()).toBe(world.state);
  });
});

describe('a cluster that was restored under its old id', () => {
  it('begins one chain, whoever leads, and its end is the end', async () => {
    const world = await ArchiveWorld.start();
    for (const member of [1, 2, 0, 1]) world.lead(member);
    await world.write(9);
    world.skewMs = -DAY_MS;
    world.fork(2);
    for (const member of [0, 1, 2]) {
      world.lead(member);
      await world.write();
    }
    expect(world.chainCount).toBe(2);
    expect(await world.restore()).toBe(world.state);
  });

  it('does not take an empty entry at the same place for its own', async () => {
    const world = await ArchiveWorld.start();
    world.put();
    world.lead(0);
    await world.round();
    world.fork(2, false);
    world.put();
    world.lead(0);
    await world.write();
    expect(await world.restore()).toBe(world.state);
  });

  it('does not go on behind segments of the end that it has lost', async () => {
    const world = await ArchiveWorld.start();
    holdPut(world, '/head/');
    for (let i = 0; i < 5; i++) world.put();
    await world.round();
    world.fork(2, false);
    world.lead(0);
    await world.write();
    expect(await world.restore()).toBe(world.state);
  });

  it('gives revisions from before the fork, and none of the lost end', async () => {
    const world = await ArchiveWorld.start();
    await world.write();
    const [kept, shared, revision] = [world.log.length, world.state, world.revision];
    await world.write(3);
    const [lost, lostMs] = [world.state, world.nowMs - 5000];
    world.fork(kept);
    world.lead(0);
    world.put();
    await world.write();
    expect(await world.restore({ kind: 'revision', revision })).toBe(shared);
    await expect(world.restore({ kind: 'revision', revision: revision + 1 })).rejects.toThrow(
      'only in a history that a restore or --force-new-cluster replaced',
    );
    await expect(world.restore({ kind: 'revision', revision: revision + 3 })).rejects.toThrow(
      `can restore up to revision ${revision + 2}`,
    );
    expect(await world.restore({ kind: 'time', timeMs: lostMs })).toBe(lost);
  });
});

describe('a restore', () => {
  it.each([
    ['missing in the middle', -3, undefined],
    ['missing at the end', -1, undefined],
    ['damaged', -2, utf8Bytes('rubbish')],
  ])('is refused for a segment that is %s, and says how far it can go', async (_, place, bytes) => {
    const world = await ArchiveWorld.start();
    await world.write(5);
    const segment = world.names('.log').at(place) ?? '';
    if (bytes === undefined) world.bucket.files.delete(segment);
    else world.bucket.files.set(segment, bytes);
    const revision = world.revision + place;
    await expect(world.restore()).rejects.toThrow(`(--to-revision ${revision})`);
    await expect(world.restore({ kind: 'time', timeMs: world.nowMs })).rejects.toThrow(
      'can restore up to',
    );
    await expect(world.restore({ kind: 'revision', revision: revision + 1 })).rejects.toThrow(
      `can restore up to revision ${revision}`,
    );
    expect(await world.restore({ kind: 'revision', revision })).toContain(`revision ${revision},`);
  });

  it('of the end is refused when the newest chain has lost its base', async () => {
    const world = await ArchiveWorld.start();
    const { revision } = world;
    await breakChain(world);
    world.bucket.files.delete((world.names('.db').at(-1) ?? '').replace('.db', '.json'));
    await expect(world.restore()).rejects.toThrow(new RegExp(`no base.*--to-revision ${revision}`));
  });

  it('begins at an earlier base when the newest is damaged', async () => {
    const world = await ArchiveWorld.start();
    await world.write();
    await world.round(DAY_MS);
    await world.write();
    world.bucket.files.set(at(world.names('.db'), 1), utf8Bytes('rubbish!'));
    expect(await world.restore()).toBe(world.state);
  });

  it('of a time has the writes after a clock that was far ahead', async () => {
    const world = await ArchiveWorld.start();
    world.skewMs = 365 * DAY_MS;
    world.put();
    world.skewMs = 0;
    await world.write(2);
    expect(await world.restore({ kind: 'time', timeMs: world.nowMs })).toBe(world.state);
  });

  it('of the end needs a head that can be read; the next leader writes one', async () => {
    const world = await ArchiveWorld.start();
    const { state, revision } = world;
    world.bucket.files.set(world.names('.json').at(-1) ?? '', utf8Bytes('{'));
    await expect(world.restore()).rejects.toThrow(/head.* is damaged/);
    expect(await world.restore({ kind: 'revision', revision })).toBe(state);
    world.lead(1);
    await world.write();
    expect(await world.restore()).toBe(world.state);
  });
});

describe('the leader', () => {
  const range = (world: ArchiveWorld, number: number): number[] =>
    ['from', 'until'].map(
      (end) => world.metric(`restorable_${end}_timestamp_seconds{range="${number}"}`) * 1000,
    );

  it('reports the ranges that a restore accepts, and no others', async () => {
    const world = await ArchiveWorld.start();
    await world.write(2);
    await breakChain(world);
    await world.write(2);
    expect(range(world, 0)[1]).toBe(world.nowMs);
    expect(range(world, 2)).toEqual([Number.NaN, Number.NaN]);
    for (const [fromMs = 0, untilMs = 0] of [range(world, 0), range(world, 1)]) {
      for (const timeMs of [fromMs, untilMs]) await world.restore({ kind: 'time', timeMs });
      for (const timeMs of [fromMs - 1, untilMs + 1]) {
        await expect(world.restore({ kind: 'time', timeMs })).rejects.toThrow('the archive');
      }
    }
  });

  it.each([true, false])(
    'after a restart, has a gap in time if writes were pending: %s',
    async (isPending) => {
      const world = await ArchiveWorld.start();
      await world.write();
      const archivedMs = world.nowMs;
      if (isPending) world.put();
      const { state, revision, nowMs } = world;
      world.time.advance(60_000);
      world.restart(true);
      const startedMs = world.nowMs;
      world.lead(0);
      await world.write();
      world.lead(1);
      await world.write();
      const whileDown = world.restore({ kind: 'time', timeMs: nowMs + 1000 });
      if (isPending) await expect(whileDown).rejects.toThrow('before it had archived their times');
      else expect(await whileDown).toBe(state);
      expect(range(world, 1)[1]).toBe(isPending ? archivedMs : Number.NaN);
      expect(range(world, 0)[0] === startedMs).toBe(isPending);
      expect(await world.restore({ kind: 'time', timeMs: startedMs })).toBe(state);
      expect(await world.restore({ kind: 'revision', revision })).toBe(state);
    },
  );

  it('notices a segment that was deleted, and mends the end with a base', async () => {
    const world = await ArchiveWorld.start();
    await world.write(3);
    world.bucket.files.delete(world.names('.log').at(-2) ?? '');
    await world.round(RETENTION_CHECK_MS);
    expect(world.metric('end_unrestorable')).toBe(1);
    await world.write(2);
    expect(world.metric('end_unrestorable')).toBe(0);
    expect(range(world, 1)[1]).toBeLessThan(range(world, 0)[0] ?? 0);
    expect(await world.restore()).toBe(world.state);
  });

  it('verifies the log on a schedule, and shows a damaged segment as a gap', async () => {
    const world = await ArchiveWorld.start({ verifies: true });
    await world.write(3);
    world.bucket.files.get(world.names('.log').at(-2) ?? '')?.fill(7, 150, 151);
    await world.round(VERIFY_INTERVAL_MS / 2);
    expect(world.metric('verification_failing')).toBe(0);
    await world.round(VERIFY_INTERVAL_MS / 2);
    expect(world.metric('verification_failing')).toBe(1);
    await world.round(BASE_RETRY_MS);
    await world.write();
    expect(world.metric('verification_failing')).toBe(0);
    expect(range(world, 1)[1]).toBeLessThan(range(world, 0)[0] ?? 0);
    expect(await world.restore()).toBe(world.state);
  });

  it('goes on without the permission to delete, also after lost answers', async () => {
    const world = await ArchiveWorld.start({ retentionMs: 1000 });
    world.bucket.remove = () => Promise.reject(new BucketError('denied', 'no'));
    world.bucket.nextFault = () => 'unanswered';
    await world.write();
    world.bucket.nextFault = () => 'none';
    await world.round(DAY_MS);
    await world.write(3);
    expect(world.names('.db')).toHaveLength(2);
    expect([world.metric('failures_total'), world.metric('lag_seconds')]).toEqual([1, 0]);
    expect(world.metric('delete_failures_total')).toBe(1);
    expect(await world.restore()).toBe(world.state);
  });

  it('stops trying to delete at each round while new files are immutable, but expires old ones', async () => {
    const world = await ArchiveWorld.start({ retentionMs: 1000 });
    await world.write(3);
    const [oldBase] = world.names('.db');
    const mutable = new Set(world.bucket.files.keys());
    const remove = world.bucket.remove.bind(world.bucket);
    world.bucket.remove = (name) =>
      mutable.has(name) ? remove(name) : Promise.reject(new Error('immutable'));
    await world.write(20);
    expect(world.metric('delete_failures_total')).toBe(2);
    await world.round(DAY_MS);
    await world.write(3);
    await world.round(RETENTION_CHECK_MS);
    expect(world.names('.db')).not.toContain(oldBase);
    expect(await world.restore()).toBe(world.state);
  });

  it('stores a base beside a snapshot without a record, and lets that expire', async () => {
    const world = await ArchiveWorld.start({ retentionMs: DAY_MS * 7 });
    await world.write();
    let puts = 0;
    // The head, the snapshot, its record.
    world.bucket.nextFault = () => (++puts === 3 ? 'lost' : 'none');
    await world.round(DAY_MS);
    const orphan = at(world.names('.db'), 1);
    await world.round(BASE_RETRY_MS);
    expect(world.names('.db')).toHaveLength(3);
    await world.write();
    await world.round(DAY_MS);
    await world.write();
    expect(world.names('.db')).toHaveLength(3);
    expect(world.names('.db')).not.toContain(orphan);
  });
});

describe('a newer format', () => {
  const raise = ({ bucket: { files } }: ArchiveWorld, name: string): void => {
    const text = utf8Text(files.get(name) ?? new Uint8Array());
    files.set(name, utf8Bytes(text.replace('"format":3', '"format":6')));
  };

  it('in the head is refused by restores, leaders and retention', async () => {
    const world = await ArchiveWorld.start({ retentionMs: 1000 });
    raise(world, world.names('.json').at(-1) ?? '');
    const before = new Map(world.bucket.files);
    await expect(world.restore()).rejects.toThrow('has archive format 6, and this build supports');
    world.lead(1);
    await world.round(DAY_MS);
    expect(world.metric('failures_total')).toBe(1);
    expect(world.bucket.files).toEqual(before);
  });

  it('in a base is not taken for damage', async () => {
    const world = await ArchiveWorld.start({ retentionMs: 1000, verifies: true });
    const record = at(world.names('.json'), 0);
    raise(world, record);
    await expect(world.restore()).rejects.toThrow('archive format 6');
    await world.write();
    await world.round(VERIFY_INTERVAL_MS);
    await world.round(DAY_MS);
    await world.round(DAY_MS);
    expect(world.names('.json')).toContain(record);
  });
});

it('writes a full segment at once, so that a burst fits into little memory', async () => {
  const world = await ArchiveWorld.start({ limits: recentLogLimits(2000) });
  at(world.members, world.leader).archiver.start();
  for (let i = 0; i < 200; i++) {
    world.put();
    await settle();
  }
  await world.round();
  expect([world.chainCount, await world.restore()]).toEqual([1, world.state]);
});

describe('a chain whose first base is pending', () => {
  /** Its leader has begun the base, which lands when the returned function is called. */
  async function begin(): Promise<[ArchiveWorld, () => Promise<void>]> {
    const world = await ArchiveWorld.start();
    const land = holdPut(world, '.db');
    await breakChain(world);
    return [world, land];
  }

  it('is restorable from the base of a deposed leader, while that of the next is slow', async () => {
    const [world, land] = await begin();
    for (const member of [1, 2]) {
      holdPut(world, '.db');
      world.lead(member);
      await world.write(2);
    }
    await land();
    await world.write();
    expect([world.chainCount, await world.restore()]).toEqual([2, world.state]);
    expect(world.names('.json').filter((name) => name.includes('pending'))).toEqual([]);
  });

  it('gets the base of the next leader if that one never lands', async () => {
    const [world] = await begin();
    await world.write();
    world.lead(1);
    await world.write();
    expect([world.chainCount, await world.restore()]).toEqual([2, world.state]);
  });

  it.each([true, false])('is not continued by another history (known: %s)', async (isKnown) => {
    const [world] = await begin();
    await world.write(3);
    world.fork(world.log.length - 1, isKnown);
    world.put();
    world.lead(1);
    await world.write(2);
    expect(await world.restore()).toBe(world.state);
  });
});
