// The scenarios of clusters with users (S23). Writer and observer are a user like those of
// programs: what the operator does about root and about itself must be nothing to them.

import { deepStrictEqual, match, ok, rejects, strictEqual } from 'node:assert';
import { once } from 'node:events';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import { EtcdClient } from '../../../client/client.ts';
import type { TlsOptions } from '../../../client/tls.ts';
import { type Json, listAt, recordAt } from '../../../operator/kube/decode.ts';
import { until } from '../../support/until.ts';
import { Issuer, installCertManager } from '../issuer.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';
import { Watcher } from '../watcher.ts';
import { WRITTEN_PREFIX } from '../writer.ts';
import { callWith, materialIn } from './tls.ts';

const APP = { user: 'app', password: 'of the app' } as const;
const ROOT_SECRET = 'root-password';

const switchedOn: Scenario = {
  id: 'S23a',
  title: 'users are switched on; members join, root gets another password, the operator restarts',
  needs: ['operator', 'own-operators'],
  play: async (stage) => {
    const secrets = `${stage.core}/secrets`;
    await stage.world.kube.create(secrets, {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: ROOT_SECRET },
      stringData: { password: 'first' },
    });
    const operator = await stage.startOperator();
    await stage.create({ replicas: 1 });
    await stage.ready(1, 150_000);
    const [seed = ''] = stage.voters();
    await addApp(stage.client(seed));
    stage.observer.probes.logIn(APP);
    stage.writer.start();
    await stage.within(60_000, 'a write is acknowledged', () => stage.writer.ledger.count > 0);
    const watcher = new Watcher({ endpoints: urlsOf(stage), credentials: APP });
    try {
      const auth = { enabled: true, rootSecretRef: { name: ROOT_SECRET } };
      await stage.patch({ auth });
      const on = await stage.says('Authenticated', { status: 'True', reason: 'AuthEnabled' });
      await refusesStrangers(stage);
      await stage.scale(3);
      const grown = await stage.ready(3, 150_000);
      watcher.follow(urlsOf(stage));
      const sinceMs = performance.now();
      await stage.world.kube.patch(`${secrets}/${ROOT_SECRET}`, {
        stringData: { password: 'second' },
      });
      await until('root has its new password', () => logsIn(stage, 'second'), 180_000);
      const changed = ((performance.now() - sinceMs) / 1000).toFixed(1);
      // Another one has no token, and takes the password of the Secret.
      await operator.kill();
      await stage.startOperator();
      await stage.losePod(stage.leader());
      await until('the watcher was told of every write', async () => {
        const missing = stage.writer.ledger.missing(watcher.keys);
        return missing.length === 0 ? true : undefined;
      });
      await stage.patch({ auth: { enabled: false } });
      await stage.within(60_000, 'no user is needed', () => !stage.cluster().status?.authEnabled);
      return `on in ${on.toFixed(1)} s, 1 -> 3 in ${grown.toFixed(1)} s, new password after ${changed} s`;
    } finally {
      await watcher.stop();
    }
  },
};

async function addApp({ auth }: EtcdClient): Promise<void> {
  await auth.userAdd(APP.user, APP.password);
  await auth.roleAdd(APP.user);
  const permission = { key: WRITTEN_PREFIX, prefix: true, type: 'readwrite' } as const;
  await auth.roleGrantPermission(APP.user, permission);
  await auth.userGrantRole(APP.user, APP.user);
}

function urlsOf(stage: Stage): readonly string[] {
  return stage.voters().flatMap((name) => stage.world.clientUrl(stage.member(name)) ?? []);
}

async function refusesStrangers(stage: Stage): Promise<void> {
  const client = new EtcdClient({ endpoints: urlsOf(stage) });
  try {
    const answer = await client.kv.get('a').catch((error: unknown) => String(error));
    if (!String(answer).includes('user name is empty')) throw new Error(`let in: ${answer}`);
  } finally {
    client.close();
  }
}

async function logsIn(stage: Stage, password: string): Promise<true | undefined> {
  const credentials = { user: 'root', password };
  const client = new EtcdClient({ endpoints: urlsOf(stage), credentials });
  try {
    await client.authenticate();
    return true;
  } finally {
    client.close();
  }
}

