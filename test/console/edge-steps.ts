// Checks the console at its edges: spread load, typed links, the largest values, refused writes, a
// member that hangs, and users who may not write.
import { deepStrictEqual, match, strictEqual } from 'node:assert';
import type { Page } from 'playwright-core';
import type { EtcdClient } from '../../client/client.ts';
import { signIn } from './access-steps.ts';
import { downloaded, prefixField, upload } from './daily-steps.ts';
import { audit, confirm, editor, enter, open, press, type Steps, save, see } from './stage.ts';
import { whileRepeating } from './view-steps.ts';

const REQUEST_BYTES_MAX = 1_572_864;

const fileOf = (...keys: string[]): string =>
  JSON.stringify({ keys: keys.map((key) => ({ key, value: key })) });

async function keysUnder({ kv }: EtcdClient, prefix: string): Promise<string[]> {
  return (await kv.get(prefix, { prefix: true })).kvs.map(({ key }) => Buffer.from(key).toString());
}

async function typeExpiringKey(page: Page, key: string): Promise<void> {
  await press(page, 'New key');
  await enter(page, 'Key', key);
  await enter(page, 'Time to live (seconds)', '600');
  await editor(page).fill('typed');
}

export const EDGE_STEPS: Steps = {
  async 'a prefix leads Top although none of its keys does'({ page, url, client: { kv } }) {
    let count = 0;
    const load = () => kv.get(++count % 6 === 0 ? '/innocent' : `/sessions/${count}`);
    await whileRepeating(load, async () => {
      await page.goto(`${url}/#top`);
      const rows = page.getByRole('region', { name: 'Hot keys' }).getByRole('row');
      await rows.getByText('/innocent').waitFor();
      match(await rows.nth(1).textContent(), /^\/sessions\/\*/);
      await audit(page);
    });
  },
  async 'a typed link finds its key, and so does that of the page'({ page, url, client }) {
    for (const [typed, key] of [
      ['/app/café', '/app/café'],
      ['/app/what?', '/app/what?'],
      ['/app/\\xff', Buffer.from('/app/\xff', 'latin1')],
    ] as const) {
      await client.kv.put(key, `found ${typed}`);
      await page.goto(`${url}/#keys?key=${typed}`);
      await see(page, `found ${typed}`);
      await page.goto(`${url}/#search?text=${typed}`);
      await page.getByRole('link', { name: typed }).click();
      await see(page, `found ${typed}`);
    }
  },
  async 'a value close to the limit is exported and imported'({ page, client: { kv } }) {
    await kv.put('/large/value', 'x'.repeat(REQUEST_BYTES_MAX - 140));
    await page.getByLabel('Allow editing').check();
    await press(page, 'Export');
    await prefixField(page).fill('/large/');
    await see(page, 'Keys: 1 ');
    const file = await downloaded(page, () => confirm(page, 'Download'));
    await kv.delete('/large/value');
    await press(page, 'Import');
    await upload(page, file);
    await confirm(page, 'Import');
    await see(page, 'Imported. Created: 1. Overwritten: 0. Unchanged: 0.');
    strictEqual((await kv.getString('/large/value'))?.length, REQUEST_BYTES_MAX - 140);
    await press(page, 'Import');
    await upload(page, `{"keys":[{"key":"k","value":"${'x'.repeat(REQUEST_BYTES_MAX - 10)}"}]}`);
    await see(page, 'To create: 1.');
    await press(page, 'Import');
    await see(page, 'Stopped after 0 of 1 keys: The value of k and the check');
    await confirm(page, 'Cancel');
  },
  async 'an import doubles no slash, and merges no keys'({ page, client }) {
    for (const [target, keys, expected] of [
      ['/new/', ['/app/k', 'plain'], ['/new/app/k', '/new/plain']],
      ['/both/', ['/k', 'k'], ['/both//k', '/both/k']],
    ] as const) {
      await press(page, 'Import');
      await upload(page, fileOf(...keys));
      await prefixField(page).fill(target);
      await page.getByRole('dialog').getByText(expected[0]).waitFor();
      await confirm(page, 'Import');
      deepStrictEqual(await keysUnder(client, target), expected);
    }
  },
  async 'Save is canceled while the member hangs'({ page, members: [member], client }) {
    await typeExpiringKey(page, '/app/hung');
    await press(page, 'Save');
    member.process.signal('SIGSTOP');
    try {
      await press(page, 'Save');
      await see(page, 'has not answered yet');
      await audit(page);
      await confirm(page, 'Cancel');
    } finally {
      const revoked = page.waitForResponse('**/v3/lease/revoke');
      member.process.signal('SIGCONT');
      await revoked;
    }
    deepStrictEqual(await keysUnder(client, '/app/hung'), []);
    deepStrictEqual((await client.leases.list()).leases, []);
    await editor(page).getByText('typed').waitFor();
    await press(page, 'Cancel');
  },
  async 'users are told what they may not write'({ page, url, client: { auth } }) {
    for (const name of ['root', 'reader', 'writer']) {
      await auth.userAdd(name, name);
      await auth.roleAdd(name);
      await auth.userGrantRole(name, name);
    }
    await auth.userGrantRole('writer', 'reader');
    await auth.roleGrantPermission('reader', { type: 'read', key: '/', prefix: true });
    await auth.roleGrantPermission('writer', { type: 'write', key: '/own/', prefix: true });
    await auth.enable();
    await signIn(page, 'reader');
    await see(page, 'Your roles have no permission to write.');
    await audit(page);
    await press(page, 'Sign out');
    await signIn(page, 'writer');
    await page.getByLabel('Allow editing').check();
    await open(page, 'Users and roles');
    await see(page, 'needs the root role');
    await page.goto(`${url}/#keys?key=/new/plain`);
    await see(page, 'no permission to write this key');
  },
  async 'a refused key leaves no lease'({ page, endpoint }) {
    await typeExpiringKey(page, '/foreign');
    await save(page, 'permission denied');
    const metrics = await (await fetch(`http://${endpoint}/metrics`)).text();
    const total = (what: string) =>
      new RegExp(`^etcd_debugging_lease_${what}_total (\\d+)`, 'm').exec(metrics)?.[1];
    deepStrictEqual([total('granted'), total('revoked')], ['2', '2']);
  },
};
