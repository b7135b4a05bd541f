// Compares the metrics with those of etcd 3.7's source, and their movement with Debian's etcd.

import assert from 'node:assert/strict';
import { deleteOp, putOp } from '../../client/index.ts';
import { describeMetrics } from '../../scripts/crd/metrics-page.ts';
import { ABSENT_METRICS } from '../../scripts/reference/metric-differences.ts';
import { read } from '../docs/blocks.ts';
import { TestCluster } from '../support/cluster.ts';
import type { Kind, TestMember } from '../support/cluster-member.ts';
import { retried, until } from '../support/until.ts';
import { Workload } from './workload.ts';

const ETCD = read('test/on-call/etcd-metrics.txt')
  .trim()
  .split('\n')
  .slice(1)
  .map((line) => line.split(' '))
  .filter(
    ([name]) =>
      !Object.keys(ABSENT_METRICS).some((absent) => name.startsWith(absent.replace('*', ''))),
  );

/** The story changes these by the same amount on both servers. */
const EXACT =
  /mvcc_(?:put_total|keys_total|delete_total|total_put_size|current_rev|compact_rev|events_total|db_compaction_keys)|lease_(?:granted|revoked|expired|ttl)|auth_revision/;

/** Whether these move in the story depends on its timing. */
const BY_CHANCE =
  /slow_(?:apply|read)|heartbeat_send|read_indexes_failed|peer_\w+_failures|proposals_(?:failed|pending)|inflight|in_progress|open_read|snapshot_\w+_failures/;

const scrape = (member: TestMember): Promise<string> => member.whenProbed('/metrics', 200);

/** The sum of a metric's series, or the count of a histogram. */
function sumOf(text: string, name: string): number {
  const samples = text.matchAll(new RegExp(`^${name}(?:_count)?(?:\\{.*\\})? (.+)$`, 'gm'));
  return [...samples].reduce((sum, [, value]) => sum + Number(value), 0);
}

function whenValue(
  member: TestMember,
  name: string,
  holds: (value: number) => boolean,
): Promise<unknown> {
  return until(`${name} of ${member.kind}`, async () => holds(sumOf(await scrape(member), name)));
}

async function useKeys(member: TestMember): Promise<void> {
  const { kv, leases, auth } = member.client;
  const load = new Workload(member);
  load.watch('key/1', 2).resume();
  await whenValue(member, 'etcd_debugging_mvcc_watcher_total', (count) => count === 2);
  await load.fill('key/', 12_000, 10);
  await kv.delete('key/2', { prefix: true });
  await kv.delete('key/', { prefix: true });
  await kv.delete('missing');
  await kv.txn({ success: [putOp('a', 'v'), deleteOp('b')] });
  const { id } = await leases.grant(600);
  for (const key of 'xy') await kv.put(key, 'v', { lease: id });
  await leases.keepAliveOnce(id);
  await leases.revoke(id);
  await leases.grant(1);
  await whenValue(member, 'etcd_debugging_server_lease_expired_total', (count) => count > 0);
  await auth.roleAdd('role');
  await kv.compact((await kv.put('last', 'v')).header.revision, { physical: true });
  await kv.get('last');
}

/** Returns a scrape from the time in which the watcher is stuck. */
async function stallWatcher(member: TestMember): Promise<string> {
  const stream = new Workload(member).watch('stuck', 1);
  await whenValue(member, 'etcd_debugging_mvcc_watcher_total', (count) => count === 3);
  for (let i = 0; i < 300; i++) await member.client.kv.put('stuck', 'v'.repeat(20_000));
  await whenValue(member, 'etcd_debugging_mvcc_pending_events_total', (count) => count > 0);
  const text = await scrape(member);
  stream.resume();
  await whenValue(member, 'etcd_debugging_mvcc_pending_events_total', (count) => count === 0);
  return text;
}

/** A learner joins by a snapshot, is promoted and dies. Returns its scrape. */
async function useLearner(cluster: TestCluster, leader: TestMember): Promise<string> {
  const learner = await cluster.create({ name: 'learner' });
  const load = new Workload(leader);
  for (let i = 0; i < 60; i++) await Promise.all(Array.from({ length: 100 }, () => load.put('k')));
  const { member } = await retried('member add', () =>
    leader.client.cluster.memberAdd([learner.peerUrl], { isLearner: true }),
  );
  await assert.rejects(leader.client.cluster.memberPromote(member.id));
  for (let i = 0; i < 3; i++) await Promise.all(Array.from({ length: 100 }, () => load.put('k')));
  await cluster.launchJoined(learner, cluster.running);
  const text = await scrape(learner);
  await cluster.promote(member.id);
  await learner.kill();
  await whenValue(leader, 'etcd_network_disconnected_peers_total', (count) => count > 0);
  return text;
}

function story(kind: Kind): Promise<{ afterKeys: string; all: string }> {
  const args = ['--snapshot-count=100', '--snapshot-catchup-entries=10', '--election-timeout=3000'];
  return TestCluster.run({ size: 3, kind, args }, async (cluster) => {
    const leader = await cluster.leader();
    await useKeys(leader);
    const afterKeys = await scrape(leader);
    const scrapes = [await stallWatcher(leader), await useLearner(cluster, leader)];
    await leader.whenProbed('/health', 200);
    await leader.whenProbed('/readyz', 200);
    const alarm = { action: 'ACTIVATE', alarm: 'NOSPACE', memberID: '1' };
    for (const [path, body] of Object.entries({ hash: {}, snapshot: {}, defragment: {}, alarm })) {
      const response = await fetch(`${leader.url}/v3/maintenance/${path}`, {
        method: 'POST',
        body: JSON.stringify(body),
      });
      assert.ok(response.ok, await response.text());
    }
    await leader.hashKv(0);
    await leader.whenProbed('/health', 503);
    await whenValue(leader, 'etcd_network_peer_round_trip_time_seconds', (count) => count > 0);
    return { afterKeys, all: [await scrape(leader), ...scrapes].join('') };
  });
}

export const METRICS = {
  async 'beside-etcd'() {
    const [ours, theirs] = [await story('ours'), await story('etcd')];
    const described = describeMetrics(ours.all);
    const problems = ETCD.flatMap(([name, type, labels = '']) => {
      const found = described.find((metric) => metric.name === name);
      const [own, other] = [ours, theirs].map(({ afterKeys }) => sumOf(afterKeys, name));
      return [
        `${found?.type} ${found?.labels}` !== `${type} ${labels}` &&
          `${name} is ${found?.type} ${found?.labels}`,
        EXACT.test(name) && own !== other && `${name} is ${own}, and etcd's is ${other}`,
        !BY_CHANCE.test(name) &&
          sumOf(ours.all, name) === 0 &&
          `${name} stays 0, and etcd's is ${sumOf(theirs.all, name)}`,
      ].filter(Boolean);
    });
    assert.deepEqual(problems, []);
    const moved = ETCD.filter(([name]) => sumOf(ours.all, name) !== 0);
    return `${moved.length} of ${ETCD.length} moved`;
  },
};
