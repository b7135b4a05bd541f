// Checks the editing of users, roles, limits and quotas, by what the tenant can do afterwards.

import { deepStrictEqual, ok, rejects, strictEqual } from 'node:assert';
import type { Page } from 'playwright-core';
import { EtcdClient } from '../../client/index.ts';
import { signIn } from './access-steps.ts';
import { audit, auditNarrow, confirm, open, press, type Stage, type Steps, see } from './stage.ts';

const USER = '<b>张 & co</b>';

async function fill(page: Page, button: string, fields: Record<string, string>) {
  await press(page, button);
  for (const [name, value] of Object.entries(fields)) {
    const input = page.getByRole('dialog').locator(`[name=${name}]`);
    await (name === 'role' || name === 'type' ? input.selectOption(value) : input.fill(value));
  }
}

async function submit(page: Page, button: string, fields: Record<string, string>, verb = 'Save') {
  await fill(page, button, fields);
  await confirm(page, verb);
}

async function refused(page: Page, button: string, fields: Record<string, string>, why: string) {
  await fill(page, button, fields);
  await press(page, 'Save');
  await see(page, why);
  await confirm(page, 'Cancel');
}

function as<T>({ endpoint }: Stage, password: string, call: (client: EtcdClient) => Promise<T>) {
  const client = new EtcdClient({
    endpoints: [endpoint],
    credentials: { user: password === 'root' ? 'root' : USER, password },
  });
  return call(client).finally(() => client.close());
}

