// Goal: while endpoints die under load, no watch event is lost or doubled, no write is applied
// twice and no lock is held twice. Method: three member processes behind relays. Every 50th kill is
// a SIGKILL of a random member, the others kill a random relay. 100 kills; 1,000 with CI_FULL=1.
// There is no second try: a violation is a bug however rare it is.

import { randomInt } from 'node:crypto';
import { subscribe } from 'node:diagnostics_channel';
import { EtcdClient } from '../../../client/index.ts';
import { within } from '../../../client/within.ts';
import { printLine } from '../../../lib/process/output.ts';
import { TestCluster } from '../../support/cluster.ts';
import { inTime, invariant } from '../../support/failure.ts';
import { freePort } from '../../support/free-ports.ts';
import { Tally } from '../../support/tally.ts';
import { delay } from '../../support/until.ts';
import { type Change, type History, violations } from './history.ts';
import { contend, LAST_KEY, repeat, watch, write } from './load.ts';
import { Relay } from './relay.ts';

const KILLS = process.env['CI_FULL'] === '1' ? 1000 : 100;
const SIGKILL_EVERY = 50;
const CLIENTS = 3;
const STALL_MS = 90_000;

let disconnects = 0;
subscribe('etcd-ts:connection', (event) => {
  if (Object(event).kind === 'disconnected') disconnects++;
});

const tally = new Tally('client', 0);
await tally.run(`${KILLS} kills of endpoints`, () => TestCluster.run({}, play));
await tally.finish();
// After a failure the load still runs.
process.exit();

async function play(cluster: TestCluster): Promise<string> {
  await cluster.found('ours', ['m0', 'm1', 'm2']);
  const relays: Relay[] = [];
  for (const { clientPort } of cluster.members)
    relays.push(new Relay(await freePort(), clientPort));
  for (const relay of relays) await relay.start();
  const endpoints = relays.map(({ port }) => `127.0.0.1:${port}`);
  const clients = Array.from({ length: CLIENTS }, () => new EtcdClient({ endpoints }));
  const history: History = { acknowledged: [], watched: [], lock: [] };
  const stopping = new AbortController();
  const { signal } = stopping;
  const watching = Promise.all(
    clients.flatMap((client) =>
      (['fast', 'slow'] as const).map((pace) => {
        const seen: Change[] = [];
        history.watched.push(seen);
        return watch(client, seen, pace);
      }),
    ),
  );
  const working = Promise.all(
    clients.flatMap((client) => [
      repeat(signal, () => write(client, history)),
      repeat(signal, () => contend(client, history, signal)),
    ]),
  );
  await Promise.race([killAll(cluster, relays, history), watching, working]);
  stopping.abort();
  const failed = (await working).reduce((sum, count) => sum + count);
  await cluster.anyClient().kv.put(LAST_KEY, '', { idempotent: true, timeoutMs: STALL_MS });
  const stored: Change[] = [];
  await within(
    Promise.all([watching, watch(cluster.anyClient(), stored, 'fast')]),
    undefined,
    STALL_MS,
  );
  const found = violations(history, stored);
  invariant(found.length === 0, found.slice(0, 20).join('\n'));
  const sigkills = KILLS / SIGKILL_EVERY;
  return [
    `${sigkills} SIGKILLs of members, ${KILLS - sigkills} kills of relays`,
    `${disconnects} connections lost, ${failed} calls failed`,
    `${stored.length} events at each of ${history.watched.length} watchers`,
    `lock held ${history.lock.length / 2} times`,
  ].join('; ');
}

/** Each kill hits connections, and waits for a write and a step of the lock before the next. */
async function killAll(
  cluster: TestCluster,
  relays: readonly Relay[],
  { acknowledged, lock }: History,
): Promise<void> {
  for (let count = 1; count <= KILLS; count++) {
    const index = randomInt(relays.length);
    const [relay, member] = [relays[index], cluster.member(`m${index}`)];
    if (relay === undefined) throw new Error(`no relay ${index}`);
    await until(`connection before kill ${count}`, () => relay.connections > 0);
    await delay(randomInt(50));
    const isSigkill = count % SIGKILL_EVERY === 0;
    await (isSigkill ? member : relay).kill();
    const [writes, steps] = [acknowledged.length, lock.length];
    await until(`write after kill ${count}`, () => acknowledged.length > writes);
    await until(`step of the lock after kill ${count}`, () => lock.length > steps);
    await (isSigkill ? cluster.restart(member) : relay.start());
    if (count % 100 === 0) printLine(`${count} kills after ${Math.round(process.uptime())} s`);
  }
}

async function until(what: string, holds: () => boolean): Promise<void> {
  for (const beginMs = performance.now(); !holds(); await delay(5)) {
    inTime(performance.now() - beginMs < STALL_MS, `no ${what}`);
  }
}
