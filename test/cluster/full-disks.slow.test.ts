// Goal: a full disk costs a cluster no more than a dead member, and everything recovers without a
// person. Method: real members on small volumes of their own, which need root. A failure means
// writes that are refused without need, a member that dies of its disk, or an alarm that stays.

import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { fillVolume } from '../support/ballast.ts';
import { TestCluster } from '../support/cluster.ts';
import { retried, until } from '../support/until.ts';

const MIB = 2 ** 20;
const PATIENT = { timeoutMs: 60_000 };
const NEARLY_FULL = 'etcdserver: the disk is nearly full';
const noise = (i) =>
  createHash('shake256', { outputLength: MIB / 4 })
    .update(`${i}`)
    .digest();
const optionsOf = (size, ...args) => ({
  size,
  args: ['--quota-mode=in-use', ...args],
  volumeBytes: 256 * MIB,
});

/** Writes quarters of a MiB. Every third key has the prefix old/. */
async function write({ client }, count, keyOf = (i) => `${i % 3 === 0 ? 'old' : 'live'}/${i}`) {
  let next = 0;
  const writer = async () => {
    while (next < count) await client.kv.put(keyOf(next), noise(next++), PATIENT);
  };
  const ends = await Promise.allSettled([writer(), writer()]);
  for (const end of ends) if (end.status === 'rejected') throw end.reason;
}

async function compact({ client }) {
  const { header } = await client.kv.get('none');
  await client.kv.compact(header.revision, { physical: true, ...PATIENT });
}

const alarms = async ({ client }) => (await client.maintenance.alarms()).alarms.length;
const errorsOf = async (member) => (await member.status()).errors;

