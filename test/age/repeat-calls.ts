// Repeats the calls of a client against a member with users, directly or through the proxies.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { Process } from '../kubernetes/processes.ts';
import { TestCluster } from '../support/cluster.ts';
import { type TestMember, TLS_FILES } from '../support/cluster-member.ts';
import { freePort } from '../support/free-ports.ts';
import { ROOT, SERVER_BIN } from '../support/paths.ts';
import type { Tally } from '../support/tally.ts';
import { delay, until } from '../support/until.ts';
import type { Order } from './client-process.ts';
import { OPERATIONS } from './operations.ts';
import { expectLeak, expectLevel, type Repetition } from './repeat.ts';
import { measure, PROBE, type Program } from './resources.ts';

export interface Setting {
  readonly folder: string;
  /** The short form mixes all operations in each round, and has fewer of them. */
  readonly isShort: boolean;
}

interface Rig extends Setting {
  readonly cluster: TestCluster;
  readonly member: TestMember;
  readonly programs: Program[];
  readonly measure: Repetition['measure'];
}

const CREDENTIALS = { user: 'root', password: 'secret' };
/** A member drops its references to ended streams every election timeout. This is twice that. */
const ENDED_STREAMS_MS = 2000;
/** What is kept for a while by design is kept briefly. */
const FLAGS = [
  '--unsafe-no-fsync',
  `--memory-limit-bytes=${256 * 2 ** 20}`,
  '--bcrypt-cost=4',
  '--auth-token-ttl=5',
  '--snapshot-count=20',
  '--snapshot-catchup-entries=20',
];

export function repeatOnMember(tally: Tally, setting: Setting): Promise<void> {
  return withMember(setting, true, async (rig) => {
    await withClient(rig, { endpoints: [rig.member.url], tls: TLS_FILES }, async (repeated) => {
      await checkKinds(tally, 'member', rig, repeated);
      const locks = { kinds: ['locks'], count: 1 };
      await tally.run('finds the streams of short locks', () =>
        expectLeak(repeated({ ...locks, leaksStreams: true }), 'member streams'),
      );
      await tally.run('finds a leak in the member', () =>
        expectLeak(repeated(locks), 'member timers'),
      );
    });
    if (setting.isShort) return;
    for (const [kind, count, step] of upkeepOf(rig)) {
      const run = async (times: number): Promise<void> => {
        for (let i = 0; i < times; i++) await step(i);
      };
      await tally.run(`member: ${kind}`, () => expectLevel({ count, run, measure: rig.measure }));
    }
  });
}

/** The client reaches the member through the TCP gateway and then the gRPC proxy. */
export function repeatOnProxies(tally: Tally, setting: Setting): Promise<void> {
  return withMember(setting, false, async (rig) => {
    const proxy = await startProxy(rig, 'grpc-proxy', rig.member.endpoint);
    const gateway = await startProxy(rig, 'gateway', proxy.address);
    await withClient(rig, { endpoints: [gateway.address] }, async (repeated) => {
      await checkKinds(tally, 'proxies', rig, repeated);
      const writes = repeated({ kinds: ['reads and writes'], count: 5 });
      await tally.run('finds a leak in the gRPC proxy', () =>
        expectLeak(writes, 'grpc-proxy native'),
      );
    });
    for (const { process } of [proxy, gateway]) await process.stop('SIGKILL');
  });
}

async function checkKinds(
  tally: Tally,
  target: 'member' | 'proxies',
  { isShort }: Setting,
  repeated: (order: Order) => Repetition,
): Promise<void> {
  const all = Object.keys(OPERATIONS).filter(
    (kind) => target === 'member' || !OPERATIONS[kind].isForMember,
  );
  for (const kinds of isShort ? [all] : all.map((kind) => [kind])) {
    const name = `${target}: ${isShort ? 'all operations' : kinds}`;
    await tally.run(name, () => expectLevel(repeated({ kinds, count: isShort ? 5 : 200 })));
  }
}

