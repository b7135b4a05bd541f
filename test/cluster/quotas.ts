// Limits and quotas beside Debian's etcd: no member may ever apply a write that the others refused.

import { match, ok, rejects } from 'node:assert';
import { TestCluster } from '../support/cluster.ts';
import type { Tally } from '../support/tally.ts';
import { retried } from '../support/until.ts';

export async function runQuotas(tally: Tally): Promise<void> {
  await tally.runBeside('quotas need every member, and etcd 3.5 returns after them', () =>
    TestCluster.run({ args: ['--cluster-version-max=3.5'] }, besideEtcd),
  );
}

async function besideEtcd(cluster: TestCluster): Promise<string> {
  const a = await cluster.create({ name: 'a', kind: 'ours' });
  const b = await cluster.create({ name: 'b', kind: 'ours' });
  const c = await cluster.create({ name: 'c', kind: 'etcd' });
  await cluster.foundWith([a, b, c]);
  const { auth, kv, tenants } = a.client;
  await auth.roleAdd('team');
  await tenants.setLimits({ role: 'team' }, { requestsPerSecond: 10 });
  await rejects(tenants.setQuota('/a/', { maxKeys: 5 }), /c runs Go etcd/);
  await kv.put('/a/0', '');
  await cluster.compareHashes();

  await c.stop();
  c.becomeOurs();
  await cluster.restart(c);
  await retried('the quota is set', () => tenants.setQuota('/a/', { maxKeys: 5 }));
  // They race, so most are refused at apply and stay in the log.
  await Promise.allSettled(Array.from({ length: 50 }, (_, i) => kv.put(`/a/${i}`, '')));

  const joined = cluster.join(await cluster.create({ name: 'd', kind: 'etcd' }), true);
  await retried('the leader keeps its log from etcd', async () =>
    match(a.log + b.log + c.log, /member without quota support/),
  );
  await tenants.setQuota('/a/', {});
  await cluster.promote(await joined);
  await b.stop();
  await b.swapBack();
  await cluster.restart(b);
  await retried('a put', () => kv.put('/a/after', ''));
  for (const { client } of cluster.members)
    ok((await client.kv.get('/a/', { prefix: true })).count === 6);
  return `equal hashes at revision ${await cluster.compareHashes()}`;
}
