// Runs the commands of docs/troubleshooting.md as printed. They must put the culprit first.

import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { Prng } from '../../lib/base/prng.ts';
import { block, commandsOf } from '../docs/blocks.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { ROOT } from '../support/paths.ts';
import { PeerNetwork } from '../support/peer-network.ts';
import { debianEtcd } from '../support/releases.ts';
import { mustRun } from '../support/run.ts';
import { until } from '../support/until.ts';
import { stage } from './incidents.ts';
import { withFiles } from './prometheus.ts';

/** Returns the output of each command of a block. */
async function follow(member: TestMember, words: string): Promise<string[]> {
  const go = join(dirname(await debianEtcd()), '../lib/go-1.24');
  return await withFiles({ 'etcd.log': member.log }, async (cwd) => {
    const env = {
      PATH: `${ROOT}/bin:${go}/bin:${process.env['PATH']}`,
      HOME: cwd,
      GOROOT: go,
      ETCDCTL_ENDPOINTS: member.url,
    };
    const outputs: string[] = [];
    for (const line of commandsOf(block('docs/troubleshooting.md', words))) {
      const command = line.replace('10.0.0.1:2379', member.endpoint);
      outputs.push(
        await mustRun('bash', ['-o', 'pipefail', '-c', command], { cwd, env, timeoutMs: 120_000 }),
      );
    }
    return outputs;
  });
}

function expectFirst(table: string, row: string): void {
  assert.match(table.split('\n')[3], new RegExp(row), table);
}

export const DIAGNOSES = {
  database: () =>
    stage('database', 1, async (member, { prefix }) => {
      const [history] = await follow(member, 'top history');
      expectFirst(history, `"${prefix}" .* 399 .* 40 MB`);
      assert.equal(/ key .*"(.*)"/.exec(history)?.[1], `${prefix}state`);
    }),
  load: () =>
    stage('load', 2, async (member, { address, prefix }) => {
      const [clients, keys] = await follow(member, '--sort-by=bytes');
      expectFirst(clients, ` ${address} `);
      expectFirst(keys, `"${prefix}"`);
      const [cpu, heap] = await follow(member, 'go tool pprof');
      assert.match(cpu, /Type: cpu.*\d%\s+onData/s);
      assert.match(heap, /Type: inuse_space.*flat%/s);
    }),
  slow: () =>
    stage('slow', 3, async (member, { address, prefix }) => {
      const blamed = new RegExp(`range_begin:${prefix};.*"longest":"apply","remote":"${address}:`);
      await member.whenLogged(blamed);
      assert.match((await follow(member, '"trace"'))[0], blamed);
    }),
  memory: () =>
    stage('memory', 4, async (member, { address }) => {
      await until('all watchers', async () =>
        /watcher_total 40020/.test(await member.whenProbed('/metrics', 200)),
      );
      const [uses, clients] = await follow(member, '--sort-by=watchers');
      const sizes = [...uses.matchAll(/used_bytes\{use="(\w+)"\} (\d+)/g)];
      assert.equal(sizes.sort((a, b) => b[2] - a[2])[0][1], 'watchers');
      expectFirst(clients, ` ${address} .* 40000 `);
    }),
  phases: () =>
    TestCluster.run(
      {
        size: 3,
        hasFaultyDisk: true,
        args: ['--election-timeout=3000'],
        network: new PeerNetwork(new Prng(1)),
      },
      async (cluster) => {
        const [leader, follower] = await cluster.leaderFirst();
        const expectPhase = (member: TestMember, phase: string) =>
          until(`${member.name} blames ${phase}`, async () => {
            await member.client.kv.put(phase, 'SECRET');
            return new RegExp(`key:${phase};.*"longest":"${phase}"`).test(member.log);
          });
        for (const member of [leader, follower]) {
          member.disk.slowSyncs(300);
          await expectPhase(member, 'disk');
          member.disk.heal();
        }
        for (const { name } of await cluster.followers())
          cluster.network.set(leader.name, name, { delayMs: 300 });
        for (const member of [leader, follower]) await expectPhase(member, 'agreement');
        assert.doesNotMatch(leader.log + follower.log, /SECRET/);
      },
    ),
  certificate: () =>
    TestCluster.run({ size: 1, hasTls: true }, async ({ members: [{ client, url }] }) => {
      client.watches.open('k');
      await until('the name of the certificate', async () => {
        const {
          clients: [first],
        } = await client.top.clients(url, { durationMs: 1, limit: 1, byPort: true });
        return first.certificate === 'alice' && /:\d+$/.test(first.address);
      });
    }),
};
