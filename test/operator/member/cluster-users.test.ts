// Goal: the operator switches authentication on, stays in, and lets in whom it should. Method: a
// real member and the calls that the planner would make. A failure means an operator that shuts
// itself out, or a password that is not changed.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { EtcdMembers } from '../../../operator/member/etcd-members.ts';
import type { Account, AuthCall, ObservedAuth } from '../../../operator/model/auth.ts';
import type { MemberEndpoint } from '../../../operator/model/observed.ts';
import { callsFor, callsForTenant } from '../../../operator/reconcile/users/accounts.ts';
import { permissionsOf } from '../../../operator/reconcile/users/permissions.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';

const OPERATOR = { user: 'etcd-ts-operator', secret: 'db/own', role: 'root' } as const;
const ROOT = { user: 'root', secret: 'db/root', role: 'root' } as const;

const passwords = new Map([
  ['db/own', { user: OPERATOR.user, password: 'own' }],
  ['db/root', { user: 'root', password: 'first' }],
]);
let server: ServerProcess;
let members: EtcdMembers;
let endpoint: MemberEndpoint;

beforeAll(async () => {
  server = await ServerProcess.start(['--bcrypt-cost=4']);
  members = new EtcdMembers(undefined, (secret) => passwords.get(secret));
  const url = `http://${server.endpoint}`;
  const login = { cluster: 'db/main', urls: [url], secrets: ['db/own', 'db/root'] };
  endpoint = { name: 'main-a', url, login: { ...login, isCertified: false } };
});

afterAll(async () => {
  members.close();
  await server.remove();
});

function soon(): AbortSignal {
  return AbortSignal.timeout(120_000);
}

async function look(accounts: readonly Account[] = [OPERATOR, ROOT]): Promise<ObservedAuth> {
  return await members.auth([endpoint], accounts, soon());
}

async function make(...calls: readonly AuthCall[]): Promise<void> {
  for (const change of calls) {
    await members.perform([endpoint], { kind: 'changeAuth', change }, soon());
  }
}

async function canLogIn(user: string, password: string): Promise<boolean> {
  const credentials = { user, password };
  const client = new EtcdClient({ endpoints: [server.endpoint], credentials, ...PATIENT });
  try {
    return await client.authenticate().then(
      () => true,
      () => false,
    );
  } finally {
    client.close();
  }
}

it('narrows a prefix whose text is also granted as a key, and widens it without a gap', async () => {
  const account = { user: 'shop', role: 'shop' };
  const seen = async () => (await look([account])).accounts.get('shop');
  const settle = async (access) => {
    const wanted = permissionsOf([
      { key: '/a', access: 'read' },
      { prefix: '/a', access },
    ]);
    const made = [];
    for (let round = 0; round < 2; round++) {
      const calls = callsForTenant(account, wanted, await seen());
      await make(...calls);
      made.push(...calls.map(({ call }) => call));
    }
    expect(callsForTenant(account, wanted, await seen())).toEqual([]);
    return made;
  };
  await settle('readwrite');
  await settle('read');
  expect((await seen()).permissions.map(({ access }) => access)).toEqual(['read', 'read']);
  expect(await settle('readwrite')).toEqual(['roleGrant']);
});

it('makes the users twice without harm, switches authentication on, and stays in', async () => {
  expect(await look()).toMatchObject({ kind: 'known', isEnabled: false });
  const calls = [OPERATOR, ROOT].flatMap((account) => callsFor(account, {}));
  await make(...calls, ...calls, { call: 'enable' });
  expect(await members.status(endpoint, soon())).toMatchObject({ kind: 'answered' });
  const seen = await look();
  if (seen.kind !== 'known') throw new Error(seen.message);
  expect(seen).toMatchObject({ isEnabled: true });
  for (const account of [OPERATOR, ROOT]) {
    const { permissions } = seen.accounts.get('root') ?? {};
    const known = { ...seen.accounts.get(account.user), ...(permissions && { permissions }) };
    expect(callsFor(account, known)).toEqual([]);
  }
});

it('finds that root has another password than its Secret, and changes it', async () => {
  passwords.set('db/root', { user: 'root', password: 'second' });
  const seen = await look();
  const root = seen.kind === 'known' ? seen.accounts.get('root') : undefined;
  expect(root).toMatchObject({ isLetIn: false });
  await make(...callsFor(ROOT, root ?? {}));
  expect(await canLogIn('root', 'second')).toBe(true);
  expect(await canLogIn('root', 'first')).toBe(false);
});

