// Goal: passwords are read from Secrets and made in them, and are nowhere else. Method: a server
// that speaks the API. A failure means an operator that is not let in, or a password in a
// condition.
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { EtcdCluster } from '../../../operator/api/etcd-cluster.ts';
import { KubeApi } from '../../../operator/kube/kube-api.ts';
import { LoginSecrets } from '../../../operator/kube/login-secrets.ts';
import { Rest } from '../../../operator/kube/rest.ts';
import { FakeApiServer } from './fake-api-server.ts';
import { plainConnection } from './plain-connection.ts';

const SECRETS = '/api/v1/namespaces/db/secrets';
const CLUSTER: EtcdCluster = {
  apiVersion: 'etcd-ts.io/v1alpha1',
  kind: 'EtcdCluster',
  metadata: { name: 'main', namespace: 'db', uid: 'u1' },
  spec: { auth: { enabled: true, rootSecretRef: { name: 'root' } } },
};

let server: FakeApiServer;
let secrets: LoginSecrets;
let close: () => void;

beforeEach(async () => {
  server = new FakeApiServer();
  const connection = plainConnection(await server.start());
  close = connection.close;
  secrets = new LoginSecrets(new KubeApi(new Rest(connection)));
});

afterEach(async () => {
  close();
  await server.stop();
});

function soon(): AbortSignal {
  return AbortSignal.timeout(60_000);
}

function putRoot(data: Readonly<Record<string, string>>): void {
  const encoded = Object.fromEntries(
    Object.entries(data).map(([name, text]) => [name, Buffer.from(text).toString('base64')]),
  );
  server.put(SECRETS, { kind: 'Secret', metadata: { name: 'root' }, data: encoded });
}

it('reads the password of root, and says nothing of it', async () => {
  expect((await secrets.observe(CLUSTER, soon())).get('root')).toEqual({ kind: 'missing' });
  putRoot({ password: 'hush' });
  const seen = await secrets.observe(CLUSTER, soon());
  expect(seen.get('root')).toEqual({ kind: 'present', isOwn: false });
  expect(JSON.stringify([...seen])).not.toContain('hush');
  expect(secrets.passwordOf('db/root')).toEqual({ user: 'root', password: 'hush' });
});

it.each([
  [{ username: 'ada', password: 'x' }, 'its username is ada, not root'],
  [{ other: 'x' }, 'it has no password'],
  [{ password: 'x'.repeat(73) }, 'its password has more than 72 bytes'],
])('says why %j cannot be used', async (data, problem) => {
  putRoot(data);
  expect((await secrets.observe(CLUSTER, soon())).get('root')).toMatchObject({
    kind: 'present',
    problem,
  });
  expect(secrets.passwordOf('db/root')).toBeUndefined();
});

it('makes a password for a user, and knows it from then on', async () => {
  const metadata = { name: 'main-operator-user', namespace: 'db' };
  await secrets.create({ kind: 'createLogin', user: 'etcd-ts-operator', metadata }, soon());
  const made = secrets.passwordOf('db/main-operator-user');
  expect(made).toMatchObject({ user: 'etcd-ts-operator' });
  expect(made?.password).toHaveLength(43);
});
