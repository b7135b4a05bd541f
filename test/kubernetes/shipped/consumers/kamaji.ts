// Two real API servers, set up as Kamaji does it from the page's DataStore, write three times the
// quota. Meanwhile the cluster is scaled, its certificates are renewed, and its CA is rotated.
//
// The sample's quota and retention are scaled down, and a rotation waits for the tenants rather
// than for an hour.

import { deepStrictEqual, ok, rejects } from 'node:assert';
import { randomBytes, X509Certificate } from 'node:crypto';
import { messageOf } from '../../../../lib/base/message-of.ts';
import { invariant } from '../../../support/failure.ts';
import { delay, until } from '../../../support/until.ts';
import { PATH } from '../../storage/objects.ts';
import { checkHeld, writeDuring } from '../takeover-clients.ts';
import { nameOf, STEP_MS, type Workspace } from '../workspace.ts';
import type { ApiServerPods } from './api-server-pods.ts';
import { KamajiStandIn } from './kamaji-stand-in.ts';
import { ageCertificate, Recipe, readSecret, rotate } from './recipe.ts';

const CLUSTER = 'kamaji-etcd';
const TENANTS = ['tenant-a', 'tenant-b'];
const QUOTA_BYTES = 48 * 2 ** 20;
const SCALED_DOWN = { quotaBackendBytes: `'${QUOTA_BYTES}'`, autoCompactionRetention: '10s' };
/** Both tenants write at most 20 MiB in two retention periods. */
const LARGE_BYTES = 256 * 1024;
const WRITE_MS = 500;

export async function runKamaji(space: Workspace): Promise<string> {
  const recipe = new Recipe(space, 'kamaji', SCALED_DOWN);
  const [, store] = recipe.objects;
  await KamajiStandIn.defineDataStore(space);
  await recipe.follow();
  await space.ready(CLUSTER);
  const kamaji = new KamajiStandIn(space, store.spec);
  const tenants: ApiServerPods[] = [];
  try {
    for (const name of TENANTS) tenants.push(await kamaji.addTenant(name));
    const started = await rolledOut(tenants);
    const summary = await underWrites(tenants, async () => {
      await Promise.all([fill(tenants), scaleAndRenew(space, kamaji)]);
      for (const tenant of tenants) ok(!(await kamaji.reconcile(tenant)));
      deepStrictEqual(await rolledOut(tenants), started, 'an API server has restarted');
      await rotateAuthority(space, kamaji, tenants);
    });
    await kamaji.asRoot(async ({ auth, kv, maintenance }) => {
      deepStrictEqual((await maintenance.status()).dbSizeQuota, QUOTA_BYTES);
      deepStrictEqual((await maintenance.alarms()).alarms, []);
      deepStrictEqual((await auth.userList()).users, ['etcd-ts-operator', 'root', ...TENANTS]);
      await rejects(kv.get('any', { revision: 1 }), /compacted/);
    });
    return summary;
  } finally {
    for (const tenant of tenants) await tenant.remove();
  }
}

/** The API servers have restarted by the end, so their lists come from the cluster. */
async function underWrites(
  [tenant, ...others]: readonly ApiServerPods[],
  work: () => Promise<void>,
): Promise<string> {
  const revisionOf = ({ metadata }): number => Number(metadata.resourceVersion);
  let rest = '';
  const writes = await writeDuring(
    async (name) => revisionOf(await tenant.kube.create(PATH, { metadata: { name } })),
    async () => {
      if (others.length === 0) await work();
      else rest = `; ${await underWrites(others, work)}`;
    },
    WRITE_MS,
  );
  for (const { message } of writes.failures) checkSpace(message);
  const stored = await tenant.kube.list(PATH);
  checkHeld(tenant.name, writes, new Map(stored.map((each) => [nameOf(each), revisionOf(each)])));
  return `${tenant.name}: ${writes.summary}${rest}`;
}

function checkSpace(message: string): void {
  invariant(!message.includes('space exceeded'), `the quota was reached: ${message}`);
}

/** Overwrites one object in each tenant until three times the quota are acknowledged. */
async function fill(tenants: readonly ApiServerPods[]): Promise<void> {
  for (const { kube } of tenants) await kube.createOnce(PATH, { metadata: { name: 'large' } });
  let bytes = 0;
  const write = async ({ kube }: ApiServerPods): Promise<void> => {
    const binaryData = { value: randomBytes(LARGE_BYTES).toString('base64') };
    try {
      await kube.patch(`${PATH}/large`, { binaryData });
      bytes += LARGE_BYTES;
    } catch (error) {
      checkSpace(messageOf(error));
    }
  };
  const isDone = async (): Promise<boolean> => {
    await Promise.all([...tenants.map(write), delay(WRITE_MS - 100)]);
    return bytes >= 3 * QUOTA_BYTES;
  };
  await until('three times the quota are written', isDone, 2 * STEP_MS);
}

async function scaleAndRenew(space: Workspace, kamaji: KamajiStandIn): Promise<void> {
  const aged = new Map<string, string>();
  for (const secret of [`${CLUSTER}-server-tls`, `${CLUSTER}-client-tls`]) {
    const { subject, subjectAltName = '' } = new X509Certificate(
      (await readSecret(space, secret))['tls.crt'],
    );
    const names = subjectAltName.match(/(?<=DNS:)[^,]+/g) ?? [];
    const of = { commonName: subject.replace('CN=', ''), names };
    aged.set(secret, await ageCertificate(space, { secret, cluster: CLUSTER }, of));
  }
  const isRenewed = async (): Promise<boolean> => {
    for (const [secret, old] of aged) {
      if ((await readSecret(space, secret))['tls.crt'] === old) return false;
    }
    return true;
  };
  for (const replicas of [5, 3]) {
    await space.kubectl('scale', 'etcdcluster', CLUSTER, `--replicas=${replicas}`);
    deepStrictEqual((await space.ready(CLUSTER)).readyReplicas, replicas);
  }
  await until('the certificates are renewed', isRenewed, STEP_MS);
  // New Pods have the renewed certificate, and every API server has to connect again.
  for (const pod of await space.voters(CLUSTER)) {
    await space.kubectl('delete', 'pod', nameOf(pod));
    await space.kubectl('wait', '--for=create', `pod/${nameOf(pod)}`, '--timeout=3m');
    await space.kubectl('wait', '--for=condition=Ready', `pod/${nameOf(pod)}`, '--timeout=3m');
  }
  await space.ready(CLUSTER);
  await kamaji.asRoot(({ auth }) => auth.userList());
}

async function rotateAuthority(
  space: Workspace,
  kamaji: KamajiStandIn,
  tenants: readonly ApiServerPods[],
): Promise<void> {
  const follow = async (): Promise<void> => {
    for (const tenant of tenants) await until('the CAs change', () => kamaji.reconcile(tenant));
    await kamaji.asRoot(({ auth }) => auth.userList());
    await rolledOut(tenants);
  };
  await rotate(space, CLUSTER, follow);
  await follow();
}

function rolledOut(tenants: readonly ApiServerPods[]): Promise<readonly string[]> {
  return Promise.all(tenants.map((tenant) => tenant.rolledOut()));
}