export const TENANT_STEPS: Steps = {
  async 'root creates a tenant with a role and limits'(stage) {
    const { page, url, client } = stage;
    await client.auth.userAdd('root', 'root');
    await client.auth.userGrantRole('root', 'root');
    await client.auth.enable();
    await page.goto(`${url}/#access`);
    await signIn(page, 'root');
    await see(page, 'User root');
    strictEqual(await page.getByRole('button', { name: 'Add user' }).count(), 0);
    await page.getByLabel('Allow editing').check();
    await submit(page, 'Add role', { name: 'shop' });
    // Behind a permission for the key itself, etcd adds a grant to the earlier one for the prefix.
    const single = { type: 'read', key: '/shop/' } as const;
    await as(stage, 'root', ({ auth }) => auth.roleGrantPermission('shop', single));
    for (const type of ['Write', 'Read and write', 'Read']) {
      await submit(page, 'Grant permission: shop', { type, key: '/shop/' });
      await page.getByRole('row', { name: new RegExp(`^${type} Prefix /shop/`) }).waitFor();
    }
    await as(stage, 'root', async ({ auth }) => {
      deepStrictEqual(
        (await auth.roleGet('shop')).perm.map(({ permType }) => permType),
        [0, 0],
      );
      await auth.roleRevokePermission('shop', { key: '/shop/' });
    });
    await submit(page, 'Grant permission: shop', { type: 'Read and write', key: '/shop/' });
    await submit(page, 'Set limits: shop', { watchers: '1234' });
    await page.getByRole('row', { name: 'Read and write Prefix /shop/' }).waitFor();
    await auditNarrow(page, 'role');
    await submit(page, 'Add user', { name: USER, password: 'one', repeated: 'one' });
    await submit(page, `Grant role: ${USER}`, { role: 'shop' });
    await submit(page, `Set limits: ${USER}`, { leases: '1', requestsPerSecond: '900' });
    await see(page, '1,234');
    await see(page, '900');
    await submit(page, `Change password: ${USER}`, { password: 'two', repeated: 'two' });
    await rejects(
      as(stage, 'one', ({ kv }) => kv.get('/shop/a')),
      /authentication failed/,
    );
    await as(stage, 'two', async ({ kv, leases }) => {
      await kv.put('/shop/a', 'name: "<i>x</i>"\r\n# note\n');
      await rejects(kv.put('/other', ''), /permission denied/);
      await leases.grant(600);
      await rejects(leases.grant(600), { code: 'limitExceeded' });
    });
  },
  async 'a slip in a password or a limit changes nothing'(stage) {
    const { page, url } = stage;
    const limits = `Set limits: ${USER}`;
    await refused(page, limits, { bytesPerSecond: '100 parsecs' }, 'is not a whole number');
    await submit(page, limits, { bytesPerSecond: '100MiB' });
    await see(page, '104,857,600');
    await page.goto(`${url}/#access?user=root`);
    await refused(page, 'Change password: root', { password: 'a', repeated: 'b' }, 'differ');
    await as(stage, 'root', ({ auth }) => auth.userAdd('certificate', undefined));
    await page.goto(`${url}/#access?user=certificate`);
    await press(page, 'Change password: certificate');
    await see(page, 'etcd cannot give it one');
    ok(await page.getByRole('dialog').getByRole('button', { name: 'Save' }).isDisabled());
    await confirm(page, 'Cancel');
  },
  async 'a full quota has a banner until it is raised'(stage) {
    const { page } = stage;
    const put = () => as(stage, 'two', ({ kv }) => kv.put('/shop/b', ''));
    await open(page, 'Top');
    await submit(page, 'Set quota', { prefix: '/shop/', keys: '1' });
    await see(page, 'A quota is full');
    await auditNarrow(page, 'quota');
    await rejects(put(), /quota/);
    await submit(page, 'Edit: /shop/', { keys: '10' });
    await page.getByRole('alert').waitFor({ state: 'detached' });
    await put();
    await submit(page, 'Set quota', { prefix: '/shop/', bytes: '1MB' });
    const [quota] = (await as(stage, 'root', ({ tenants }) => tenants.settings())).quotas;
    deepStrictEqual([quota.maxKeys, quota.maxBytes], [10, 1_000_000]);
    await submit(page, 'Remove quota: /shop/', {}, 'Remove quota');
    deepStrictEqual((await as(stage, 'root', ({ tenants }) => tenants.settings())).quotas, []);
  },
  async 'a value is highlighted, and stays text'({ page, url }) {
    await page.goto(`${url}/#keys?key=/shop/a`);
    await page.locator('pre span', { hasText: '# note' }).waitFor();
    strictEqual(await page.locator('pre').textContent(), 'name: "<i>x</i>"\r\n# note\n');
    await audit(page);
  },
  async 'a tenant cannot make these changes'({ url }) {
    const post = (path: string, body: object, token?: string) =>
      fetch(`${url}/v3/${path}`, {
        method: 'POST',
        headers: { 'x-etcd-console': 'write', ...(token && { authorization: token }) },
        body: JSON.stringify(body),
      });
    const { token } = (await (
      await post('auth/authenticate', { name: USER, password: 'two' })
    ).json()) as { token: string };
    strictEqual((await post('tenants/limits', { user: USER }, token)).status, 403);
    strictEqual((await post('auth/user/grant', { user: USER, role: 'root' }, token)).status, 403);
  },
  async 'root revokes and deletes, and sees a refusal'(stage) {
    const { page } = stage;
    await open(page, 'Users and roles');
    await press(page, 'Delete: User root');
    await see(page, 'cannot be deleted while authentication is enabled');
    await confirm(page, 'Cancel');
    await page.getByRole('link', { name: 'shop' }).click();
    await press(page, 'Delete: Role shop');
    await see(page, `These users lose the role and its permissions: ${USER}.`);
    await confirm(page, 'Cancel');
    await submit(page, 'Revoke: Prefix /shop/', {}, 'Revoke');
    await rejects(
      as(stage, 'two', ({ kv }) => kv.get('/shop/a')),
      /permission denied/,
    );
    await page.getByRole('link', { name: USER }).click();
    await submit(page, `Revoke role: ${USER}`, { role: 'shop' }, 'Revoke');
    await page.getByText('1,234').waitFor({ state: 'detached' });
    await submit(page, `Delete: User ${USER}`, {}, 'Delete');
    await page.getByRole('link', { name: 'shop' }).click();
    await submit(page, 'Delete: Role shop', {}, 'Delete');
    for (const name of [USER, 'shop'])
      await page.getByRole('link', { name }).waitFor({ state: 'detached' });
  },
};