function upkeepOf({
  cluster,
  member,
  folder,
}: Rig): [string, number, (i: number) => Promise<unknown>][] {
  const reload = async (i: number): Promise<void> => {
    placeCertificate(folder, i % 2 === 0 ? 'server-next' : 'server');
    const client = member.connect(CREDENTIALS);
    await client.kv.get('key').finally(() => client.close());
  };
  return [
    ['certificate reloads', 40, reload],
    [
      'restarts',
      2,
      async (i) => {
        await (i % 2 === 0 ? member.kill() : member.stop());
        await cluster.restart(member);
      },
    ],
  ];
}

function placeCertificate(folder: string, name: string): void {
  for (const end of ['crt', 'key']) {
    copyFileSync(join(ROOT, `test/fixtures/tls/${name}.${end}`), join(folder, `served.${end}`));
  }
}

function probed(folder: string): Record<string, string> {
  return { AGE_PROBES: folder, ETCD_TS_NODE_FLAGS: `--import=${PROBE}` };
}

async function withMember(
  setting: Setting,
  hasTls: boolean,
  use: (rig: Rig) => Promise<void>,
): Promise<void> {
  const { folder } = setting;
  placeCertificate(folder, 'server');
  const metrics = `http://127.0.0.1:${await freePort()}`;
  const served = hasTls
    ? [`--cert-file=${folder}/served.crt`, `--key-file=${folder}/served.key`]
    : [];
  const args = [...FLAGS, ...served, `--listen-metrics-urls=${metrics}`];
  const users = { root: CREDENTIALS.password };
  await TestCluster.run({ size: 1, hasTls, users, args, env: probed(folder) }, (cluster) => {
    const member = cluster.member('a');
    const { client, dataDir, url } = member;
    const programs = [
      { name: 'member', pid: () => member.process.pid, metricsUrl: `${metrics}/metrics`, dataDir },
    ];
    const settled = async (planted?: string) => {
      if (!setting.isShort) await displaceCache(member);
      // The history and RocksDB's write buffer are data, not leaks.
      await client.kv.compact((await client.kv.put('key', '')).header.revision, { physical: true });
      await client.maintenance.defragment(url);
      return await measure(folder, programs, planted);
    };
    return use({ ...setting, cluster, member, programs, measure: settled });
  });
}

/** The cache of values fills for 65,536 reads. A few large values take the place of all others. */
async function displaceCache({ client: { kv } }: TestMember): Promise<void> {
  for (let i = 0; i < 80; i++) {
    await kv.put('key', Buffer.alloc(60_000));
    await kv.get('key');
  }
  // Those entries then leave the Raft log in memory.
  for (let i = 0; i < 50; i++) await kv.put('key', '');
}

async function startProxy({ folder, programs }: Rig, name: string, endpoint: string) {
  const address = `127.0.0.1:${await freePort()}`;
  const args = [name, 'start', `--listen-addr=${address}`, `--endpoints=${endpoint}`];
  const process = new Process({
    name,
    args,
    command: SERVER_BIN,
    environment: probed(folder),
    logFile: join(folder, `${name}.log`),
  });
  const metricsUrl = `http://${address}/proxy/metrics`;
  await until(`${name} serves`, async () => await (await fetch(metricsUrl)).text());
  programs.push({ name, pid: () => process.pid, ...(name === 'gateway' ? {} : { metricsUrl }) });
  return { address, process };
}

async function withClient(
  rig: Rig,
  options: object,
  use: (repeated: (order: Order) => Repetition) => Promise<void>,
): Promise<void> {
  const patient = {
    ...options,
    credentials: CREDENTIALS,
    dialTimeoutMs: 60_000,
    requestTimeoutMs: 60_000,
  };
  const child = fork(join(ROOT, 'test/age/client-process.ts'), [JSON.stringify(patient)], {
    execArgv: [...process.execArgv, `--import=${PROBE}`],
    env: { ...process.env, AGE_PROBES: rig.folder },
  });
  const ended = new AbortController();
  child.once('exit', () => ended.abort(new Error('the client has ended')));
  const answer = () => once(child, 'message', { signal: ended.signal });
  rig.programs.push({ name: 'client', pid: () => child.pid ?? 0 });
  try {
    await answer();
    await use((order) => ({
      count: order.count,
      measure: rig.measure,
      settle: () => delay(ENDED_STREAMS_MS),
      run: (count) => {
        if (child.connected) child.send({ ...order, count });
        return answer();
      },
    }));
  } finally {
    rig.programs.pop();
    child.kill('SIGKILL');
  }
}
