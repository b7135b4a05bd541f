// Goal: the certificate of a deleted EtcdUser never names a later one, unless both were deleted and
// applied with their cluster. Method: user-bench.ts, whose etcd forgets, as in a restore.
// A failure means a former tenant that reads a new one's keys, or a new one that is locked out.
import { X509Certificate } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { formatTime } from '../../../operator/api/time.ts';
import { LoginSecrets } from '../../../operator/kube/login-secrets.ts';
import { TlsSecrets } from '../../../operator/kube/tls-secrets.ts';
import { UserObjects } from '../../../operator/kube/user-objects.ts';
import { permissionsOf } from '../../../operator/reconcile/users/permissions.ts';
import { judgeUser, planUser } from '../../../operator/reconcile/users/plan.ts';
import { newAuthority, SECRETS, UserBench } from './user-bench.ts';

const { signal } = new AbortController();

async function start(client) {
  const bench = await UserBench.start();
  const { api, cluster } = bench;
  cluster.spec = { tls: { client } };
  cluster.status = { clusterID: 'a', encrypted: ['client'] };
  const authority = await newAuthority();
  if (client.auto) bench.setAuthority(authority);
  else bench.edit('main-operator-user', { password: 'own' });
  bench.edit('ca', { 'ca.crt': authority.certificate, 'ca.key': authority.key });
  bench.edit('mine', { username: 'ada', password: 'secret' });
  await bench.setServer(authority);
  const objects = new UserObjects({
    api,
    secrets: new TlsSecrets(api),
    logins: new LoginSecrets(api),
  });

  async function perform(user, acts): Promise<void> {
    for (const act of acts) if (act.kind !== 'changeAuth') await objects.perform(user, act, signal);
  }

  async function create(spec = {}) {
    const user = { ...bench.userOf(spec), status: {} };
    for (let round = 0; round < 4; round++) {
      const permissions = permissionsOf(user.spec.permissions ?? []);
      const account = { ...bench.account, roles: [user.status.username], permissions };
      const read = await objects.secretsOf(user, cluster, signal);
      const step = planUser({ user, cluster, all: [user], account, ...read }, Date.now());
      await perform(user, step.acts);
      user.status = step.status;
    }
    expect(user.status.conditions[0].reason).toBe('UserReady');
    return user;
  }

  /** Returns the calls to etcd. */
  async function remove(living, ageMs: number, itsCluster) {
    const deletionTimestamp = formatTime(Date.now() - ageMs);
    const metadata = { ...living.metadata, finalizers: ['etcd-ts.io/user'], deletionTimestamp };
    const user = { ...living, metadata };
    const { acts } = judgeUser({ user, cluster: itsCluster, all: [user] }, Date.now());
    await perform(
      user,
      acts.filter(({ kind }) => kind !== 'removeUserFinalizer'),
    );
    bench.server.objects.delete(`${SECRETS}/ada-etcd`);
    return acts.flatMap(({ change }) => change?.call ?? []);
  }

  return { bench, cluster, create, remove };
}

describe.each([{ auto: true }, { secretRef: { name: 'ca' } }])('with %j', (client) => {
  it.each([{}, { username: 'ada' }, { passwordSecret: { name: 'mine' } }])(
    'a user of %j that is created again is ready under a new name',
    async (spec) => {
      const { bench, cluster, create, remove } = await start(client);
      for (const name of ['ada', 'ada~2', 'ada~3']) {
        const user = await create(spec);
        const { username, 'tls.crt': certificate } = bench.stored();
        expect([username, new X509Certificate(certificate).subject]).toEqual([name, `CN=${name}`]);
        await remove(user, 5000, cluster);
      }
    },
  );
});

it('a user that is deleted with its cluster loses its access at once, and keeps its name', async () => {
  const { cluster, create, remove } = await start({ auto: true });
  await remove(await create(), 5000, cluster);
  const user = await create();
  expect(await remove(user, 1000, cluster)).toEqual(['userDelete']);
  await remove(user, 5000, undefined);
  expect((await create()).status.username).toBe('ada~2');
});

it('a user with other permissions does not get the name that one has left with its cluster', async () => {
  const { create, remove } = await start({ auto: true });
  await remove(await create({ permissions: [{ prefix: '/a' }] }), 5000, undefined);
  expect((await create({ permissions: [{ prefix: '/b' }] })).status.username).toBe('ada~2');
});

it('a user of release 0.8.0 that is deleted before it is recorded loses its name', async () => {
  const { bench, cluster, create, remove } = await start({ auto: true });
  await remove(
    { ...bench.userOf({}), status: { username: 'ada', expires: formatTime(Date.now()) } },
    5000,
    cluster,
  );
  expect((await create()).status.username).toBe('ada~2');
});

it('a user that has given up its common name still loses its name', async () => {
  const { cluster, create, remove } = await start({ auto: true });
  const user = await create();
  const spec = { ...user.spec, certificate: { omitCommonName: true } };
  await remove({ ...user, spec }, 5000, cluster);
  expect((await create()).status.username).toBe('ada~2');
});

it.each([
  [{}, { certificate: { omitCommonName: true } }],
  [{ ignoreCommonName: true }, {}],
])('with %j, no certificate names a user of %j, so it keeps its name', async (mode, spec) => {
  const { cluster, create, remove } = await start({ auto: true, ...mode });
  await remove(await create(spec), 5000, cluster);
  expect((await create(spec)).status.username).toBe('ada');
});
