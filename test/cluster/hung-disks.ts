// Disks that stop answering, under real processes. A sync on the thread pool leaves the event loop
// running; a write of RocksDB blocks it. A failure means an outage or a lost lease from one disk.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { BACKEND_BATCH_INTERVAL_MS_DEFAULT } from '../../server/config/limits.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { debianEtcd } from '../support/releases.ts';
import { mustRun } from '../support/run.ts';
import type { Tally } from '../support/tally.ts';
import { delay, retried, until, withTimeout } from '../support/until.ts';
import { holdingLease, inRole, LEASE_SECONDS, renew, underLoad } from './disk-rig.ts';

const LONGER_THAN_LEASE_MS = (LEASE_SECONDS + 2) * 1000;

export async function runOneHungDisk(tally: Tally): Promise<void> {
  for (const kind of ['pool', 'write']) {
    await tally.run(`the others go on when one disk hangs (${kind})`, () =>
      TestCluster.run({ size: 3, hasFaultyDisk: true }, async (cluster) => {
        return await underLoad(cluster, async (id) =>
          [
            await hangOne(cluster, 'leader', kind, id),
            await hangOne(cluster, 'follower', kind, id),
          ].join(', '),
        );
      }),
    );
  }
}

export async function runHungDisks(tally: Tally): Promise<void> {
  for (const kind of ['pool', 'write']) {
    await tally.run(`all disks hang, and nothing changes (${kind})`, () =>
      TestCluster.run({ size: 3, hasFaultyDisk: true }, (cluster) => hangAll(cluster, kind)),
    );
    await tally.run(`the only member keeps its leases, and exits after the timeout (${kind})`, () =>
      TestCluster.run(
        { size: 1, hasFaultyDisk: true, args: ['--disk-stall-timeout=10s'] },
        (cluster) => hangAlone(cluster, kind),
      ),
    );
  }
}

/** Several writes at once are synced on the thread pool. */
function burst({ client }: TestMember) {
  return Promise.allSettled(Array.from({ length: 20 }, () => client.kv.put('burst', 'x')));
}

async function hangOne(cluster: TestCluster, role, kind, id: bigint): Promise<string> {
  const hung = await inRole(cluster, role);
  const other = cluster.running.find((member) => member !== hung);
  const hungId = (await hung.status()).header.memberId;
  const socket = connect(hung.clientPort, '127.0.0.1').resume();
  socket.write('GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n');
  await once(socket, 'data');
  const startMs = performance.now();
  const hungAt = new Date();
  const release = hung.disk.hang(kind);
  void burst(hung);
  await retried('service by the others', async () => {
    if ([hungId, 0n].includes((await other.status()).leader)) throw new Error('no new leader');
    await other.client.kv.put('k', 'v', { timeoutMs: 500 });
    await other.client.kv.get('k', { timeoutMs: 500 });
    await renew(other, id, 500);
  });
  const tookMs = performance.now() - startMs;
  await until('a line about the stall', () => hasLoggedStall(hung, hungAt), 30_000);
  if (kind === 'pool') await expectRefusals(cluster, hung);
  // The watchdog logs first, and disconnects next.
  else await until('the disconnection of clients', () => socket.closed, 2000);
  await delay(Math.max(0, startMs + LONGER_THAN_LEASE_MS - performance.now()));
  assert.equal(socket.closed, kind === 'write', 'only a blocked member disconnects its clients');
  socket.destroy();
  release();
  await hung.whenProbed('/readyz', 200);
  return `${role}: service after ${tookMs.toFixed(0)} ms`;
}

/** A member can hang as the leader and again as a follower, so earlier lines do not count. */
function hasLoggedStall({ log }: TestMember, since: Date): boolean {
  const lines = [...log.matchAll(/"ts":"([^"]+)".*the disk is stalled/g)];
  return lines.some(([, time]) => new Date(time) >= since);
}

async function expectRefusals(cluster: TestCluster, hung: TestMember) {
  for (const path of ['/livez', '/readyz', '/health']) {
    assert.match(await hung.whenProbed(path, 503), /the disk is stalled/);
  }
  assert.match(await hung.whenProbed('/metrics', 200), /^etcd_disk_stalled_seconds [1-9]/m);
  assert.deepEqual((await hung.status()).errors, ['etcdserver: the disk is stalled']);
  // Go's client sends a refused write to the next endpoint.
  const endpoints = `--endpoints=${[hung.endpoint, ...cluster.endpoints]}`;
  for (let i = 0; i < 6; i++)
    await mustRun(`${await debianEtcd()}ctl`, [endpoints, 'put', 'go', 'x']);
}

/**
 * A leader that blocks on an earlier batch keeps the burst from its followers. They then have
 * nothing to block on, and rightly elect another. The second response proves that the timer of
 * the last batch has run, however busy the machine is.
 */
async function finishStoreWrites(leader: TestMember) {
  await leader.client.kv.put('last', '');
  await delay(2 * BACKEND_BATCH_INTERVAL_MS_DEFAULT);
  for (let i = 0; i < 2; i++) await leader.status();
}

async function hangAll(cluster: TestCluster, kind): Promise<string> {
  const leader = await cluster.leader();
  const { raftTerm } = await leader.status();
  await holdingLease(cluster, async () => {
    await finishStoreWrites(leader);
    const releases = cluster.running.map(({ disk }) => disk.hang(kind));
    const writes = burst(leader);
    await delay(LONGER_THAN_LEASE_MS);
    for (const release of releases) release();
    await writes;
  });
  assert.equal((await leader.status()).raftTerm, raftTerm);
  assert.equal(cluster.running.length, 3);
  return `still term ${raftTerm}`;
}

async function hangAlone(cluster: TestCluster, kind): Promise<string> {
  const [member] = cluster.running;
  await holdingLease(cluster, async () => {
    const release = member.disk.hang(kind);
    void burst(member);
    await delay(LONGER_THAN_LEASE_MS);
    if (kind === 'pool') {
      assert.match(await member.whenProbed('/readyz', 503), /stalled/);
      await member.whenProbed('/livez', 200);
    }
    release();
  });
  const { exited } = member.process;
  const startMs = performance.now();
  member.disk.hang(kind);
  void burst(member);
  assert.deepEqual(await withTimeout(exited, 60_000), { code: 1, signal: null });
  assert.ok(performance.now() - startMs > 9500, 'it exited early');
  assert.match(member.log, /"fatal".*--disk-stall-timeout/);
  return 'exit code 1';
}
