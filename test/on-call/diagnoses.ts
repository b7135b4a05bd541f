// Runs the commands of docs/diagnose.md as printed, for each incident in each setting. They
// must put the culprit first, or say truly why they cannot.

import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { Prng } from '../../lib/base/prng.ts';
import { block, commandsOf } from '../docs/blocks.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { ROOT } from '../support/paths.ts';
import { PeerNetwork } from '../support/peer-network.ts';
import { debianEtcd } from '../support/releases.ts';
import { run } from '../support/run.ts';
import { until } from '../support/until.ts';
import { INCIDENTS, type Incident } from './incidents.ts';
import { withFiles } from './prometheus.ts';
import {
  type Party,
  ROOT_PASSWORD,
  SETTINGS,
  type Setting,
  type Site,
  stage,
  withSite,
} from './site.ts';
import { Workload } from './workload.ts';

interface Output {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs the commands of a block. Counts run side by side. */
function follow(words: string, endpoint: string, log = '', more = {}): Promise<Output[]> {
  return withFiles({ 'etcd.log': log }, async (cwd) => {
    const start = (line: string) => {
      const env = {
        PATH: `${ROOT}/bin:${process.env['PATH']}`,
        HOME: cwd,
        ETCDCTL_ENDPOINTS: endpoint,
        ...more,
      };
      const command = line.replace('10.0.0.1:2379', endpoint).replace('pause in 60', 'pause in 4');
      return run('bash', ['-c', command], { cwd, env, timeoutMs: 120_000 });
    };
    const lines = commandsOf(block('docs/diagnose.md', words));
    const outputs: (Output | Promise<Output>)[] = [];
    for (const line of lines)
      outputs.push(line.includes('--cluster') ? start(line) : await start(line));
    return await Promise.all(outputs);
  });
}

function expectFirst({ stdout, stderr }: Output, row: string): void {
  assert.match(stdout.split('\n')[3] ?? '', new RegExp(row), stdout + stderr);
}

/** Runs a block with counts, and checks what they say about the members that are missing. */
async function count(
  site: Site,
  words: string,
  { endpoint } = site.asked,
  env = {},
): Promise<Output[]> {
  const isCount = (_: Output, i: number) =>
    commandsOf(block('docs/diagnose.md', words))[i].includes('--cluster');
  if (site.proxy !== undefined) {
    for (const { stdout, stderr } of (await follow(words, site.proxy, '', env)).filter(isCount))
      assert.match(stdout + stderr, /^Error: .*a gRPC proxy cannot count.*members' endpoints/);
  }
  const outputs = await follow(words, endpoint, '', env);
  for (const { code, stdout, stderr } of outputs.filter(isCount)) {
    assert.equal(code, site.down === undefined ? 0 : 1, stderr);
    if (site.down) assert.match(stderr, new RegExp(`Not counted: ${site.down.url}: .*refused`));
    for (const { url } of site.cluster.running) assert.match(stdout, new RegExp(`${url} │ +total`));
  }
  return outputs;
}

/** What each section of the manual must show. Behind a proxy, the address is the proxy's. */
async function diagnose(site: Site, incident: Incident, culprit: Party, logFrom: number) {
  const address = site.proxy === undefined ? culprit.address : '127.0.0.1';
  const { database, load, trace, memory } = incident.expected(culprit);
  if (database !== undefined) {
    // The scan shows what its member has applied.
    await site.asked.client.kv.get('applied');
    const [history, prefixes] = await follow('top history', site.proxy ?? site.asked.endpoint);
    assert.match(history.stderr, new RegExp(`The database has [^:]+: ${database.part} `));
    if (database.row) expectFirst(database.part === 'history' ? history : prefixes, database.row);
    if (database.key) assert.match(`${/ key .*/.exec(history.stdout)}`, new RegExp(database.key));
  }
  if (load !== undefined) {
    const env = incident.needsAuth ? { ETCDCTL_USER: `root:${ROOT_PASSWORD}` } : {};
    const [clients, keys] = await count(site, '--sort-by=time', site.asked, env);
    if (site.proxy === undefined || !incident.isSharedByProxy) expectFirst(clients, ` ${address} `);
    if (load.key) expectFirst(keys, ` ${load.key} `);
  }
  if (trace !== undefined) {
    const member = incident.readsOnly ? site.reading : site.serving;
    const blamed = new RegExp(trace.replace('ADDRESS', address));
    await until(`a trace like ${blamed}`, () => blamed.test(member.log.slice(logFrom)));
    const [{ stdout }] = await follow('"trace"', member.endpoint, member.log.slice(logFrom));
    assert.match(stdout.split('\n')[0], blamed, stdout);
  }
  if (memory !== undefined) {
    const [uses, watchers, leases, connections] = await count(
      site,
      '--sort-by=watchers',
      site.serving,
    );
    if (site.proxy !== undefined && incident.isSharedByProxy) {
      if (memory === 'watchers') assert.match(watchers.stdout, /total .*B │ +[0-9] │ +\d+ ms/);
      else assert.doesNotMatch(connections.stdout, /\d\d\d │$/m);
      return;
    }
    assert.match(uses.stdout, /^-?\d+ \d+ process_resident_memory_bytes$/m);
    assert.equal(/use="(?!raftLog|valueCache)(\w+)"/.exec(uses.stdout)?.[1], memory, uses.stdout);
    expectFirst({ watchers, leases, connections }[memory], ` ${address} `);
  }
}

/** INCIDENTS=name,name in the environment chooses some. */
function diagnoseAll(setting: Setting): Promise<string> {
  const names = process.env['INCIDENTS']?.split(',') ?? Object.keys(INCIDENTS);
  return withSite(setting, async (site) => {
    for (const [seed, name] of names.entries()) {
      const incident = INCIDENTS[name];
      const member = incident.readsOnly ? site.reading : site.serving;
      const logFrom = member.log.length;
      await stage(site, incident, seed + 1, (culprit) =>
        diagnose(site, incident, culprit, incident.lasts ? member.log.length : logFrom),
      ).catch((cause) => {
        cause.stack = `${name}: ${cause.stack}`;
        throw cause;
      });
    }
    return `${names.length} incidents`;
  });
}

export const DIAGNOSES = {
  ...Object.fromEntries(SETTINGS.map((setting) => [setting, () => diagnoseAll(setting)])),
  profiles: () =>
    TestCluster.run({ size: 1, args: ['--enable-pprof'] }, async ({ members: [member] }) => {
      const load = new Workload(member);
      await load.fill('/', 1000, 1000);
      load.repeat(20, () => load.list('/'));
      const go = join(dirname(await debianEtcd()), '../lib/go-1.24');
      const env = { PATH: `${go}/bin:${process.env['PATH']}`, GOROOT: go };
      const [cpu, heap] = await follow('go tool pprof', member.endpoint, '', env);
      assert.match(cpu.stdout, /Type: cpu.*\d%\s+#rangeInSlices/s, cpu.stdout + cpu.stderr);
      assert.match(heap.stdout, /Type: inuse_space.*flat%/s, heap.stderr);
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
