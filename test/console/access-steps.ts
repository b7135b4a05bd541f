// The checks of who gets in and what they see. They follow those of the views.
import { doesNotMatch, match, rejects, strictEqual } from 'node:assert';
import { readFileSync } from 'node:fs';
import { request } from 'node:http';
import { type RequestOptions, request as secureRequest } from 'node:https';
import type { Page } from 'playwright-core';
import { MemberProcess } from '../support/member-process.ts';
import { audit, enter, open, press, type Setting, type Steps, see } from './stage.ts';
import { top, whileRepeating } from './view-steps.ts';

const READ = { 'x-etcd-console': 'read' };
const TLS = 'test/fixtures/tls';

function statusOf(url: string, options: RequestOptions, body = '{}'): Promise<number | undefined> {
  const send = url.startsWith('https') ? secureRequest : request;
  return new Promise((resolve, reject) => {
    send(url, { method: 'POST', headers: READ, agent: false, ...options }, (response) =>
      resolve(response.resume().statusCode),
    )
      .on('error', reject)
      .end(body);
  });
}

export async function signIn(page: Page, name: string, password = name): Promise<void> {
  await enter(page, 'User', name);
  await enter(page, 'Password', password);
  await press(page, 'Sign in');
}

export const ACCESS_STEPS: Steps = {
  async 'other sites, other hosts, writes and bad requests are refused'({ url }) {
    const session = `${url}/api/session`;
    strictEqual(await statusOf(session, {}), 200);
    strictEqual(await statusOf(session, { headers: {} }), 403);
    strictEqual(await statusOf(session, { method: 'OPTIONS' }, ''), 403);
    strictEqual(
      await statusOf(session, { headers: { ...READ, 'sec-fetch-site': 'same-site' } }),
      403,
    );
    strictEqual(await statusOf(session, { headers: { ...READ, host: 'evil.example' } }), 421);
    strictEqual(await statusOf(`${url}/v3/kv/txn`, {}), 403);
    strictEqual(await statusOf(`${url}/v3/kv/put`, {}), 404);
    for (const body of ['{', 'null', '{"prefix":"\u0100"}'])
      strictEqual(await statusOf(`${url}/api/leases`, {}, body), 400);
    await rejects(statusOf(session.replace('127.0.0.1', '127.0.0.2'), {}), /ECONNREFUSED/);
  },
  async 'root signs in and sees what a user may read'({ page, url, client: { auth } }) {
    for (const [user, role] of Object.entries({ root: 'root', alice: 'app-reader' })) {
      await auth.userAdd(user, user);
      await auth.roleAdd(role);
      await auth.userGrantRole(user, role);
    }
    for (const key of ['/app/', '/shared/'])
      await auth.roleGrantPermission('app-reader', { type: 'read', key, prefix: true });
    await auth.enable();
    for (const path of ['api/members', 'api/metric-history', 'api/search', 'metrics'])
      strictEqual(await statusOf(`${url}/${path}`, {}), 401);
    await signIn(page, 'root', 'wrong');
    await see(page, 'authentication failed');
    await audit(page, 'sign-in');
    await signIn(page, 'root');
    await open(page, 'Users and roles');
    await page.getByRole('link', { name: 'alice' }).click();
    await page.getByRole('row', { name: 'Read Prefix /app/' }).waitFor();
    await audit(page, 'access');
    await page.getByRole('link', { name: 'app-reader' }).first().click();
    await see(page, 'Role app-reader');
  },
  async 'a restricted user sees their prefixes and no errors'(stage) {
    const { page, url, members } = stage;
    await using client = members[0].connect({ user: 'root', password: 'root' });
    const tokenNow = () => page.evaluate<string>('sessionStorage.token');
    for (const prefix of ['/app/', '/secret/'])
      await client.tenants.setQuota(prefix, { maxKeys: 77 });
    await press(page, 'Sign out');
    await signIn(page, 'alice');
    const load = () =>
      Promise.all(['/shared/n', '/secret/n'].map((key) => client.kv.put(key, '1')));
    const views = {
      Members: 'infra1',
      Keys: '/app/',
      Compare: '/app/',
      Watch: '/shared/n',
      Leases: '/app/',
      'Users and roles': '/app/',
      Top: '/shared/n',
      Metrics: /\d MB/,
    };
    await whileRepeating(load, async () => {
      for (const [view, text] of Object.entries(views)) {
        await open(page, view);
        await see(page, text);
        doesNotMatch(
          await page.getByRole('main').ariaSnapshot(),
          /secret|registry|root|Allow editing/,
        );
        strictEqual(await page.getByRole('alert').count(), 0);
      }
    });
    await open(page, 'Top');
    await see(page, '/ 77');
    match(await page.getByRole('region', { name: 'Usage by user' }).ariaSnapshot(), /alice/);
    const headers = { ...READ, authorization: await tokenNow() };
    for (const path of ['user', 'role'])
      strictEqual(await statusOf(`${url}/api/${path}`, { headers }, '{"name":"root"}'), 403);
    match(await top(stage, 'prefixes', '--user=alice:alice'), /total │ +4 │/);
    await rejects(top(stage, 'prefixes'), /user name is empty/);
  },
  async 'members that stop are reported'({ page, members }) {
    await open(page, 'Members');
    await page.getByRole('row', { name: /infra2.*etcd-ts \d+\.\d+\.\d+/ }).waitFor();
    await members[2]?.kill();
    await page.getByRole('row', { name: /infra2.*Unreachable/ }).waitFor();
    // A hung member neither answers nor refuses.
    members[0]?.process.signal('SIGSTOP');
    await page.getByText(/No answer since/).waitFor();
    await page.getByRole('row', { name: /infra1.*Unknown/ }).waitFor();
    members[0]?.process.signal('SIGCONT');
    await page.getByText(/No answer since/).waitFor({ state: 'detached' });
    await members[0]?.stop();
    await page.getByText(/No answer since/).waitFor();
    await page.getByRole('row', { name: /infra1.*Unknown/ }).waitFor();
    await page.getByText('The member cannot be reached.').waitFor({ state: 'detached' });
  },
};

export const TLS_SETTING: Setting = {
  memberCount: 1,
  scheme: 'https',
  flags: [
    `--cert-file=${TLS}/server.crt`,
    `--key-file=${TLS}/server.key`,
    `--trusted-ca-file=${TLS}/ca.crt`,
  ],
};

export const TLS_STEPS: Steps = {
  async 'client certificates are required, and plain HTTP is refused'({ url, members }) {
    const [ca, cert, key] = ['ca.crt', 'client.crt', 'client.key'].map((file) =>
      readFileSync(`${TLS}/${file}`),
    );
    strictEqual(await statusOf(`${url}/api/session`, { ca, cert, key }), 200);
    await rejects(statusOf(`${url}/api/session`, { ca }));
    for (const member of members) {
      const { options } = member.process;
      const plain = new MemberProcess({
        ...options,
        args: [...(options.args ?? []), '--listen-console-urls=http://:1'],
      });
      await plain.exited;
      match(plain.log, /must use https/);
    }
  },
};
