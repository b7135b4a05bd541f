// Limits and quotas as clients meet them, on running members.

import { expect, it, onTestFinished } from 'vitest';
import { utf8Text } from '../../../lib/base/bytes.ts';
import { startCluster } from '../../../server/testing/start.ts';
import { freePort } from '../../support/free-ports.ts';
import { b64, failuresOf, rawConnection, sharedEtcd } from './shared-etcd.ts';

async function scrape(url: string, token?: string) {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  return await (await fetch(`${url}/metrics`, { headers })).text();
}

it('limits the rates of one user and names the limit', async () => {
  const { etcd, root, noisy, quiet, post, login } = await sharedEtcd();
  await root.tenants.setLimits({ role: 'noisy' }, { requestsPerSecond: 2 });
  // Through the gateway, since our client waits for a rate limit.
  const token = await login('noisy');
  const refusals = await failuresOf(150, async () => {
    const { status, text } = await post('/v3/kv/range', { key: b64('/noisy/a') }, token);
    if (status !== 200) throw JSON.parse(text);
  });
  expect([...new Set(refusals)]).toEqual([
    'etcdserver: limit exceeded: user "noisy" is limited to 2 requests per second',
  ]);
  expect(await failuresOf(150, () => quiet.kv.put('/quiet/a', ''))).toEqual([]);
  const metrics = await scrape(etcd.url, await login('root'));
  expect(metrics).toContain(`etcd_tenant_refused_total{user="noisy"} ${refusals.length}\n`);

  // The user's own limit replaces the role's, and responses count as bytes.
  await root.tenants.setLimits({ user: 'noisy' }, { requestsPerSecond: 1e6, bytesPerSecond: 1000 });
  await root.kv.put('/noisy/a', 'x'.repeat(1e6));
  const { id } = await noisy.leases.grant(100);
  await noisy.kv.get('/noisy/a');
  await expect(noisy.kv.get('/noisy/a', { timeoutMs: 2000 })).rejects.toMatchObject({
    code: 'limitExceeded',
    status: 8,
    message: expect.stringContaining('1000 bytes per second'),
  });
  expect((await post('/v3/kv/range', { key: b64('/noisy/a') }, token)).status).toBe(429);
  expect((await post('/v3/lease/keepalive', { ID: `${id}` }, token)).text).toContain('"TTL":"100"');
  await root.tenants.setLimits({ user: 'noisy' }, { requestsPerSecond: 1e6 });
  await noisy.kv.get('/noisy/b');
});

it("reports a user's last denied range until the user has the permission", async () => {
  const { etcd, root, noisy } = await sharedEtcd();
  const denied = async (user = 'noisy') => {
    const { denial } = await root.tenants.usage(etcd.url, { user });
    return denial && [denial.isWrite, ...[denial.key, denial.rangeEnd].map(utf8Text)];
  };
  await expect(noisy.kv.get('/noisy', { prefix: true })).rejects.toThrow('permission denied');
  expect([await denied(), await denied('quiet')]).toEqual([[false, '/noisy', '/noisz'], undefined]);
  await expect(noisy.kv.put('k'.repeat(1e5), '')).rejects.toThrow('permission denied');
  expect(await denied()).toEqual([true, 'k'.repeat(256), '']);
  await root.auth.roleGrantPermission('noisy', { key: 'k', prefix: true, type: 'write' });
  expect(await denied()).toBeUndefined();
});

it('limits leases, also after a restart, until they expire', async () => {
  const { etcd, root, noisy } = await sharedEtcd();
  await root.tenants.setLimits({ user: 'noisy' }, { leases: 3 });
  expect(await failuresOf(10, () => noisy.leases.grant(1000))).toHaveLength(7);
  await etcd.restart();
  await noisy.kv.get('/noisy/a');
  await expect(noisy.leases.grant(1000)).rejects.toThrow('limited to 3 leases');
  await etcd.advance(2_000_000);
  expect(await failuresOf(4, () => noisy.leases.grant(1000))).toHaveLength(1);
});

it('limits watchers over all streams, and their memory without any setting', async () => {
  const { etcd, root, login } = await sharedEtcd();
  const request = rawConnection(etcd.url);
  const streams = [];
  const watch = async (user: string, suffix = '') => {
    const stream = request('/v3/watch', {
      'content-type': 'application/json',
      authorization: await login(user),
    });
    streams.push(
      stream.end(JSON.stringify({ create_request: { key: b64(`/${user}/${suffix}`) } })),
    );
    return JSON.parse(await new Promise((done) => stream.once('data', done))).result.cancel_reason;
  };
  await root.tenants.setLimits({ user: 'quiet' }, { watchers: 1 });
  expect(await watch('quiet')).toBeUndefined();
  expect(await watch('quiet')).toMatch(/ResourceExhausted.*limited to 1 watchers/);
  streams[0].close(8);
  const long = 'x'.repeat(1e6);
  for (let i = 0; i < 4; i++) expect(await watch('noisy', long)).toBeUndefined();
  expect(await watch('noisy', long)).toContain('its share of the memory for watchers');
  expect(await watch('quiet', long)).toBeUndefined();
});

