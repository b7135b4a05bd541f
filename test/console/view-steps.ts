// The checks of every view and action, on three members without authentication.
import { match, ok, rejects, strictEqual } from 'node:assert';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import type { EtcdClient } from '../../client/client.ts';
import { AlarmType } from '../../lib/proto/gen/rpc.ts';
import { ETCDCTL_BIN } from '../support/paths.ts';
import {
  audit,
  auditNarrow,
  editor,
  enter,
  open,
  press,
  type Stage,
  type Steps,
  save,
  see,
} from './stage.ts';

const CONFIG = '/app/config/checkout';
const POD = '/registry/pods/default/web';

const config = (replicas: number): string =>
  JSON.stringify({ replicas, currency: 'EUR', retry: { attempts: 3, backoffMs: 250 } });

async function stored(client: EtcdClient, key: string): Promise<string> {
  return new TextDecoder().decode((await client.kv.get(key)).kvs[0]?.value);
}

export async function top({ endpoint }: Stage, ...args: string[]): Promise<string> {
  return (
    await promisify(execFile)(ETCDCTL_BIN, [
      `--endpoints=${endpoint}`,
      '--dial-timeout=1m',
      'top',
      ...args,
    ])
  ).stdout;
}

export async function whileRepeating(
  request: () => Promise<unknown>,
  check: () => Promise<void>,
): Promise<void> {
  const state = { isDone: false };
  const repeat = async (): Promise<void> => {
    while (!state.isDone) await request();
  };
  await Promise.all([repeat(), check().finally(() => Object.assign(state, { isDone: true }))]);
}

