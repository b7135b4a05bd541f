// Checks what the person on call sees while a cluster with users fills up and loses quorum.
import { ok, strictEqual } from 'node:assert';
import { randomBytes } from 'node:crypto';
import { AlarmType } from '../../lib/proto/gen/rpc.ts';
import { signIn } from './access-steps.ts';
import { audit, auditNarrow, open, press, type Setting, type Steps, see } from './stage.ts';
import { whileRepeating } from './view-steps.ts';

const QUOTA_BYTES = 8_000_000;

export const OUTAGE_SETTING: Setting = {
  memberCount: 3,
  flags: [`--quota-backend-bytes=${QUOTA_BYTES}`],
};

export const OUTAGE_STEPS: Steps = {
  async 'a nearly full quota and alarms have a banner'({ page, url, client }) {
    const { kv, maintenance } = client;
    await kv.putJson('/app/config', { replicas: 3 }, { ttlSeconds: 3600 });
    await page.goto(url);
    await page.getByRole('row', { name: /infra2.*\/ 8 MB \(\d+%\)/ }).waitFor();
    strictEqual(await page.locator('.banner').count(), 0);
    while ((await maintenance.status()).dbSize < 0.85 * QUOTA_BYTES)
      await kv.put('/blob', randomBytes(100_000));
    await see(page, 'close to its quota');
    await auditNarrow(page, 'quota');
    await open(page, 'Keys');
    const alarms = [
      { memberId: (await maintenance.status()).leader, alarm: AlarmType.nospace },
      { memberId: 1n, alarm: AlarmType.corrupt },
    ];
    for (const alarm of alarms) await maintenance.activateAlarm(alarm);
    for (const hasText of [/NOSPACE.*infra.*etcdctl defrag/, /CORRUPT.*hashkv/])
      await page.getByRole('alert').filter({ hasText }).waitFor();
    await auditNarrow(page, 'alarms');
    for (const alarm of alarms) await maintenance.deactivateAlarm(alarm);
    await kv.compact((await kv.delete('/blob')).header.revision, { physical: true });
    for (const { clientUrls } of (await client.cluster.memberList()).members)
      await maintenance.defragment(clientUrls[0]);
    await page.locator('.banner').first().waitFor({ state: 'detached' });
  },
  async 'charts open with history, percentiles and a leader change'({ page, client }) {
    const { leader } = await client.maintenance.status();
    const { members } = await client.cluster.memberList();
    const endpoint = members.find(({ id }) => id === leader).clientUrls[0];
    await client.maintenance.moveLeader(members.find(({ id }) => id !== leader).id, { endpoint });
    const openedMs = Date.now();
    await open(page, 'Metrics');
    await page
      .getByRole('region', { name: 'Leader changes' })
      .getByText(/last at \d\d:/)
      .waitFor();
    const [first] = await (await page.waitForResponse('**/api/metric-history')).json();
    ok(first.timeMs - 5000 < openedMs);
    const latency = page.getByRole('region', { name: 'Request latency' });
    await whileRepeating(
      () => client.kv.get('/app/config'),
      () => latency.getByText(/p99 [\d.]+ ms/).waitFor(),
    );
    strictEqual(await latency.getByText(/^\d\d:\d\d:\d\d$/).count(), 3);
  },
  async 'every view says that quorum is lost, since when and why'({
    page,
    members,
    client: { auth },
  }) {
    await auth.userAdd('root', 'root');
    await auth.userGrantRole('root', 'root');
    await auth.enable();
    await signIn(page, 'root');
    await open(page, 'Members');
    await members[2].kill();
    await see(page, 'Not all members are reachable');
    const outage = page
      .getByRole('row', { name: 'infra2' })
      .getByText(/since .*\d: .*connection refused/);
    const since = await outage.textContent();
    await members[1].kill();
    await see(page, 'No quorum since');
    await page.getByRole('row', { name: /infra0.*No leader/ }).waitFor();
    strictEqual(await outage.textContent(), since);
    await audit(page, 'no-quorum');
    const views = {
      Members: '1 / 3',
      Keys: '/app/',
      Search: 'Finds text',
      Compare: 'No keys differ',
      Watch: 'Watching',
      Leases: '/app/config',
      'Users and roles': 'All keys',
      Top: '/app/',
      Metrics: 'p99',
    };
    for (const [view, text] of Object.entries(views)) {
      await open(page, view);
      await see(page, text);
      await page
        .getByRole('alert')
        .filter({ hasText: /No quorum.*1 of 3 voters.*Next step/s })
        .waitFor();
      await auditNarrow(page, `no-quorum-${view}`);
    }
  },
  async 'a write fails at once'({ page, url }) {
    await page.goto(`${url}/#keys?key=/app/config`);
    await page.getByLabel('Allow editing').check();
    await press(page, 'Delete');
    await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
    await see(page, 'etcdserver: no leader');
    await press(page, 'Cancel');
  },
  async 'signing in explains itself, and works when quorum is back'({ page, cluster, members }) {
    await press(page, 'Sign out');
    await see(page, 'signing in cannot work');
    await auditNarrow(page, 'no-quorum-sign-in');
    await cluster.restart(members[1]);
    await signIn(page, 'root');
    await see(page, 'reaches 2 of 3 voters');
  },
};