it('lets only root change settings, and shows a user only its own', async () => {
  const { etcd, root, noisy } = await sharedEtcd();
  for (const user of ['noisy', 'quiet']) {
    await root.tenants.setLimits({ user }, { leases: 1 });
    await root.tenants.setQuota(`/${user}/`, { maxKeys: 1 });
  }
  await expect(noisy.tenants.setQuota('/noisy/', {})).rejects.toThrow('permission denied');
  await expect(noisy.tenants.setLimits({ user: 'noisy' }, {})).rejects.toThrow('permission denied');
  await expect(noisy.tenants.settings({ user: 'quiet' })).rejects.toThrow('permission denied');
  await expect(etcd.client.tenants.settings()).rejects.toThrow('user name is empty');
  expect(await noisy.tenants.settings()).toMatchObject({
    limits: [{ user: 'noisy' }],
    quotas: [{ maxKeys: 1 }],
  });
  expect((await noisy.tenants.usage(etcd.url)).users).toMatchObject([{ user: 'noisy' }]);
  await expect(root.tenants.setLimits({ user: 'root' }, { leases: 1 })).rejects.toThrow(
    'cannot be limited',
  );
  await expect(root.tenants.setLimits({ user: 'nobody' }, { leases: 1 })).rejects.toThrow(
    'not found',
  );
  await expect(root.tenants.setQuota('', { maxKeys: 1 })).rejects.toThrow('1 to 256 bytes');
  await expect(root.tenants.setQuota('/a', { keys: 1 })).rejects.toThrow('quota.keys is unknown');
  await etcd.reset();
  expect(await etcd.client.tenants.settings()).toEqual({ limits: [], quotas: [] });
});

it('gives series to the hundred fullest quotas', async () => {
  const { etcd, root, login } = await sharedEtcd();
  await failuresOf(120, (i) => root.tenants.setQuota(`/${i}/`, { maxKeys: 2 }));
  await root.kv.put('/99/a', '');
  const metrics = await scrape(etcd.url, await login('root'));
  expect(metrics.match(/^etcd_quota_used_keys/gm)).toHaveLength(100);
  expect(metrics).toContain('etcd_quota_used_keys{prefix="/99/"} 1\n');
});

it('shows the names of users and prefixes only to root, and on the metrics URLs', async () => {
  const metricsUrl = `http://127.0.0.1:${await freePort()}`;
  const { etcd, root, noisy, login } = await sharedEtcd({ 'listen-metrics-urls': metricsUrl });
  await root.tenants.setQuota('/noisy/', { maxKeys: 2 });
  await noisy.kv.put('/noisy/a', '');
  for (const token of [undefined, 'wrong.1', await login('quiet')]) {
    const page = await scrape(etcd.url, token);
    expect([page.includes('etcd_server_has_leader'), page.includes('noisy')]).toEqual([
      true,
      false,
    ]);
  }
  for (const page of [await scrape(metricsUrl), await scrape(etcd.url, await login('root'))]) {
    expect(page).toMatch(/prefix="\/noisy\/".*user="noisy"/s);
  }
});

it('keeps a quota exact when writers race on all members and the leader dies', async () => {
  const cluster = await startCluster();
  onTestFinished(cluster.stop);
  await expect.poll(() => cluster.client.tenants.setQuota('/a/', { maxKeys: 50 })).toBeUndefined();
  const leader = await cluster.leader();
  const others = cluster.members.filter((member) => member !== leader);
  const racing = failuresOf(45, (i) =>
    cluster.members[i % 3].client.kv.put(`/a/${i}`, '', { timeoutMs: 1000 }),
  );
  await leader.client.kv.put('/a/first', '');
  await leader.kill();
  await Promise.all([racing, cluster.leader()]);
  await failuresOf(80, (i) => others[i % 2].client.kv.put(`/a/more${i}`, ''));
  await leader.restart();
  for (const { client } of cluster.members) {
    expect((await client.kv.get('/a/', { prefix: true })).count).toBe(50);
    await expect(client.kv.put('/a/last', '')).rejects.toThrow(
      'prefix "/a/" is limited to 50 keys',
    );
  }
  await leader.client.kv.delete('/a/first');
  await others[0].client.kv.put('/a/last', '');
});
