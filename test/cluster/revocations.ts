// Watches of Go's client across changes of users. A failure is an event that reaches a user who has
// lost access, or one that a permitted user misses.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { dirname, join } from 'node:path';
import { EtcdClient } from '../../client/client.ts';
import { Prng } from '../../lib/base/prng.ts';
import { TestCluster } from '../support/cluster.ts';
import { invariant } from '../support/failure.ts';
import { Proxies } from '../support/grpc-proxy.ts';
import { PeerNetwork } from '../support/peer-network.ts';
import { debianEtcd } from '../support/releases.ts';
import type { Tally } from '../support/tally.ts';
import { TIED } from '../support/tied.ts';
import { until } from '../support/until.ts';

const ARGS = ['--bcrypt-cost=4', '--snapshot-count=50', '--snapshot-catchup-entries=10'];

export async function runRevocations(tally: Tally): Promise<void> {
  await tally.runBeside("Go's watches resume or end, at members and behind the proxy", () =>
    TestCluster.run({ size: 3, args: ARGS }, resumes),
  );
  await tally.runBeside('a member that learns of a new password by a snapshot ends the watch', () =>
    TestCluster.run(
      {
        size: 3,
        args: ARGS,
        users: { root: 'p', app: 'p' },
        network: new PeerNetwork(new Prng(1)),
      },
      bySnapshot,
    ),
  );
}

/** Debian's `etcdctl watch`, from the first revision so that its start does not matter. */
async function watch(endpoints: string, ...flags: string[]) {
  const etcdctl = join(dirname(await debianEtcd()), 'etcdctl');
  const [program, ...args] = [...TIED, etcdctl, `--endpoints=${endpoints}`, '--dial-timeout=30s'];
  const child = spawn(program, [...args, ...flags, 'watch', 'key', '--rev=1']);
  let text = '';
  child.stdout.on('data', (part) => {
    text += part;
  });
  child.stderr.resume();
  const values = () => text.match(/^value-.*/gm) ?? [];
  return {
    child,
    values,
    whenSeen: (value: string) => until(value, () => values().includes(value)),
    whenEnded: () => until('the end of the watch', () => child.exitCode !== null),
  };
}

async function resumes(cluster: TestCluster) {
  const endpoints = cluster.members.map(({ endpoint }) => endpoint);
  const root = new EtcdClient({ endpoints, credentials: { user: 'root', password: 'p' } });
  const proxies = new Proxies();
  const watches = [];
  try {
    for (const user of ['root', 'app']) {
      await root.auth.userAdd(user, 'p');
      await root.auth.userGrantRole(user, 'root');
    }
    const ways = [endpoints.join(), (await proxies.start(endpoints.join())).address];
    for (const way of ways) watches.push(await watch(way, '--user=app:p'));
    for (const way of ways) watches.push(await watch(way));
    const [permitted, anonymous] = [watches.slice(0, 2), watches.slice(2)];
    await root.kv.put('key', 'value-open');
    for (const each of watches) await each.whenSeen('value-open');
    await root.auth.enable();
    await root.kv.put('key', 'value-closed');
    for (const each of permitted) await each.whenSeen('value-closed');
    await root.auth.userChangePassword('app', 'p');
    await root.kv.put('key', 'value-same');
    for (const each of permitted) await each.whenSeen('value-same');
    await root.auth.userChangePassword('app', 'another');
    await root.kv.put('key', 'value-secret');
    for (const each of watches) await each.whenEnded();
    for (const each of anonymous) assert.deepEqual(each.values(), ['value-open']);
    for (const each of permitted) {
      assert.deepEqual(each.values(), ['value-open', 'value-closed', 'value-same']);
    }
  } finally {
    for (const { child } of watches) child.kill();
    root.close();
    await proxies.stop();
  }
}

async function bySnapshot(cluster: TestCluster) {
  const [leader, follower, other] = await cluster.leaderFirst();
  const credentials = { user: 'app', password: 'p' };
  const app = new EtcdClient({ endpoints: [follower.endpoint], credentials });
  try {
    const watcher = app.watches.open('key', { requireLeader: false });
    await watcher.whenCreated();
    cluster.network.isolate(follower.name, [leader.name, other.name]);
    await leader.client.auth.userChangePassword('app', 'another');
    // More than the leader's log keeps, or can have queued for the follower.
    for (let i = 0; i < 300; i++) await leader.client.kv.put('key', 'secret');
    cluster.network.heal();
    await follower.whenLogged('applied snapshot');
    await assert.rejects(async () => {
      for await (const { events } of watcher) invariant(events.length === 0, 'an event has leaked');
    }, /authentication failed/);
  } finally {
    app.close();
  }
}
