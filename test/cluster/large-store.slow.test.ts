// Goal: a store of Pods is compressed, moves between members as files, and needs no maintenance,
// while the last release can still read and join it. Method: real members, some on small volumes.
// A failure means a disk that fills, an alarm that never ends, or no way back.

import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { TestCluster } from '../support/cluster.ts';
import { flipBit } from '../support/faulty-disk.ts';
import { Pods } from '../support/pods.ts';
import { builtRelease } from '../support/releases.ts';
import { retried, until } from '../support/until.ts';

// The first build takes minutes on a busy machine, which must not count towards a test's limit.
await builtRelease('0.7.0');

const MIB = 2 ** 20;
const PATIENT = { timeoutMs: 120_000 };
const pods = new Pods();
const noise = (i) => createHash('shake256', { outputLength: 500_000 }).update(`${i}`).digest();
/** Fewer and larger requests than single Pods, to save time. */
const manyPods = (i) => Buffer.concat(Array.from({ length: 40 }, (_, n) => pods.value(40 * i + n)));

async function write({ client }, count, make) {
  let next = 0;
  const writer = async () => {
    while (next < count) await client.kv.put(`key/${next}`, make(next++), PATIENT);
  };
  await Promise.all([writer(), writer(), writer(), writer()]);
}

async function compact({ client }) {
  const { header } = await client.kv.get('none');
  await client.kv.compact(header.revision, { physical: true, ...PATIENT });
}

const generations = ({ dataDir }) =>
  readdirSync(`${dataDir}/member/rocks`).filter((name) => name.startsWith('0'));
const alarms = async ({ client }) => (await client.maintenance.alarms()).alarms.length;
const sizeOf = ({ log }) => Number(/"incoming-snapshot-size-bytes":(\d+)/.exec(log)[1]);

it('compresses Pods, sends them as files, and can be rolled back', () =>
  TestCluster.run({ size: 1, args: [`--memory-limit-bytes=${1024 * MIB}`] }, async (cluster) => {
    const first = cluster.member('a');
    await write(first, 700, manyPods);
    await first.whenLogged('the store is compressed from now on');
    await write(first, 700, manyPods);
    await compact(first);
    await first.client.kv.put('after', 'the compaction');
    await until('one generation', () => generations(first).length === 1);
    const before = generations(first);
    await first.client.maintenance.defragment(first.url, PATIENT);
    const { dbSize, dbSizeInUse } = await first.status();
    expect([generations(first), dbSize - dbSizeInUse < 4096]).toEqual([before, true]);

    for (const [name, kind] of [
      ['b', 'ours'],
      ['c', '0.7.0'],
    ]) {
      const member = await cluster.create({ name, kind });
      const id = await cluster.join(member, true);
      await cluster.compareHashes();
      expect(sizeOf(member)).toBeLessThan(dbSizeInUse / 2);
      await first.client.cluster.memberRemove(id);
      await cluster.remove(member);
    }

    const { header } = await first.client.kv.put('last', 'write');
    const { hash } = await first.hashKv(header.revision);
    await first.kill();
    const earlier = await cluster.create({ name: 'a', kind: '0.7.0' });
    await first.close();
    await cluster.restart(earlier);
    expect((await earlier.hashKv(header.revision)).hash).toBe(hash);
    expect((await earlier.client.kv.get('key/', { prefix: true, limit: 3 })).kvs).toHaveLength(3);
  }));

it('joins although it is killed at each step of a transfer of files', () =>
  TestCluster.run({ size: 1 }, async (cluster) => {
    const first = cluster.member('a');
    await write(first, 280, noise);
    await write(first, 2, noise);
    await compact(first);
    // At the revision of a compaction, only the member that ran it has that compaction's hash.
    await first.client.kv.put('after', 'the compaction');
    for (const point of ['transferAfterFiles', 'transferAfterVerify']) {
      const env = { GOFAIL_FAILPOINTS: `${point}=panic` };
      const learner = await cluster.create({ name: point, hasFailpoints: true, env });
      await expect(cluster.join(learner, true)).rejects.toThrow(point);
      env.GOFAIL_FAILPOINTS = '';
      await cluster.launchJoined(learner, [first]);
      await cluster.compareHashes();
      await until('the unfinished copy is gone', () => generations(learner).length === 1);
      await first.client.cluster.memberRemove((await learner.status()).header.memberId);
      await cluster.remove(learner);
    }
    expect(first.log).toMatch(/the receiver waits.*removed deleted records from the disk/s);
  }));