const tenants: Scenario = {
  id: 'S23b',
  title: 'users of programs get in by certificate, to their own keys and to no others',
  isAlone: true,
  needs: ['operator'],
  play: async (stage) => {
    const { kube } = stage.world;
    const users = `/apis/etcd-ts.io/v1alpha1/namespaces/${stage.namespace}/etcdusers`;
    const add = async (name: string, spec: Json): Promise<void> => {
      await kube.create(users, {
        apiVersion: 'etcd-ts.io/v1alpha1',
        kind: 'EtcdUser',
        metadata: { name },
        spec: { clusterName: 'main', ...spec },
      });
    };
    await stage.startOperator();
    await stage.create({
      replicas: 3,
      tls: { client: { auto: true } },
      auth: { enabled: true },
    });
    await add('writer', { permissions: [{ prefix: WRITTEN_PREFIX }] });
    const tls = await callWith(stage, 'writer-etcd');
    await stage.ready(3, 150_000);
    stage.writer.start();
    await stage.within(60_000, 'a write is acknowledged', () => stage.writer.ledger.count > 0);
    const watcher = new Watcher({ endpoints: secureUrlsOf(stage), tls });
    try {
      await add('other', { permissions: [{ prefix: '/other/' }], whenDeleted: 'Delete' });
      // Keys that another one names are never deleted, also when that one is refused.
      await add('thief', { username: 'writer', permissions: [{ prefix: WRITTEN_PREFIX }] });
      await userSays(stage, `${users}/thief`, 'UsernameTaken');
      await userSays(stage, `${users}/other`, 'UserReady');
      const other = await materialIn(stage, 'other-etcd');
      if ((await put(stage, other, '/other/a')) !== '') throw new Error('not let in');
      const refusal = await put(stage, other, `${WRITTEN_PREFIX}x`);
      if (!refusal.includes('permission denied')) throw new Error(`let in: ${refusal}`);
      await kube.delete(`${users}/other`);
      await until('its keys went with it', async () => {
        const root = await materialIn(stage, 'main-client-tls');
        return (await countOf(stage, root, '/other/')) === 0 ? true : undefined;
      });
      await stage.losePod(stage.leader());
      watcher.follow(secureUrlsOf(stage));
      await until('the watcher was told of every write', () => {
        return stage.writer.ledger.missing(watcher.keys).length === 0 ? true : undefined;
      });
      return '';
    } finally {
      await watcher.stop();
    }
  },
};

const limited: Scenario = {
  id: 'S23c',
  title: 'one of two EtcdUsers exceeds its limits and its quota, and the other works on',
  needs: ['operator'],
  play: async (stage) => {
    const { kube } = stage.world;
    const users = `/apis/etcd-ts.io/v1alpha1/namespaces/${stage.namespace}/etcdusers`;
    const add = (name: string, spec: Json) =>
      kube.create(users, {
        apiVersion: 'etcd-ts.io/v1alpha1',
        kind: 'EtcdUser',
        metadata: { name },
        spec: { clusterName: 'main', ...spec },
      });
    const statusOf = async (name: string) => recordAt(await kube.get(`${users}/${name}`), 'status');
    await stage.startOperator();
    const audit = { enabled: true, rules: [{ users: ['noisy'] }] };
    await stage.create({
      replicas: 3,
      tls: { client: { auto: true } },
      auth: { enabled: true },
      audit,
    });
    await add('writer', { permissions: [{ prefix: WRITTEN_PREFIX }] });
    const quiet = await callWith(stage, 'writer-etcd');
    await stage.ready(3, 150_000);
    stage.writer.start();
    await add('noisy', {
      permissions: [{ prefix: '/noisy/' }],
      limits: { requestsPerSecond: 20 },
      quotas: [{ prefix: '/noisy/', maxKeys: 3 }],
    });
    await userSays(stage, `${users}/noisy`, 'UserReady');
    const noisy = await materialIn(stage, 'noisy-etcd');
    for (const key of 'abc') strictEqual(await put(stage, noisy, `/noisy/${key}`), '');
    match(await put(stage, noisy, '/noisy/d'), /limited to 3 keys/);
    await stage.losePod(stage.leader());
    match(await put(stage, noisy, '/noisy/d'), /limited to 3 keys/);
    await rejects(readMany(stage, noisy, '/noisy/a'), /limited to 20 requests per second/);
    await readMany(stage, quiet, WRITTEN_PREFIX);

    await kube.patch(`${users}/noisy`, { spec: { limits: null } });
    await until('the status shows the usage', async () =>
      (await statusOf('noisy'))['observedGeneration'] === 2 ? true : undefined,
    );
    const status = await statusOf('noisy');
    deepStrictEqual(status['quotas'], [{ prefix: '/noisy/', usedBytes: 48, usedKeys: 3 }]);
    ok(Number(recordAt(status, 'usage')['refused']) > 0);
    await readMany(stage, noisy, '/noisy/a');

    await withClient(stage, noisy, async (client) => {
      const events = client.watches
        .open('/noisy/', { prefix: true, startRevision: 1, signal: AbortSignal.timeout(120_000) })
        [Symbol.asyncIterator]();
      await events.next();
      await kube.delete(`${users}/noisy`);
      await rejects(async () => {
        while (!(await events.next()).done);
      }, /permission denied/);
    });
    const root = await materialIn(stage, 'main-client-tls');
    await until('its quota is removed', async () =>
      (await put(stage, root, '/noisy/d')) === '' ? true : undefined,
    );
    ok((await auditedCount(stage, root)) >= 200);
    return '';
  },
};

