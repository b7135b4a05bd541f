// Checks that unsaved text is not lost, and that signing out ends every tab.

import { deepStrictEqual, strictEqual } from 'node:assert';
import type { Page } from 'playwright-core';
import { until } from '../support/until.ts';
import { signIn } from './access-steps.ts';
import { audit, editor, enter, open, press, type Steps, save, see } from './stage.ts';

const choose = (page: Page, name: string) => page.getByRole('treeitem', { name }).click();
const seeTyped = (page: Page, text: string) => editor(page).getByText(text).waitFor();
const seeSignIn = (page: Page) => page.getByRole('heading', { name: 'Sign in' }).waitFor();

async function type(page: Page, text: string): Promise<void> {
  await page.getByLabel('Allow editing').check();
  await press(page, 'Edit');
  await editor(page).fill(text);
}

async function watcherCount(endpoint: string): Promise<number> {
  const metrics = await (await fetch(`http://${endpoint}/metrics`)).text();
  return Number(/^etcd_debugging_mvcc_watcher_total (\d+)/m.exec(metrics)?.[1]);
}

export const SESSION_STEPS: Steps = {
  async 'unsaved text outlasts clicks and revisions'({ page, url, client: { kv } }) {
    for (const key of ['one', 'two']) await kv.put(key, 'stored');
    await page.goto(`${url}/#keys?key=one`);
    await type(page, 'typed');
    await choose(page, 'two');
    await see(page, 'Not saved yet');
    await audit(page);
    await page.getByRole('link', { name: 'one' }).click();
    await seeTyped(page, 'typed');
    await enter(page, 'Revision', '2');
    await see(page, 'Not saved yet');
    await press(page, 'Latest');
    await seeTyped(page, 'typed');
    await page.getByLabel('Allow editing').uncheck();
    await open(page, 'Members');
    await page.getByLabel('Allow editing').check();
    await kv.put('one', 'theirs');
    await page.goBack();
    await seeTyped(page, 'typed');
    await save(page, 'changed');
    await press(page, 'Allow overwriting this change');
    await save(page);
    strictEqual(await kv.getString('one'), 'typed');
  },
  async 'so does a new key, and the browser asks before a reload'({ page, client }) {
    await press(page, 'New key');
    await enter(page, 'Key', 'three');
    await enter(page, 'Time to live (seconds)', '600');
    await editor(page).fill('new');
    await open(page, 'Members');
    const asked = page.waitForEvent('dialog');
    await page.evaluate('setTimeout(() => location.reload())');
    await (await asked).dismiss();
    await open(page, 'Keys');
    await seeTyped(page, 'new');
    await save(page);
    const [{ lease }] = (await client.kv.get('three')).kvs;
    strictEqual((await client.leases.timeToLive(lease)).grantedTtl, 600);
    await type(page, 'canceled');
    await press(page, 'Cancel');
    await choose(page, 'two');
    await page.getByRole('heading', { name: 'two' }).waitFor();
    strictEqual(await page.getByText('Not saved yet').count(), 0);
  },
  async 'it outlasts a new sign-in, but another user does not get it'({ page, client: { auth } }) {
    for (const name of ['root', 'ada']) {
      await auth.userAdd(name, name);
      await auth.userGrantRole(name, 'root');
    }
    await type(page, 'private');
    await auth.enable();
    await signIn(page, 'root');
    await seeTyped(page, 'private');
    await page.evaluate('sessionStorage.token = "expired.1"');
    await signIn(page, 'root');
    await seeTyped(page, 'private');
    await page.evaluate('sessionStorage.token = "expired.1"');
    await signIn(page, 'ada');
    await page.getByLabel('Allow editing').check();
    await see(page, 'stored');
    strictEqual(await page.getByText(/private|Not saved yet/).count(), 0);
  },
  async 'signing out ends the other tabs and their watches'({ page, url, endpoint }) {
    const tab = async (hash: string) => {
      const other = await page.context().newPage();
      await other.goto(`${url}/#${hash}`);
      await signIn(other, 'ada');
      await other.getByRole('navigation').waitFor();
      return other;
    };
    const [watching, editing, away] = [
      await tab('keys'),
      await tab('keys?key=one'),
      await tab('keys'),
    ];
    await open(watching, 'Watch');
    await watching.getByRole('status').getByText('Watching').waitFor();
    strictEqual(await watcherCount(endpoint), 1);
    await type(editing, 'elsewhere');
    const tokens = await Promise.all(
      [page, watching, editing, away].map((one) => one.evaluate<string>('sessionStorage.token')),
    );
    await away.goto('about:blank');
    await type(page, 'here');
    page.once('dialog', (dialog) => dialog.dismiss());
    await press(page, 'Sign out');
    await seeTyped(page, 'here');
    page.once('dialog', (dialog) => dialog.accept());
    await press(page, 'Sign out');
    await away.goBack();
    for (const one of [page, watching, editing, away]) {
      await seeSignIn(one);
      deepStrictEqual(await one.evaluate('sessionStorage.getItem("token")'), null);
    }
    await until(
      'the watch has ended',
      async () => (await watcherCount(endpoint)) === 0 || undefined,
    );
    for (const authorization of tokens) {
      const request = { method: 'POST', headers: { 'x-etcd-console': 'read', authorization } };
      await until(
        'the token is refused',
        async () => (await fetch(`${url}/api/session`, request)).status === 401 || undefined,
      );
    }
    await signIn(editing, 'ada');
    await seeTyped(editing, 'elsewhere');
  },
};