it('repairs a damaged store from the files of a peer', () =>
  TestCluster.run({ size: 3, args: ['--store-compression=on'] }, async (cluster) => {
    const [leader, follower] = await cluster.leaderFirst();
    await write(leader, 400, manyPods);
    await cluster.compareHashes();
    await follower.stop();
    flipBit(follower.dataDir, /\.sst$/, -1);
    await cluster.restart(follower);
    await follower.whenLogged('repaired the store from a peer');
    const { dbSizeInUse } = await follower.status();
    const logs = cluster.members.map(({ log }) => log).join('');
    const [, sentBytes] = /"sent the store to a member.*"bytes":(\d+)/.exec(logs);
    expect(Number(sentBytes)).toBeLessThan(0.8 * dbSizeInUse);
    await follower.client.kv.put('after', 'the repair', PATIENT);
    await cluster.compareHashes();
  }));

it('sends a member no more than it has memory for while it cannot apply', () => {
  const options = { size: 3, args: [`--memory-limit-bytes=${256 * MIB}`], hasFailpoints: true };
  return TestCluster.run(options, async (cluster) => {
    const [leader, follower, third] = await cluster.leaderFirst();
    const receivedBytes = async () => {
      const metrics = await (await fetch(`${follower.url}/metrics`)).text();
      const counts = metrics.matchAll(/^etcd_network_peer_received_bytes_total\S* (\S+)/gm);
      return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
    };
    await follower.setFailpoint('beforeApplyOneEntryNormal', '1*sleep(600000)');
    await write(leader, 80, noise);
    await until('16 MiB have arrived', async () => (await receivedBytes()) > 16 * MIB);
    await write(leader, 20, noise);
    expect(await receivedBytes()).toBeLessThan(32 * MIB);
    await follower.kill();
    await cluster.restart(follower);
    await cluster.compareHashes();
    // A quorum that needs the follower waits for it, and goes on by itself.
    await third.kill();
    await follower.setFailpoint('beforeApplyOneEntryNormal', '1*sleep(2000)');
    await write(leader, 80, noise);
    await cluster.compareHashes();
  });
});

it('leaves values alone that do not compress', () =>
  TestCluster.run({ size: 1 }, async (cluster) => {
    const member = cluster.member('a');
    const values = Array.from({ length: 37 }, (_, i) => noise(i));
    await write(member, 700, (i) => values[i % values.length]);
    await member.stop();
    const [generation] = generations(member);
    expect(readdirSync(`${member.dataDir}/member/rocks/${generation}`)).not.toContain('COMPRESSED');
  }));

it.each(['in-use', 'size'])('clears NOSPACE after a compaction only with in-use: %s', (mode) => {
  const args = [`--quota-mode=${mode}`, `--quota-backend-bytes=${4 * MIB}`];
  return TestCluster.run({ size: 3, args }, async (cluster) => {
    const [leader, follower] = await cluster.leaderFirst();
    const fill = async () => {
      for (let i = 0; i < 20; i++) await follower.client.kv.put('key', noise(i));
    };
    await expect(fill()).rejects.toThrow('space exceeded');
    await follower.kill();
    await compact(leader);
    if (mode === 'in-use') {
      await retried('a write', () => leader.client.kv.put('key', noise(0)));
      expect(await alarms(leader)).toBe(0);
    } else {
      await cluster.restart(follower);
      await expect(leader.client.kv.put('key', noise(0))).rejects.toThrow('space exceeded');
    }
  });
});

it.runIf(process.getuid?.() === 0)('serves reads and deletes on a nearly full disk', () => {
  const options = { size: 1, args: ['--quota-mode=in-use'], volumeBytes: 700 * MIB };
  return TestCluster.run(options, async (cluster) => {
    const member = cluster.member('a');
    await expect(write(member, 2000, noise)).rejects.toThrow('space exceeded');
    const { errors, dbSizeInUse } = await member.status();
    expect(errors).toContain('etcdserver: the disk is nearly full');
    expect(dbSizeInUse).toBeGreaterThan(100 * MIB);
    expect((await member.client.kv.get('key/1')).kvs).toHaveLength(1);
    await member.kill();
    await cluster.restart(member);
    await member.client.kv.delete('key/', { prefix: true });
    await compact(member);
    await until('the alarm ends', async () => (await alarms(member)) === 0);
    await write(member, 20, noise);
    expect(member.log.split('--- restart')[1]).not.toContain('raising alarm');
    expect([member.exits, await alarms(member)]).toEqual([[], 0]);
  });
});
