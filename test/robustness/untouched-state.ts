// A tenant's small requests must not get dearer with state that they do not touch: the keys of
// their lease, other keys, leases, watchers, roles and quotas. Compares a member's processor time
// before and after it is filled with those.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { EtcdClient, putOp } from '../../client/index.ts';
import { TestCluster } from '../support/cluster.ts';
import type { Tally } from '../support/tally.ts';

const ROUNDS = 60;

const REQUESTS = {
  put: ({ kv }, lease) => kv.put('/app/x', '', { lease }),
  transaction: ({ kv }, lease) => kv.txn({ success: [putOp('/app/x', '', { lease })] }),
  'put and delete': ({ kv }, lease) =>
    kv.put('/app/y', '', { lease }).then(() => kv.delete('/app/y')),
  renewal: ({ leases }, lease) => leases.keepAliveOnce(lease),
  'time to live': ({ leases }, lease) => leases.timeToLive(lease),
  'grant and revoke': async ({ leases }) => leases.revoke((await leases.grant(60)).id),
  'first key': ({ kv }) => kv.get('/app/', { prefix: true, limit: 1 }),
  count: ({ kv }) => kv.get('/app/', { prefix: true, countOnly: true }),
  'own settings': ({ tenants }) => tenants.settings(),
  watch: async ({ watches }) => {
    const watcher = watches.open('/app/x');
    await watcher.whenCreated();
    await watcher.cancel();
  },
};

export async function checkUntouchedState(tally: Tally, keys: number): Promise<void> {
  const root = { user: 'root', password: 'x' };
  await tally.run("a tenant's requests beside state that they do not touch", () =>
    TestCluster.run(
      { args: ['--bcrypt-cost=4', '--max-txn-ops=1000'], credentials: root },
      (cluster) => compare(cluster, keys),
    ),
  );
}

async function compare(cluster: TestCluster, keys: number): Promise<string> {
  await cluster.found('ours', ['a']);
  const { client: root, process: member } = cluster.member('a');
  for (const user of ['root', 'app']) {
    await root.auth.userAdd(user, 'x');
    await root.auth.roleAdd(user);
    await root.auth.roleGrantPermission(user, {
      key: `/${user}/`,
      prefix: true,
      type: 'readwrite',
    });
    await root.auth.userGrantRole(user, user);
  }
  await root.auth.enable();
  const app = new EtcdClient({
    endpoints: cluster.endpoints,
    credentials: { user: 'app', password: 'x' },
  });
  const cpuMs = () =>
    Number.parseInt(readFileSync(`/proc/${member.pid}/schedstat`, 'utf8'), 10) / 1e6;
  try {
    const { id: lease } = await app.leases.grant(3600);
    const measure = async () => {
      const medians = [];
      for (const request of Object.values(REQUESTS)) {
        const costs = [];
        for (let i = 0; i < ROUNDS; i++) {
          const startMs = cpuMs();
          await request(app, lease);
          costs.push(cpuMs() - startMs);
        }
        medians.push(costs.sort((a, b) => a - b)[ROUNDS / 2]);
      }
      return medians;
    };
    const before = await measure();
    await fill(root, lease, keys);
    const after = await measure();
    const rows = Object.keys(REQUESTS).map(
      (name, i) => `${name} ${before[i].toFixed(2)} to ${after[i].toFixed(2)} ms`,
    );
    assert.deepEqual(
      rows.filter((_, i) => after[i] > 3 * before[i] + 1),
      [],
    );
    return rows.join(', ');
  } finally {
    app.close();
  }
}

async function fill(
  { kv, leases, watches, auth, tenants }: EtcdClient,
  lease: bigint,
  keys: number,
) {
  for (let first = 0; first < keys; first += 1000) {
    await kv.txn({
      success: Array.from({ length: 1000 }, (_, i) => putOp(`/app/${first + i}`, '', { lease })),
    });
  }
  const kinds = [
    (i) => auth.roleAdd(`role${i}`),
    (i) => tenants.setQuota(`/other${i}/`, { maxKeys: 1 }),
    () => leases.grant(3600),
    (i) => watches.open(`/other${i}/`, { prefix: true }).whenCreated(),
  ];
  for (const add of kinds) {
    for (let first = 0; first < 3000; first += 100) {
      await Promise.all(Array.from({ length: 100 }, (_, i) => add(first + i)));
    }
  }
}