it('names a volume that reports EDQUOT, and advises no salvage of intact data', () =>
  TestCluster.run({ size: 1, hasFaultyDisk: true }, async (cluster) => {
    const member = cluster.member('a');
    await member.client.kv.put('key', 'value');
    member.disk.fail('write', undefined, 'EDQUOT');
    await expect(member.client.kv.put('lost', '', { timeoutMs: 2000 })).rejects.toThrow();
    await until('the exit', () => member.exits.length === 1);
    await expect(cluster.restart(member)).rejects.toThrow();
    for (const log of member.log.split('--- restart')) expect(log).toMatch(/disk quota exceeded/i);
    expect(member.log).not.toMatch(/"error":"UNKNOWN|salvage|damaged/);
    member.disk.heal();
    await cluster.restart(member);
    expect((await member.client.kv.get('key')).kvs).toHaveLength(1);
  }));

describe.runIf(process.getuid?.() === 0)('full disks', () => {
  it('sends a snapshot that cannot fit once, and fails /health only while the quorum needs it', () =>
    TestCluster.run(
      optionsOf(4, '--snapshot-catchup-entries=10', '--snapshot-count=50', '--quota-mode=size'),
      async (cluster) => {
        const [leader, follower, stopped, full] = await cluster.leaderFirst();
        await full.kill();
        await write(leader, 200);
        await fillVolume(full, 40 * MIB);
        // It is ready only once it has caught up.
        const restarted = cluster.restart(full);
        await leader.whenLogged('a member has no room for its snapshot');
        await leader.whenProbed('/health', 200);

        await stopped.kill();
        for (const member of [leader, follower]) await member.whenProbed('/health', 503);
        await follower.whenProbed('/health?serializable=true', 200);
        expect((await follower.client.kv.get('live/1')).kvs).toHaveLength(1);
        expect(leader.log.match(/"sending database snapshot"/g)).toHaveLength(1);

        await fillVolume(full, 400 * MIB);
        for (const member of [leader, follower, full]) await member.whenProbed('/health', 200);
        await restarted;
        await leader.client.kv.put('key', 'value');
      },
    ));

  it('lets a full leader step back alone, through a restart, and return', () =>
    TestCluster.run(optionsOf(3), async (cluster) => {
      const [full, other] = await cluster.leaderFirst();
      await fillVolume(full, 50 * MIB);
      await full.whenLogged('handing over leadership because the disk is nearly full');
      await until('another leader', async () => (await cluster.leaderFirst())[0] !== full);
      await write(other, 240);
      await full.whenProbed('/readyz', 503);
      await full.whenProbed('/livez', 200);
      expect([await errorsOf(full), await alarms(other)]).toEqual([
        expect.arrayContaining([NEARLY_FULL]),
        0,
      ]);
      await fillVolume(full, 24 * MIB);
      await full.kill();
      await cluster.restart(full);
      await until('its status', async () => (await errorsOf(full)).includes(NEARLY_FULL));
      await fillVolume(full, 400 * MIB);
      await full.whenProbed('/readyz', 200);
      await cluster.compareHashes();
      expect(cluster.members.map(({ log }) => log).join('')).not.toContain('raising alarm');
    }));

  it('brings a member back when deletions have made the data fit', () =>
    TestCluster.run(optionsOf(3, '--snapshot-catchup-entries=10'), async (cluster) => {
      const [leader, full] = await cluster.leaderFirst();
      await fillVolume(full, 110 * MIB);
      await write(leader, 440);
      await full.whenProbed('/readyz', 503);
      await leader.client.kv.delete('', { prefix: true });
      for (let i = 0; i < 30; i++) await leader.client.kv.put('small', 'value');
      await compact(leader);
      await until('room', async () => (await errorsOf(full)).length === 0);
      await full.client.kv.put('after', 'the compaction', PATIENT);
      await cluster.compareHashes();
    }));

  it('raises NOSPACE when the quorum needs a member that has stepped back', () =>
    TestCluster.run(optionsOf(3), async (cluster) => {
      const [leader, full, third] = await cluster.leaderFirst();
      await fillVolume(full, 24 * MIB);
      await full.whenProbed('/readyz', 503);
      await leader.client.kv.put('key', 'value');
      await third.kill();
      await until('the alarm', async () => (await alarms(leader)) === 1);
      await retried('a read', () => full.client.kv.get('key'));
      await leader.client.kv.delete('key');
      await cluster.restart(third);
      await retried('a write', () => leader.client.kv.put('key', 'again'));
    }));

  it('counts a member that has stepped back as down, and stops it once it is removed', () =>
    TestCluster.run(optionsOf(3), async (cluster) => {
      const [leader, full] = await cluster.leaderFirst();
      const { memberId } = (await full.status()).header;
      const seenLength = leader.log.length;
      await fillVolume(full, 24 * MIB);
      await until('its absence', () => leader.log.includes('peer became inactive', seenLength));
      await expect(leader.client.cluster.memberAdd(['http://127.0.0.1:1'])).rejects.toThrow(
        'unhealthy',
      );
      await leader.client.cluster.memberRemove(memberId);
      await full.whenLogged('permanently removed');
    }));

  it('keeps a member out whose backlog does not fit, although the quorum needs it', () =>
    TestCluster.run(optionsOf(3), async (cluster) => {
      const [leader, full, third] = await cluster.leaderFirst();
      await fillVolume(full, 20 * MIB);
      await full.whenProbed('/readyz', 503);
      await write(leader, 120);
      await third.stop();
      await until('no leader', async () => (await leader.status()).leader === 0n);
      await cluster.restart(third);
      await retried('a write', () => leader.client.kv.put('key', 'value'));
      expect([full.exits, full.log.includes('rejoining')]).toEqual([[], false]);
    }));

  it('passes over a nearly full member when the leader stops, and writes on with it', () =>
    TestCluster.run(optionsOf(3), async (cluster) => {
      const [leader, short, fit] = await cluster.leaderFirst();
      await fillVolume(short, 50 * MIB);
      await short.whenLogged('the disk is nearly full');
      await leader.stop();
      await write(fit, 8);
      await cluster.restart(leader);
      expect(short.log).not.toMatch(/became leader|raising alarm/);
    }));

  it('ends under NOSPACE when all fill up, and recovers by deletes and a compaction', () =>
    TestCluster.run(optionsOf(3), async (cluster) => {
      const [leader] = await cluster.leaderFirst();
      await expect(write(leader, 2000)).rejects.toThrow('space exceeded');
      expect((await leader.status()).dbSizeInUse).toBeGreaterThan(128 * MIB);
      for (const { client, name } of cluster.members) {
        expect((await retried('a read', () => client.kv.get('live/1'))).kvs).toHaveLength(1);
        await retried('a delete', () => client.kv.delete(name));
      }
      await leader.client.kv.delete('old/', { prefix: true });
      await compact(leader);
      for (const member of cluster.members) {
        await until('room', async () => (await errorsOf(member)).length === 0);
      }
      await write(leader, 20, (i) => `new/${i}`);
      await cluster.compareHashes();
      expect(cluster.members.flatMap(({ exits }) => exits)).toEqual([]);
    }));

  it('says how much room a defragmentation needs, and takes none', () =>
    TestCluster.run({ size: 1, volumeBytes: 256 * MIB }, async (cluster) => {
      const member = cluster.member('a');
      await write(member, 200);
      await member.client.kv.delete('old/0');
      await compact(member);
      await fillVolume(member, 60 * MIB);
      const segments = () => member.log.split(/"created a new WAL segment"/).length;
      await until('one segment', () => member.log.split('"purged"').length === segments());
      await fillVolume(member, 9 * MIB);
      const { dbSize } = await member.status();
      await expect(member.client.maintenance.defragment(member.url)).rejects.toThrow(
        /defragmentation needs \d+ MiB, and \d+ MiB are free/,
      );
      expect((await member.status()).dbSize).toBe(dbSize);
      await member.client.kv.put('key', 'value');
    }));
});