it('comes in as root when its own user has another password, and puts that right', async () => {
  await make({ call: 'userPassword', user: OPERATOR.user, secret: 'db/root' });
  const another = new EtcdMembers(undefined, (secret) => passwords.get(secret));
  expect(await another.status(endpoint, soon())).toMatchObject({ kind: 'answered' });
  const seen = await another.auth([endpoint], [OPERATOR], soon());
  expect(seen).toMatchObject({ isEnabled: true });
  await another.perform(
    [endpoint],
    { kind: 'changeAuth', change: { call: 'userPassword', ...OPERATOR } },
    soon(),
  );
  another.close();
  expect(await canLogIn(OPERATOR.user, 'own')).toBe(true);
});

it.each([
  ['this operator', (user) => make({ call: 'userAdd', user }), ['userPassword']],
  ['release 0.7.0', addWithoutPassword, ['userDelete', 'userAdd']],
])('gives a password to a user that %s added for a certificate', async (name, add, expected) => {
  const account = { user: name, role: name, secret: `db/${name}` };
  await add(name);
  passwords.set(account.secret, { user: name, password: 'late' });
  expect([await canLogIn(name, ''), await canLogIn(name, 'late')]).toEqual([false, false]);
  const calls = callsFor(account, (await look([account])).accounts.get(name));
  expect(calls.map(({ call }) => call)).toEqual([...expected, 'roleAdd', 'userGrantRole']);
  await make(...calls);
  expect(await canLogIn(name, 'late')).toBe(true);
});

async function addWithoutPassword(user: string): Promise<void> {
  const credentials = passwords.get('db/own');
  const client = new EtcdClient({ endpoints: [server.endpoint], credentials, ...PATIENT });
  await client.auth.userAdd(user, undefined).finally(() => client.close());
}

it('tells that members ask for a user when it is nobody there', async () => {
  const login = { cluster: 'db/main', urls: [endpoint.url], secrets: [], isCertified: false };
  const nobody = new EtcdMembers();
  const stranger = { ...endpoint, login };
  await expect(nobody.memberList([stranger], undefined, soon())).rejects.toThrow(
    'user name is empty',
  );
  expect(await nobody.auth([stranger], [], soon())).toMatchObject({ isEnabled: true });
  nobody.close();
});

it('switches authentication off again', async () => {
  await make({ call: 'disable' });
  expect(await look()).toMatchObject({ isEnabled: false });
  const client = new EtcdClient({ endpoints: [server.endpoint], ...PATIENT });
  await client.kv.put('a', 'b');
  client.close();
});

it('does not take a timeout for a refusal', async () => {
  const own = new EtcdMembers(undefined, (secret) => passwords.get(secret));
  const stop = new AbortController();
  // Reading the role comes after the call that finds authentication enabled.
  const account = {
    user: 'root',
    get role(): string {
      if (++reads > 1) stop.abort(new DOMException('timed out', 'TimeoutError'));
      return 'root';
    },
  };
  let reads = 0;
  expect(await own.auth([endpoint], [account], stop.signal)).toMatchObject({ kind: 'unknown' });
  expect(reads).toBeGreaterThan(1);
  own.close();
});

it("sets up its own user with root's old password, although each call ends its JWT", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcd-ts-jwt-'));
  writeFileSync(join(directory, 'key'), 'k'.repeat(32));
  const token = `--auth-token=jwt,sign-method=HS256,priv-key=${directory}/key`;
  const source = await ServerProcess.start(['--bcrypt-cost=4', token]);
  const secrets = new Map(passwords).set('db/root', { user: 'root', password: 'old' });
  const guest = new EtcdMembers(undefined, (secret) => secrets.get(secret));
  onTestFinished(async () => {
    guest.close();
    await source.remove();
    rmSync(directory, { recursive: true });
  });
  const url = `http://${source.endpoint}`;
  const login = { cluster: 'db/main', urls: [url], secrets: ['db/root', 'db/own'] };
  const endpoints = [{ name: 'main-a', url, login: { ...login, isCertified: false } }];
  const perform = async (...calls: readonly AuthCall[]): Promise<void> => {
    for (const change of calls)
      await guest.perform(endpoints, { kind: 'changeAuth', change }, soon());
  };
  await perform(...callsFor(ROOT, {}), { call: 'enable' });
  await guest.auth(endpoints, [ROOT], soon());
  secrets.set('db/root', { user: 'root', password: 'new' });
  await perform(...callsFor(OPERATOR, {}), { call: 'userPassword', ...ROOT });
  const { accounts } = await guest.auth(endpoints, [OPERATOR, ROOT], soon());
  const admin = { roles: ['root'], isLetIn: true };
  expect([...accounts.values()]).toMatchObject([admin, admin]);
});
