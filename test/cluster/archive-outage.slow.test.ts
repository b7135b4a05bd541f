// Goal: an archive loses nothing to an outage of its bucket that the disk can bear, even across a
// restart. Method: a real member whose log outgrows its memory and its --max-wals meanwhile. A
// failure means a gap in the archive although the entries were on the disk.

import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { TestCluster } from '../support/cluster.ts';
import { until } from '../support/until.ts';

const MIB = 2 ** 20;
const VALUE = createHash('shake256', { outputLength: MIB }).digest();

it('continues its chain from the Raft log', () =>
  TestCluster.run({}, async (cluster) => {
    const folder = `${cluster.root}/archive`;
    mkdirSync(folder);
    const args = [
      ...[`--archive-url=file://${folder}`, '--archive-interval=500ms', '--archive-verify=false'],
      ...[`--memory-limit-bytes=${256 * MIB}`, '--max-wals=1'],
    ];
    const member = await cluster.create({ name: 'a', args });
    await cluster.foundWith([member]);
    await member.whenLogged('wrote a base');
    await until('a head', () =>
      readdirSync(folder, { recursive: true }).some((name) => /head.*json$/.test(name)),
    );
    let revision = 0;
    for (const isRestarted of [false, true]) {
      renameSync(folder, `${folder}.away`);
      writeFileSync(folder, '');
      for (let i = 0; i < 45; i++) {
        ({ revision } = (await member.client.kv.put('key', VALUE, { timeoutMs: 60_000 })).header);
      }
      if (isRestarted) await member.kill();
      rmSync(folder);
      renameSync(`${folder}.away`, folder);
      if (isRestarted) await cluster.restart(member);
      await until('the archive has it all', () => {
        const logs = readdirSync(folder, { recursive: true }).filter((name) =>
          name.endsWith('.log'),
        );
        return (
          logs.reduce((sum, name) => sum + statSync(`${folder}/${name}`).size, 0) >
          (revision - 1) * MIB
        );
      });
    }
    expect(member.log).not.toContain('are lost to the archive');
    expect(member.log.match(/starting a new chain/g)).toHaveLength(1);
    await until('the log is purged', async () => {
      await member.client.kv.put('key', VALUE);
      return member.log.includes('"purged"');
    });
  }));

it('keeps no more log for a failing archive than half of the quota', () =>
  TestCluster.run({}, async (cluster) => {
    writeFileSync(`${cluster.root}/file`, '');
    const args = [
      ...[`--archive-url=file://${cluster.root}/file`, `--quota-backend-bytes=${240 * MIB}`],
      ...[`--memory-limit-bytes=${256 * MIB}`, '--max-wals=1', '--quota-mode=in-use'],
    ];
    const member = await cluster.create({ name: 'a', args });
    await cluster.foundWith([member]);
    for (let i = 1; i <= 220; i++) {
      const { header } = await member.client.kv.put('key', VALUE, { timeoutMs: 60_000 });
      if (i % 20 === 0) await member.client.kv.compact(header.revision, { physical: true });
    }
    const segments = () =>
      readdirSync(`${member.dataDir}/member/wal`).filter((name) => name.endsWith('.wal'));
    await until('a short log', () => segments().length <= 2);
  }));
