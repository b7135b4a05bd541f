// Kills and restarts the leader of three members that serve a crowd of clients, each with a lease
// and a watcher. docs/performance.md has the method.

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { at } from '../../lib/base/assert.ts';
import { prefixRangeEnd } from '../../lib/base/bytes.ts';
import * as rpc from '../../lib/proto/gen/rpc.ts';
import { MemberLink } from '../cluster-load/member-link.ts';
import { call } from '../load/call.ts';
import { Connection } from '../load/connection.ts';
import { Path } from '../load/task.ts';
import { probePut } from '../runner/admin.ts';
import { findLeader } from '../runner/failover.ts';
import type { Emit } from '../runner/samples.ts';
import { type Cluster, withCluster } from '../runner/server-processes.ts';
import { CrowdClient, SESSIONS, TTL_SECONDS } from './crowd-client.ts';
import { insist } from './insist.ts';

const MEMBERS = 3;
/** Revisions that a resumed watcher has to pass, for each client. */
const HISTORY_PER_CLIENT = 2;
/** Clients that start together, and puts in flight or in a transaction. */
const BATCH = 100;
/** Open files that are not for clients. */
const SPARE_FILES = 1000;
const RENEWAL_MS = (1000 * TTL_SECONDS) / 3;
const TICK_MS = 20;
/** A new leader extends all leases, so one that is not renewed takes more than its TTL to end. */
const OBSERVED_MS = 2 * 1000 * TTL_SECONDS;
const CURRENT_MS_MAX = 180_000;

export function runCrowd(binary: string, emit: Emit, count: number): Promise<void> {
  return withCluster(binary, MEMBERS, async (cluster) => {
    const members = { endpoints: cluster.endpoints, identity: {} };
    const length = Math.min(count, openFilesMax() - SPARE_FILES);
    const links: MemberLink[] = [];
    const clients: CrowdClient[] = [];
    const renewals = renewInTurn(clients, count);
    try {
      for (let i = 0; i < count; i++) {
        if (i < length) links.push(new MemberLink(members, i));
        clients.push(new CrowdClient(at(links, i % length), i));
        if (clients.length % BATCH !== 0 && clients.length < count) continue;
        await Promise.all(clients.slice(i - (i % BATCH)).map((client) => client.start()));
      }
      emit('connections', length);
      await measure(cluster, clients, emit);
    } finally {
      clearInterval(renewals);
      for (const link of links) link.close();
    }
  });
}

async function measure(cluster: Cluster, clients: CrowdClient[], emit: Emit): Promise<void> {
  await writeHistory(at(cluster.endpoints, 0), HISTORY_PER_CLIENT * clients.length);
  const leader = await findLeader(cluster);
  // The leader's clients move to the next member, so this one is the quieter survivor.
  const endpoint = at(cluster.endpoints, (leader + 2) % MEMBERS);
  const connection = await Connection.open(endpoint);
  const bystander = new Worker(new URL('bystander.js', import.meta.url), { workerData: endpoint });
  try {
    await once(bystander, 'message');
    const longestPut = once(bystander, 'message');
    longestPut.catch(() => undefined);
    if ((await sessionCount(connection)) < clients.length) {
      throw new Error('leases were lost before the kill');
    }
    const killedAt = performance.now();
    await cluster.kill(leader);
    await Promise.all([cluster.restart(leader), writeToAll(connection, clients)]);
    emit('until every watcher is current, ms', (await whenCurrent(clients)) - killedAt);
    await sleep(Math.max(killedAt + OBSERVED_MS - performance.now(), 0));
    bystander.postMessage('stop');
    emit("a bystander's longest put, ms", Number((await longestPut)[0]));
    emit('leases lost', clients.length - (await sessionCount(connection)));
  } finally {
    connection.close();
    await bystander.terminate();
  }
}

/** Spreads the renewals evenly over their interval. */
function renewInTurn(clients: readonly CrowdClient[], count: number): NodeJS.Timeout {
  const startedAt = performance.now();
  let sent = 0;
  return setInterval(() => {
    const due = ((performance.now() - startedAt) / RENEWAL_MS) * count;
    for (; sent < due; sent++) clients[sent % count]?.renew();
  }, TICK_MS);
}

async function writeHistory(endpoint: string, revisions: number): Promise<void> {
  const connection = await Connection.open(endpoint);
  for (let done = 0; done < revisions; done += BATCH) {
    await Promise.all(Array.from({ length: BATCH }, () => probePut(connection)));
  }
  connection.close();
}

/** Writes the key of every watcher, as soon as the cluster takes writes again. */
async function writeToAll(connection: Connection, clients: readonly CrowdClient[]): Promise<void> {
  // Probes are sent without waiting, so that one which is lost costs no time.
  let isWritable = false;
  const giveUpAt = performance.now() + CURRENT_MS_MAX;
  while (!isWritable && performance.now() < giveUpAt) {
    probePut(connection).then(
      () => {
        isWritable = true;
      },
      () => undefined,
    );
    await sleep(TICK_MS);
  }
  const writes: Promise<void>[] = [];
  for (let i = 0; i < clients.length; i += BATCH) {
    const success = clients
      .slice(i, i + BATCH)
      .map(({ watchedKey: key }) =>
        rpc.createRequestOp({ requestPut: rpc.createPutRequest({ key }) }),
      );
    const message = rpc.encodeTxnRequest(rpc.createTxnRequest({ success }));
    writes.push(insist(() => call(connection, Path.txn, message)));
  }
  await Promise.all(writes);
}

/** The time at which the last watcher got its event. */
async function whenCurrent(clients: readonly CrowdClient[]): Promise<number> {
  const giveUpAt = performance.now() + CURRENT_MS_MAX;
  let lastAt = 0;
  for (const client of clients) {
    while (client.currentAt === undefined && client.fault === undefined) {
      if (performance.now() > giveUpAt) throw new Error('a watcher never became current');
      await sleep(TICK_MS);
    }
    if (client.fault !== undefined) throw new Error(client.fault);
    lastAt = Math.max(lastAt, client.currentAt ?? 0);
  }
  return lastAt;
}

async function sessionCount(connection: Connection): Promise<number> {
  const key = Buffer.from(SESSIONS);
  const request = rpc.createRangeRequest({ key, rangeEnd: prefixRangeEnd(key), countOnly: true });
  const answer = await call(connection, Path.range, rpc.encodeRangeRequest(request));
  return rpc.decodeRangeResponse(answer).count;
}

/** The members inherit this limit, and each of them has fewer connections than this process. */
function openFilesMax(): number {
  return Number(/^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1]);
}
