// Runs one network fault on three members and a learner that joins meanwhile, and prints the
// figures as JSON. Needs new network and mount namespaces. Arguments: folder, row, server, load.

import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { EtcdClient } from '../../../client/index.ts';
import { printLine } from '../../../lib/process/output.ts';
import { invariant, kindOf } from '../../support/failure.ts';
import { TIED } from '../../support/tied.ts';
import { delay, retried, until } from '../../support/until.ts';
import { type Figures, figuresOfLoad, type Line, watchersOf } from './figures.ts';
import { enableAuth, type Host, RECOVERY_MS, REQUEST, ROOT, Site } from './site.ts';
import { NETWORK_ROWS } from './table.ts';

const FAULT_MS = 15_000;
const DEAD_LEASE_SECONDS = 5;
/** More entries than a leader keeps, so that the learner needs a snapshot. */
const FILL = { rounds: 32, puts: 200, flags: ['--snapshot-count=1000'] };

const [folder, rowName, bin, loadBin] = process.argv.slice(2);
const { fault, role } = NETWORK_ROWS.find(({ name }) => name === rowName);
const site = await Site.create(folder, 4, fault.needsSidecars === true);
const voters = site.hosts.slice(0, 3);
const learner = site.hosts[3];
const client = new EtcdClient({
  endpoints: voters.map(({ endpoint }) => endpoint),
  credentials: ROOT,
});
const lines: Line[] = [];

const outcome = await trial().catch((error) => ({ error: `${error.stack}`, kind: kindOf(error) }));
site.saveLogs();
writeFileSync(`${folder}/load.log`, lines.map((line) => JSON.stringify(line)).join('\n'));
printLine(JSON.stringify(outcome));
process.exit();

async function trial(): Promise<Figures> {
  await setUp();
  const first = await leader();
  const follower = voters.find((host) => host !== first);
  const [target, other] = role === 'leader' ? [first, follower] : [follower, first];
  const stopLoads = await startLoads([target, ...voters.filter((host) => host !== target)]);
  const { id: lease } = await client.leases.grant(DEAD_LEASE_SECONDS);
  const { header } = await client.kv.put('dead', '', { lease });
  await retried('a read', () => other.client.kv.get('dead'));
  const termBefore = await term();

  const end = new AbortController();
  const fromMs = Date.now();
  const started = fault.start({ site, target, other, leader, signal: end.signal });
  void site.supervise(learner, bin, site.hosts, ['--initial-cluster-state=existing']);
  const joined = secondsUntil(async () => {
    // A learner takes no login.
    const signal = AbortSignal.timeout(500);
    const metrics = await (await fetch(`http://${learner.endpoint}/metrics`, { signal })).text();
    const [, revision] = /^etcd_debugging_mvcc_current_revision (\S+)/m.exec(metrics);
    return Number(revision) >= header.revision;
  });
  const expired = secondsUntil(async () => {
    const { kvs } = await other.client.kv.get('dead', { serializable: true, ...REQUEST });
    return kvs.length === 0;
  });
  await delay(FAULT_MS);
  end.abort();
  site.heal();
  const toMs = Date.now();
  await started;

  await leader();
  await stopLoads();
  const { kvs } = await retried('the keys', () => client.kv.get('', { prefix: true, ...REQUEST }));
  const versions = new Map(kvs.map(({ key, version }) => [String(Buffer.from(key)), version]));
  for (const { kind, key, error } of lines.filter((line) => line.kind.endsWith('put'))) {
    const count = versions.get(key) ?? 0;
    invariant(
      count === 1 || (count === 0 && error !== undefined),
      `${kind} ${key} ran ${count} times`,
    );
  }
  return {
    ...figuresOfLoad(lines, { fromMs, toMs }),
    elections: (await term()) - termBefore,
    leases: [0, 1, 2].filter((number) => !versions.has(`live/${number}`)).length,
    late: Math.max((await expired) - DEAD_LEASE_SECONDS, 0),
    join: await joined,
  };
}

async function setUp(): Promise<void> {
  for (const host of voters) void site.supervise(host, bin, voters, FILL.flags);
  await leader();
  for (let round = 0; round < FILL.rounds; round++) {
    const puts = Array.from({ length: FILL.puts }, () => client.kv.put('fill', '').catch(() => 0));
    await Promise.all(puts);
  }
  await retried('member add', async () => {
    if ((await client.cluster.memberList()).members.length > voters.length) return;
    await client.cluster.memberAdd([learner.peerUrl], { isLearner: true });
  });
  await enableAuth(client);
}

function leader(): Promise<Host> {
  return site.leaderOf(voters);
}

async function term(): Promise<number> {
  return (await (await leader()).client.maintenance.status(REQUEST)).raftTerm;
}

/** A state that does not come counts as the time for which it was awaited. */
async function secondsUntil(isReached: () => Promise<boolean>): Promise<number> {
  const startMs = performance.now();
  const spanMs = () => performance.now() - startMs;
  while (spanMs() < FAULT_MS + RECOVERY_MS && !(await isReached().catch(() => false)))
    await delay(200);
  return spanMs() / 1000;
}

/** Starts Go's client and ours. The result ends them once their requests and events are in. */
async function startLoads(hosts: readonly Host[]): Promise<() => Promise<void>> {
  const [command, ...args] = [...TIED, loadBin, ...hosts.map(({ endpoint }) => endpoint)];
  const go = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  createInterface(go.stdout).on('line', (line) => lines.push(JSON.parse(line)));
  const requests: Promise<unknown>[] = [];
  const send = (kind: string, request: (key: string) => Promise<unknown>) => {
    const line = { kind, key: `${kind}/${requests.length}`, startMs: Date.now() };
    const note = (more: object) => lines.push({ ...line, endMs: Date.now(), ...more });
    requests.push(
      request(line.key).then(
        () => note({}),
        (error) => note({ error: `${error}` }),
      ),
    );
  };
  const timer = setInterval(() => {
    send('own-put', (key) => client.kv.put(key, 'value', REQUEST));
    send('own-get', () => client.kv.get('put/0', REQUEST));
  }, 100);
  await until('the load', () => lines.some(({ kind }) => kind === 'single-put'), RECOVERY_MS);
  return async () => {
    clearInterval(timer);
    go.stdin.end();
    await Promise.all(requests);
    await until('the last request', () => lines.some(({ kind }) => kind === 'ended'), RECOVERY_MS);
    await client.kv.put('put/last', '');
    const hasAll = async () =>
      [...watchersOf(lines).values()].every((seen) => seen.has('put/last'));
    await secondsUntil(hasAll);
  };
}
