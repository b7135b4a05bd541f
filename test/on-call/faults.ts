// Injects each fault into real members beside a real Prometheus. Its alert must fire, and no other.

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { withCpuLimit } from '../../bench/runner/cpu-limit.ts';
import { Prng } from '../../lib/base/prng.ts';
import { MEMBERS_DASHBOARD } from '../../scripts/charts/dashboards.ts';
import { reopen } from '../cluster/disk-rig.ts';
import { type ClusterOptions, TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { flipBit } from '../support/faulty-disk.ts';
import { PeerNetwork } from '../support/peer-network.ts';
import { mustRun } from '../support/run.ts';
import { delay } from '../support/until.ts';
import { Prometheus } from './prometheus.ts';
import { queriesOf } from './rules.ts';
import { SORTED, Workload } from './workload.ts';

const MIB = 2 ** 20;

/** Each member has a volume in memory, so that the machine's own disk raises no alert. */
function fault(
  options: ClusterOptions,
  inject: (alerts: Prometheus, a: TestMember, cluster: TestCluster) => Promise<unknown>,
): () => Promise<string> {
  return () =>
    TestCluster.run({ size: 1, volumeBytes: 2048 * MIB, ...options }, (cluster) => {
      const targets = Object.fromEntries(
        cluster.members.map(({ name, endpoint }) => [name, endpoint]),
      );
      return Prometheus.run('cluster', targets, async (alerts) => {
        await inject(alerts, cluster.member('a'), cluster);
        // On an overloaded machine this alert is true.
        if (loadavg()[0] < 4 * availableParallelism()) return;
        for (const { name } of cluster.members) alerts.allow('EtcdShortOfProcessor', name);
      });
    });
}

function write(member: TestMember): void {
  new Workload(member).repeat(100, (load) => load.put('k'));
}

async function damage(member: TestMember, cluster: TestCluster): Promise<void> {
  await member.client.kv.put('cold', 'COLD-VALUE');
  await reopen(cluster, member);
  flipBit(`/proc/${member.process.pid}/root${member.dataDir}`, /\.sst$/, 'COLD-VALUE');
  await member.client.maintenance.scrub(member.endpoint);
}

export const FAULTS = {
  healthy: fault({ size: 3 }, async (alerts, a) => {
    write(a);
    // Only the Prometheus operator adds the label `container`.
    for (const query of queriesOf(MEMBERS_DASHBOARD))
      await alerts.holds(query.replace(',container="etcd"', ''));
    await alerts.holds('count_over_time(up[1h]) > 10');
  }),
  killed: fault({ size: 3 }, async (alerts, _, cluster) => {
    const [follower] = await cluster.followers();
    await follower.kill();
    await alerts.fires('EtcdMemberDown', follower.name);
  }),
  frozen: fault({}, async (alerts, a) => {
    write(a);
    a.process.signal('SIGSTOP');
    await alerts.fires('EtcdMemberDown', 'a');
    a.process.signal('SIGCONT');
    await alerts.holds('etcd_disk_stall_seconds_total == 0');
  }),
  'cut-off': () =>
    fault({ size: 3, network: new PeerNetwork(new Prng(1)) }, async (alerts, _, cluster) => {
      const [{ name, client }] = await cluster.followers();
      cluster.network.isolate(
        name,
        [...'abc'].filter((other) => other !== name),
      );
      await alerts.fires('EtcdNoLeader', name);
      for (let i = 0; i < 10; i++)
        await assert.rejects(client.kv.put('k', 'v', { timeoutMs: 500 }));
      await alerts.fires('EtcdProposalsFail', name);
    })(),
  elections: fault({ size: 3 }, async (alerts, _, cluster) => {
    for (const name of 'abcabc') await cluster.moveLeader(cluster.member(name));
    for (const name of 'abc') await alerts.fires('EtcdLeaderChanges', name);
  }),
  'slow-disk': fault({ hasFaultyDisk: true }, async (alerts, a) => {
    a.disk.slowSyncs(700);
    write(a);
    await alerts.fires('EtcdSlowSync', 'a');
    await alerts.holds(
      'histogram_quantile(0.9, rate(etcd_disk_backend_commit_duration_seconds_bucket[20s])) > 0.5',
    );
  }),
  'slow-disk-of-busy-member': fault({ hasFaultyDisk: true }, async (alerts, a) => {
    await overload(a, async () => {
      a.disk.slowSyncs(900);
      await alerts.fires('EtcdSlowSync', 'a');
      await alerts.fires('EtcdShortOfProcessor', 'a');
    });
  }),
  'hung-sync': fault({ hasFaultyDisk: true }, async (alerts, a) => {
    a.disk.hang('pool');
    for (let i = 0; i < 2; i++) write(a);
    alerts.allow('EtcdProposalsFail', 'a');
    await alerts.fires('EtcdDiskStalled', 'a');
    await alerts.holds('etcd_disk_stall_seconds_total > 5');
  }),
  'blocked-loop': fault({ hasFaultyDisk: true }, async (alerts, a) => {
    a.disk.hang();
    write(a);
    await alerts.fires('EtcdMemberDown', 'a');
    a.disk.heal();
    await alerts.fires('EtcdDiskStalled', 'a');
  }),
  'busy-leader': fault(
    { size: 3, args: ['--election-timeout=3000'] },
    async (alerts, _, cluster) => {
      const leader = await cluster.leader();
      await overload(leader, async () => {
        await alerts.fires('EtcdShortOfProcessor', leader.name);
        const median = `histogram_quantile(0.5, rate(etcd_disk_wal_fsync_duration_seconds_bucket{instance="${leader.name}"}[30s]))`;
        await alerts.holds(
          `rate(etcd_server_event_loop_delay_seconds_sum[30s]) > 0.02 and ${median} < 0.001`,
        );
        assert.equal((await leader.client.maintenance.diskStatus(leader.endpoint)).fitness, 'fit');
      });
      assert.equal((await cluster.leader()).name, leader.name);
      leader.process.signal('SIGSTOP');
      await delay(300);
      leader.process.signal('SIGCONT');
      await alerts.holds(
        `etcd_server_heartbeat_send_failures_total{instance="${leader.name}"} >= 2`,
      );
    },
  ),
  'low-space': fault({}, async (alerts, a) => {
    await mustRun('fallocate', ['--length=200M', `/proc/${a.process.pid}/root${a.dataDir}/other`]);
    a.volume.leaveFree(10 * MIB);
    await alerts.fires('EtcdDiskSpaceLow', 'a');
  }),
  'below-reserve': fault({ args: ['--quota-mode=in-use'] }, async (alerts, a) => {
    await mustRun('fallocate', ['--length=200M', `/proc/${a.process.pid}/root${a.dataDir}/other`]);
    a.volume.leaveFree(10 * MIB);
    await alerts.fires('EtcdDiskNearlyFull', 'a');
  }),
  quota: fault({ args: [`--quota-backend-bytes=${8 * MIB}`] }, async (alerts, a) => {
    await new Workload(a).fill('k', 10_000, 1000);
    await alerts.fires('EtcdDatabaseNearlyFull', 'a');
    await alerts.holds('etcd_debugging_server_alarms{alarm_type="NOSPACE"} == 1');
  }),
  damaged: fault({}, async (alerts, a, cluster) => {
    await damage(a, cluster);
    await alerts.fires('EtcdDiskDamaged', 'a');
  }),
  repaired: fault({ size: 3 }, async (alerts, _, cluster) => {
    const [follower] = await cluster.followers();
    await damage(follower, cluster);
    for (const alert of ['EtcdDiskDamaged', 'EtcdMemberDown']) alerts.allow(alert, follower.name);
    await alerts.fires('EtcdDiskRepaired', follower.name);
  }),
  'open-files': fault({ prefix: ['prlimit', '--nofile=1000'] }, async (alerts, a) => {
    const open = readdirSync(`/proc/${a.process.pid}/fd`).length;
    for (let i = open; i < 830; i++) await new Workload(a).list('k');
    await alerts.fires('EtcdManyOpenFiles', 'a');
  }),
};

/** Gives the member more work than its CPU limit allows. */
async function overload(member: TestMember, use: () => Promise<void>): Promise<void> {
  const load = new Workload(member);
  await load.fill('list/', 20_000, 200);
  for (let i = 0; i < 16; i++) load.repeat(0, () => load.list('list/', SORTED));
  for (let i = 0; i < 8; i++) write(member);
  await withCpuLimit([member.process.pid], 0.2, use);
}