const issued: Scenario = {
  id: 'S23e',
  title: "an EtcdUser's Secret suffices with cert-manager, its next CA, and then with passwords",
  // S22d begins without cert-manager.
  isAlone: true,
  needs: ['operator'],
  play: async (stage) => {
    const { kube } = stage.world;
    const users = `/apis/etcd-ts.io/v1alpha1/namespaces/${stage.namespace}/etcdusers`;
    await installCertManager(kube);
    const issuer = new Issuer(kube, stage.namespace);
    await issuer.start();
    try {
      await stage.startOperator();
      const stringData = { password: 'mine\n' };
      await kube.create(`${stage.core}/secrets`, { metadata: { name: 'mine' }, stringData });
      const client = { certManager: { issuerRef: { name: 'ours' } }, reloadWithin: '5s' };
      const auth = { enabled: true, rootSecretRef: { name: 'mine' } };
      await stage.create({ replicas: 1, tls: { client }, auth });
      const permissions = [{ prefix: WRITTEN_PREFIX }];
      const user = {
        apiVersion: 'etcd-ts.io/v1alpha1',
        kind: 'EtcdUser',
        metadata: { name: 'app' },
      };
      const spec = { clusterName: 'main', permissions, passwordSecret: { name: 'mine' } };
      const tooShort = { ...spec, certificate: { duration: '59m' } };
      await rejects(kube.create(users, { ...user, spec: tooShort }), /between 1h and/);
      await kube.create(users, { ...user, spec });
      const first = await callWith(stage, 'app-etcd');
      await stage.ready(1, 150_000);
      await userSays(stage, `${users}/app`, 'UserReady');
      strictEqual(await put(stage, first, `${WRITTEN_PREFIX}app`), '');
      match(await put(stage, first, '/other'), /permission denied/);

      // Only the cluster's own certificates are renewed; the operator has to ask for the user's.
      await issuer.start(/-issued$/);
      const hasMoved = async () => {
        const now = await callWith(stage, 'app-etcd');
        const isDone = !now.ca.includes(first.ca) && !stage.cluster().status.caRotation;
        return isDone && (await put(stage, now, `${WRITTEN_PREFIX}app`)) === '' ? now : undefined;
      };
      const tls = await until('the user has only the new CA', hasMoved, 300_000);

      const credentials = { user: 'app', password: 'mine' };
      stage.observer.probes.logIn(credentials);
      await stage.patch({ tls: { client: { ignoreCommonName: true } } });
      await stage.ready(1, 150_000);
      const program = new EtcdClient({ endpoints: secureUrlsOf(stage), tls, credentials });
      await program.kv.put(`${WRITTEN_PREFIX}app`, '').finally(() => program.close());
      match(await put(stage, tls, `${WRITTEN_PREFIX}app`), /user name is empty/);
      stage.writer.start();
      await stage.within(60_000, 'a write is acknowledged', () => stage.writer.ledger.count > 0);
      return '';
    } finally {
      issuer.stop();
    }
  },
};

/** The client retries a rate refusal, so these need more time than they get at 20 a second. */
async function readMany(stage: Stage, tls: TlsOptions, key: string) {
  const client = new EtcdClient({ endpoints: secureUrlsOf(stage).slice(0, 1), tls });
  try {
    await client.kv.get(key);
    await Promise.all(Array.from({ length: 200 }, () => client.kv.get(key, { timeoutMs: 5_000 })));
  } finally {
    client.close();
  }
}

/** From the client port, the only one that every world reaches. */
async function auditedCount(stage: Stage, { ca, cert, key, serverName }: TlsOptions) {
  let count = 0;
  for (const url of secureUrlsOf(stage)) {
    const request = get(`${url}/metrics`, { ca, cert, key, servername: serverName, agent: false });
    const [response] = await once(request, 'response');
    count += Number(/^etcd_audit_lines_total (\d+)/m.exec(await text(response))?.[1]);
  }
  return count;
}

function secureUrlsOf(stage: Stage): readonly string[] {
  return urlsOf(stage).map((url) => url.replace('http:', 'https:'));
}

async function userSays(stage: Stage, path: string, reason: string): Promise<void> {
  await until(`${path} says ${reason}`, async () => {
    const conditions = listAt(recordAt(await stage.world.kube.get(path), 'status'), 'conditions');
    return conditions.some((condition) => condition['reason'] === reason) ? true : undefined;
  });
}

/** Empty when it was done. */
async function put(stage: Stage, tls: TlsOptions, key: string): Promise<string> {
  return await withClient(stage, tls, async ({ kv }) => {
    const answer = await kv.put(key, key).catch((error: unknown) => String(error));
    return typeof answer === 'string' ? answer : '';
  });
}

async function countOf(stage: Stage, tls: TlsOptions, prefix: string): Promise<number> {
  return await withClient(stage, tls, async ({ kv }) => {
    return (await kv.get(prefix, { prefix: true })).kvs.length;
  });
}

async function withClient<T>(
  stage: Stage,
  tls: TlsOptions,
  use: (client: EtcdClient) => Promise<T>,
): Promise<T> {
  const client = new EtcdClient({ endpoints: secureUrlsOf(stage), tls });
  try {
    return await use(client);
  } finally {
    client.close();
  }
}

export const USER_SCENARIOS: readonly Scenario[] = [switchedOn, tenants, limited, issued];
