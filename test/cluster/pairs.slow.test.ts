// Goal: the operations that need real files work beside an unwell member, as beside a dead one.
// Method: real members on small volumes, which need root; test/sim/pairs.slow.test.ts has the other
// pairs. A failure means a backup that ends early, a refused write, or a member that exits.

import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { fillVolume } from '../support/ballast.ts';
import { TestCluster } from '../support/cluster.ts';
import { PeerNetwork } from '../support/peer-network.ts';
import { retried, until } from '../support/until.ts';

const MIB = 2 ** 20;
const PATIENT = { timeoutMs: 60_000 };
const GUARDED = { args: ['--quota-mode=in-use'], volumeBytes: 256 * MIB };

async function write({ client }, mebibytes: number, keys: number): Promise<void> {
  for (let i = 0; i < mebibytes; i++) {
    const value = createHash('shake256', { outputLength: MIB }).update(`${i}`).digest();
    await client.kv.put(`key/${i % keys}`, value, PATIENT);
  }
}

async function compact({ client }): Promise<void> {
  const { header } = await client.kv.get('none');
  await client.kv.compact(header.revision, { physical: true, ...PATIENT });
}

/** Returns a function that reads the rest, and throws unless the backup is whole. */
async function beginBackup(member): Promise<() => Promise<void>> {
  const parts = member.client.maintenance.snapshot();
  await parts.next();
  return async () => {
    while (!(await parts.next()).done);
  };
}

const defragment = ({ client, url }) => client.maintenance.defragment(url, PATIENT);
const fitnessOf = async ({ client, url }) => (await client.maintenance.diskStatus(url)).fitness;

const STATES = [
  ['slow', /fit|slow/, (member) => member.disk.slowSyncs(300)],
  ['short of space', /short/, (member) => fillVolume(member, 36 * MIB)],
  ['stepped back', /unavailable/, (member) => fillVolume(member, 10 * MIB)],
  [
    'damaged',
    /damaged/,
    async (member) => {
      await defragment(member);
      member.disk.fail('read');
      await member.client.maintenance.scrub(member.url, PATIENT).catch(() => undefined);
    },
  ],
  ['cut off', /fit/, (member, { network }) => network.isolate(member.name, ['a', 'b', 'c'])],
  // No archive of this cluster can be written.
  ['behind with its archive', /fit/, () => undefined],
];

describe.runIf(process.getuid?.() === 0)('a backup, a compaction and a defragmentation', () => {
  it.each(STATES)('succeed beside a member that is %s', (state, fitness, begin) => {
    const network = new PeerNetwork(new Prng(1));
    return TestCluster.run({ ...GUARDED, hasFaultyDisk: true, network }, async (cluster) => {
      writeFileSync(`${cluster.root}/file`, '');
      const members = await Promise.all(['a', 'b', 'c'].map((name) => cluster.create({ name })));
      for (const member of members) {
        member.addFlag('--disk-repair=off');
        if (state.includes('archive')) member.addFlag(`--archive-url=file://${cluster.root}/file`);
      }
      await cluster.foundWith(members);
      const [leader, unwell, third] = await cluster.leaderFirst();
      await write(leader, 14, 10);
      await unwell.client.kv.get('none', PATIENT);
      await begin(unwell, cluster);
      await until('its fitness', async () => fitness.test(await fitnessOf(unwell)));
      const finish = await beginBackup(leader);
      await compact(leader);
      await Promise.all([defragment(leader), defragment(third), finish()]);
      await retried('a write', () => leader.client.kv.put('after', 'all'));
      expect(members.flatMap(({ exits }) => exits)).toEqual([]);
      expect(members.map(({ log }) => log).join('')).not.toContain('raising alarm');
    });
  });

  it('let a backup finish on a disk that has no room for the store a second time', () =>
    TestCluster.run({ ...GUARDED, size: 1, volumeBytes: 512 * MIB }, async (cluster) => {
      const member = cluster.member('a');
      await write(member, 200, 90);
      await defragment(member);
      await fillVolume(member, 150 * MIB);
      await member.whenLogged('"purged"');
      const finish = await beginBackup(member);
      await fillVolume(member, 140 * MIB);
      await compact(member);
      const defragmented = defragment(member);
      await member.whenLogged('defragmentation waits for a snapshot');
      await Promise.all([finish(), defragmented]);
      expect(member.log).not.toMatch(/ending snapshot transfers|raising alarm/);
    }));
});
