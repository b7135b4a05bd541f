// Checks that the page says what is true when requests fail, and when an edit is overtaken.

import { ok, strictEqual } from 'node:assert';
import type { Page } from 'playwright-core';
import { signIn } from './access-steps.ts';
import {
  audit,
  auditNarrow,
  confirm,
  editor,
  enter,
  open,
  press,
  type Stage,
  type Steps,
  save,
  see,
} from './stage.ts';

const ROOT = { user: 'root', password: 'root' };
const PERMISSION = { type: 'readwrite', key: '/app/', prefix: true } as const;

async function edit({ page, url }: Stage, key: string, text: string): Promise<void> {
  await page.goto(`${url}/#keys?key=${key}`);
  await page.getByRole('heading', { name: key }).waitFor();
  await page.getByLabel('Allow editing').check();
  await press(page, 'Edit');
  await editor(page).fill(text);
}

async function expectInView(page: Page, name: string): Promise<void> {
  const isOnTop = await page
    .getByRole('button', { name, exact: true })
    .last()
    .evaluate((button) => {
      const { left, bottom, width } = button.getBoundingClientRect();
      return document.elementFromPoint(left + width / 2, bottom - 2) === button;
    });
  ok(isOnTop, `${name} is out of view`);
}

export const FAILURE_STEPS: Steps = {
  async 'each view says that it could not load, and loads when the member is back'(stage) {
    const { page, url, client, cluster, members } = stage;
    await client.kv.put('/app/leased', 'v', { ttlSeconds: 3600 });
    await client.auth.roleAdd('app');
    const views = {
      members: 'Raft term',
      'keys?key=/app/leased': 'Mod revision',
      'search?text=leased': 'Matches: 1',
      'compare?from=1': 'Created',
      leases: '/app/leased',
      'access?role=app': 'No permissions',
      top: '/app/',
      metrics: /Dashed lines/,
    };
    const tabs = new Map<string, Page>();
    for (const hash of Object.keys(views)) {
      const tab = await page.context().newPage();
      await tab.goto(`${url}/#search`);
      await tab.getByRole('navigation').waitFor();
      tabs.set(hash, tab);
    }
    await members[0].stop();
    for (const [hash, tab] of tabs) {
      await tab.goto(`${url}/#${hash}`);
      await see(tab, 'Could not load');
      strictEqual(await tab.getByText(/^No (keys|leases|requests|matches)/).count(), 0, hash);
    }
    await auditNarrow(tabs.get('top'), 'could-not-load');
    await cluster.restart(members[0]);
    for (const [hash, tab] of tabs) {
      await tab.bringToFront();
      await see(tab, views[hash]);
      await tab.getByText('Could not load').first().waitFor({ state: 'detached' });
      await tab.close();
    }
  },
  async 'another error waits for a click'({ page, url, client: { auth } }) {
    await page.goto(`${url}/#access?role=late`);
    await see(page, /Could not load.*role name not found/);
    await auth.roleAdd('late');
    await press(page, 'Try again');
    await see(page, 'No permissions');
  },
  async 'the box of a revision has room for that of a restored store'({ page }) {
    await open(page, 'Compare');
    const box = page.getByRole('spinbutton', { name: 'To revision' });
    await box.fill(String(Number.MAX_SAFE_INTEGER));
    await box.hover();
    ok(await box.evaluate((input) => input.scrollWidth <= input.clientWidth));
  },
  async 'a save whose answer is lost may have been saved'(stage) {
    const { page, client } = stage;
    await edit(stage, '/app/leased', 'first');
    await page.route('**/v3/kv/txn', (route) => route.fetch().then(() => route.abort()), {
      times: 1,
    });
    await save(page, 'The change may have been saved');
    strictEqual(await client.kv.getString('/app/leased'), 'first');
    await editor(page).fill('second');
    await save(page, 'your change may have been saved already');
    await press(page, 'Cancel');
  },
  async 'so may one that the browser has repeated'(stage) {
    const { page } = stage;
    await edit(stage, '/app/leased', 'repeated');
    await page.route('**/v3/kv/txn', (route) => route.fetch().then(() => route.continue()), {
      times: 1,
    });
    await save(page, 'your change may have been saved already');
    await press(page, 'Cancel');
  },
  async 'the buttons of a conflict are in view'(stage) {
    const { page, client } = stage;
    const lines = (word: string): string => `${word}\n`.repeat(60);
    await page.setViewportSize({ width: 1280, height: 800 });
    await client.kv.put('/app/long', lines('old'));
    await edit(stage, '/app/long', lines('mine'));
    await client.kv.put('/app/long', lines('theirs'));
    await see(page, 'This changed while you were editing');
    for (const name of ['Allow overwriting this change', 'Save', 'Cancel'])
      await expectInView(page, name);
    await auditNarrow(page, 'conflict');
    await press(page, 'Save');
    await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click();
    await see(page, 'Nothing was written');
    await expectInView(page, 'Cancel');
    await confirm(page, 'Cancel');
    await press(page, 'Cancel');
  },
  async 'a key whose lease has ended does not become permanent unnoticed'(stage) {
    const { page, client } = stage;
    const leaseOf = async () => (await client.kv.get('/app/leased')).kvs[0].lease;
    await edit(stage, '/app/leased', 'late');
    await client.leases.revoke(await leaseOf());
    await see(page, 'it will never expire');
    await press(page, 'Allow overwriting this change');
    await press(page, 'Save');
    await page.getByRole('dialog').getByRole('button', { name: 'Save anyway' }).waitFor();
    await audit(page);
    await confirm(page, 'Cancel');
    await enter(page, 'Time to live (seconds)', '900');
    await save(page);
    strictEqual((await client.leases.timeToLive(await leaseOf())).grantedTtl, 900);
  },
  async 'the text outlasts the permission'(stage) {
    const { page, client, members } = stage;
    for (const [user, role] of [
      ['root', 'root'],
      ['ada', 'app'],
    ]) {
      await client.auth.userAdd(user, user);
      await client.auth.userGrantRole(user, role);
    }
    await client.auth.roleGrantPermission('app', PERMISSION);
    await client.auth.enable();
    await signIn(page, 'ada');
    await page.getByRole('navigation').waitFor();
    await edit(stage, '/app/long', 'precious');
    await using root = members[0].connect(ROOT);
    await root.auth.roleRevokePermission('app', { key: '/app/', prefix: true });
    await see(page, 'Your roles have no permission to write.');
    await editor(page).getByText('precious').waitFor();
    await save(page, 'permission denied');
    await root.auth.roleGrantPermission('app', PERMISSION);
    await save(page);
  },
  async 'a rate limit is not taken for a dead member'({ page, members }) {
    await using root = members[0].connect(ROOT);
    await root.tenants.setLimits({ user: 'ada' }, { bytesPerSecond: 1 });
    await page
      .locator('.banner')
      .filter({ hasText: /is limited to 1 bytes per second/ })
      .waitFor();
    strictEqual(await page.getByText('No answer since').count(), 0);
    await audit(page);
  },
  async 'a copy of the token is refused after signing out, even at that limit'({ page, url }) {
    const authorization = await page.evaluate<string>('sessionStorage.token');
    await press(page, 'Sign out');
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    const headers = { 'x-etcd-console': 'read', authorization };
    const answer = await fetch(`${url}/api/session`, { method: 'POST', headers, body: '{}' });
    strictEqual(answer.status, 401);
  },
};