export const VIEW_STEPS: Steps = {
  async 'members have a role, a size and a round trip'({ page, url }) {
    await page.goto(url);
    await see(page, '3 / 3');
    await page.getByRole('row', { name: /infra2.*(Leader|Follower).*GB .* [\d.]+ ms/ }).waitFor();
    await audit(page, 'members');
  },
  async 'the tree follows changes and the keyboard, read-only'({ page, client }) {
    await open(page, 'Keys');
    await client.kv.put(CONFIG, config(2));
    for (const key of ['/app/config/search', '/app/flags/beta', '/secret/token', 'user:1:name'])
      await client.kv.put(key, 'on');
    await client.kv.put(CONFIG, config(5));
    for (const rows of [3, 5]) {
      await see(page, `Rows: ${rows}`);
      for (const key of ['ArrowRight', 'ArrowDown']) await page.getByRole('tree').press(key);
    }
    await see(page, 'Rows: 7');
    await page.keyboard.press('Enter');
    await see(page, '"replicas": 5');
    strictEqual(await page.getByRole('button', { name: /Edit|Delete|New key/ }).count(), 0);
    await audit(page, 'keys');
  },
  async 'the slider goes back to the compaction; any separator'({ page, client }) {
    await client.kv.compact(2);
    await page.locator('[type=range][min="2"]').press('Home');
    await see(page, '"replicas": 2');
    await see(page, 'Rows: 3');
    await press(page, 'Latest');
    await enter(page, 'Separator', ':');
    await page
      .getByRole('treeitem', { name: 'user:', expanded: false })
      .getByText('user:', { exact: true })
      .click();
    await see(page, /^1:$/);
  },
  async 'two revisions are compared'({ page }) {
    await page.getByRole('link', { name: 'Show the last change' }).click();
    await enter(page, 'From revision', '2');
    await see(page, 'Created');
    await see(page, /-\s+"replicas": 2/);
    await see(page, /\+\s+"replicas": 5/);
    await audit(page, 'compare');
    await auditNarrow(page, 'compare');
  },
  async 'an edit overwrites no unseen change, and keeps the lease'({ page, url, client }) {
    await page.goto(`${url}/#keys?key=/app/flags/beta`);
    await page.getByLabel('Allow editing').check();
    await press(page, 'Edit');
    await editor(page).press('Control+a');
    await page.keyboard.insertText('我的');
    const { id } = await client.leases.grant(3600);
    await client.kv.put('/app/flags/beta', 'theirs', { lease: id });
    await see(page, '+ theirs');
    await save(page, 'Nothing was written');
    strictEqual(await stored(client, '/app/flags/beta'), 'theirs');
    await audit(page);
    await press(page, 'Allow overwriting this change');
    await save(page);
    await page.locator('pre', { hasText: '我的' }).waitFor();
    strictEqual((await client.kv.get('/app/flags/beta')).kvs[0]?.lease, id);
    await client.kv.put('/secret/token', 'on', { lease: id });
  },
  async 'a key is created and deleted'({ page, client }) {
    const key = Uint8Array.of(0x62, 0xff);
    await press(page, 'New key');
    await enter(page, 'Key', CONFIG);
    await save(page, 'already exists');
    await enter(page, 'Key', 'b\\xff');
    await editor(page).fill('<img src=x>');
    await save(page);
    await page.locator('pre', { hasText: '<img src=x>' }).waitFor();
    strictEqual((await client.kv.get(key)).count, 1);
    await press(page, 'Delete');
    await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
    await see(page, 'does not exist');
    strictEqual((await client.kv.get(key)).count, 0);
  },
  async 'a Pod is decoded; dark and Chinese'({ page, url, client }) {
    // As kube-apiserver 1.34 stored it.
    await client.kv.put(POD, readFileSync('test/fixtures/pod.pb'));
    await page.goto(`${url}/#keys?key=${POD}`);
    await see(page, /"kind": "Pod".*"app": "web".*"image": "nginx".*"cpu": "100m"/s);
    await page.getByRole('treeitem', { name: 'web' }).waitFor();
    await press(page, 'Dark');
    await press(page, '中文');
    await see(page, 'Kubernetes 对象');
    await audit(page, 'kubernetes');
    await auditNarrow(page, 'kubernetes');
    await press(page, 'English');
    await press(page, 'Light');
  },
  async 'a watch shows events until it is stopped'({ page, client }) {
    await open(page, 'Watch');
    await see(page, 'Watching');
    await client.kv.put(CONFIG, config(6));
    await client.kv.delete('user:1:name');
    await page
      .getByRole('row', { name: /^\d\d:\d\d:\d\d\.\d{3} \d+ DELETE user:1:name/ })
      .waitFor();
    await audit(page, 'watch');
    await auditNarrow(page, 'watch');
    await press(page, 'Stop');
    await see(page, 'Stopped');
  },
  async 'leases count down and are revoked'({ page, client }) {
    await open(page, 'Leases');
    await see(page, '/app/flags/beta');
    await client.kv.put('/services/api', 'up', { lease: (await client.leases.grant(600)).id });
    await press(page, 'Refresh');
    const row = page.getByRole('row', { name: /5\d\d s.*services/ });
    await row.waitFor();
    await audit(page, 'leases');
    await row.getByRole('button').click();
    await page.getByRole('dialog').getByRole('button', { name: 'Revoke' }).click();
    await page.getByText('/services/api').waitFor({ state: 'detached' });
    strictEqual(await stored(client, '/services/api'), '');
  },
  async 'hot keys, sizes and metrics, also in etcdctl'(stage) {
    const { page, client } = stage;
    const load = () => Promise.all([client.kv.get(POD), client.kv.put(CONFIG, config(6))]);
    await whileRepeating(load, async () => {
      await open(page, 'Top');
      await page.getByRole('row', { name: /checkout [1-9].* [\d.,]+ ms/ }).waitFor();
      await press(page, 'Measure');
      const history = page.getByRole('region', { name: 'History by prefix' });
      await history.getByRole('row', { name: /checkout [1-9][\d,]* [\d.]+ \w*B/ }).waitFor();
      await history.getByText(/B of history, and .*B of current keys/).waitFor();
      strictEqual(await history.getByRole('cell', { name: '0 B', exact: true }).count(), 0);
      const cell = history.getByRole('cell').nth(1);
      strictEqual(await cell.evaluate((td) => getComputedStyle(td).textAlign), 'right');
      await audit(page, 'top');
      await press(page, 'Count');
      await page.getByRole('row', { name: /^127\.0\.0\.1:\d+ [1-9].* [\d.,]+ ms/ }).waitFor();
      await page.getByLabel('Each connection by itself').uncheck();
      await page.getByRole('row', { name: /^127\.0\.0\.1 [1-9].* [\d.,]+ ms/ }).waitFor();
      await auditNarrow(page, 'top');
      await history.getByRole('link', { name: '/app/', exact: true }).click();
      await page.getByRole('row', { name: '/app/flags/ 1 21 B' }).waitFor();
      await open(page, 'Metrics');
      match(await top(stage, 'keys', '--duration=2s'), /web" │ +[1-9]\d* │ +0 │/);
      match(await top(stage, 'prefixes', '--depth=2'), /flags\/" │ +1 │ +21 B/);
      await rejects(top(stage, 'keys', '--limit=0'), /limit must be an integer from 1/);
      await page
        .getByRole('region', { name: 'Puts/s' })
        .getByText(/peak [1-9]/)
        .waitFor();
      for (const name of ['CPU', 'Memory'])
        await page
          .getByRole('region', { name })
          .getByText(/peak [1-9]/)
          .waitFor();
      await audit(page, 'metrics');
    });
  },
  async 'an alarm shows'({ page, client }) {
    await open(page, 'Members');
    const { leader } = await client.maintenance.status();
    ok(leader);
    const alarm = { memberId: leader, alarm: AlarmType.nospace };
    await client.maintenance.activateAlarm(alarm);
    await see(page, 'NOSPACE');
    await client.maintenance.deactivateAlarm(alarm);
  },
};
