// A cluster with TLS and users in a namespace whose quota has no spare room: Helm, scaling, a roll
// and a long drain. An EtcdUser writes throughout, and no write or intact member may be lost.
import assert from 'node:assert/strict';
import { EtcdClient } from '../../client/client.ts';
import type { Tally } from '../support/tally.ts';
import { delay, until } from '../support/until.ts';
import { check } from './check.ts';
import { NAME, quoted, sh } from './shell.ts';

const NAMESPACE = 'etcd-ts-platform';
/** Three times the replacement.unhealthyAfter that is set for the drain. */
const DRAIN_MS = 180_000;
const VALUES = {
  tls: { client: { auto: true }, peer: { auto: true } },
  auth: { enabled: true },
  service: { type: 'NodePort' },
  resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { memory: '512Mi' } },
};
const USER = {
  apiVersion: 'etcd-ts.io/v1alpha1',
  kind: 'EtcdUser',
  metadata: { name: 'shop' },
  spec: { clusterName: 'main', permissions: [{ prefix: 'shop/' }] },
};

export async function runPlatform(tally: Tally): Promise<void> {
  const removal = `kubectl delete namespace ${NAMESPACE} --ignore-not-found`;
  await sh(`kind export kubeconfig --name ${NAME}\n${removal}`);
  if (!(await check(tally, 'helm install with TLS and users, under an exact quota', install)))
    return;
  const writer = await startWriter();
  try {
    for (const [name, change] of Object.entries(CHANGES)) {
      await check(tally, name, async () => {
        const volumes = await uidsOf('pvc,etcdmembers');
        await change(writer.verify);
        await writer.verify();
        // A scale-in may remove old members, to even out the zones.
        if (change !== scale) assert.deepEqual(await uidsOf('pvc,etcdmembers'), volumes);
      });
    }
    await tally.run('no write is lost', writer.verify);
  } finally {
    await writer.stop();
  }
  await sh(removal);
}

const CHANGES = {
  'helm test': helmTest,
  'from 3 to 5 to 3 members': scale,
  'a roll without room for a fourth Pod': roll,
  'a long drain keeps the member of the node': drain,
};

async function install(): Promise<void> {
  await sh(`kubectl create namespace ${NAMESPACE}`);
  await setQuota(3);
  await sh(`helm -n ${NAMESPACE} install main charts/etcd-ts-cluster -f - ${input(VALUES)}`);
  await ready(3);
  await kubectl(`apply -f - ${input(USER)}`);
  await kubectl('wait --for=condition=Ready --timeout=2m etcduser/shop');
}

async function helmTest(): Promise<void> {
  await setQuota(4);
  await sh(`helm -n ${NAMESPACE} test main`);
  await setQuota(3);
}

async function scale(): Promise<void> {
  const before = await uidsOf('pvc,etcdmembers');
  await kubectl('scale etcdcluster/main --replicas=5');
  await progressing(/exceeded quota: exact/);
  await setQuota(5);
  await ready(5);
  const five = await uidsOf('pvc,etcdmembers');
  await kubectl('scale etcdcluster/main --replicas=3');
  await ready(3);
  await setQuota(3);
  for (const uid of [...before, ...(await uidsOf('pvc,etcdmembers'))]) assert(five.includes(uid));
}

async function roll(): Promise<void> {
  const before = await uidsOf('pods');
  await patch({ options: { snapshotCount: 5_000 } });
  await ready(3);
  for (const uid of await uidsOf('pods')) assert(!before.includes(uid));
}

async function drain(verify: () => Promise<unknown>): Promise<void> {
  const nodes = async () => (await get('pods')).items.map(({ spec }) => spec.nodeName);
  const [node] = await nodes();
  await patch({ replacement: { unhealthyAfter: '1m' } });
  try {
    await kubectl(`drain ${node} --ignore-daemonsets --delete-emptydir-data --timeout=3m`);
    await progressing(/is cordoned.*is not replaced/);
    await delay(DRAIN_MS);
    await progressing(/is cordoned.*is not replaced/);
    await verify();
  } finally {
    await kubectl(`uncordon ${node}`);
  }
  await ready(3);
  assert.equal(new Set(await nodes()).size, 3);
}

/** Writes through the node port of the control plane, which is never drained. */
async function startWriter() {
  const { data } = await get('secret/shop-etcd');
  const [ca, cert, key] = ['ca.crt', 'tls.crt', 'tls.key'].map((name) => atob(data[name]));
  const [{ address }] = (await get(`node/${NAME}-control-plane`)).status.addresses;
  const [{ nodePort }] = (await get('service/main-client')).spec.ports;
  const client = new EtcdClient({
    endpoints: [`https://${address}:${nodePort}`],
    tls: { ca, cert, key, serverName: 'localhost' },
  });
  const acknowledged: string[] = [];
  let [failures, isStopped] = [0, false];
  const writing = (async () => {
    for (let count = 0; !isStopped; count++) {
      await client.kv.put(`shop/${count}`, '').then(
        () => acknowledged.push(`shop/${count}`),
        () => failures++,
      );
      await delay(200);
    }
  })();
  return {
    verify: async (): Promise<string> => {
      const keys = [...acknowledged];
      await until('another write is acknowledged', () => acknowledged.length > keys.length);
      const { kvs } = await until('a read', () => client.kv.get('shop/', { prefix: true }));
      const stored = new Set(kvs.map((each) => Buffer.from(each.key).toString()));
      for (const each of keys) assert(stored.has(each), `${each} is lost`);
      return `${keys.length} acknowledged, ${failures} failed`;
    },
    stop: async (): Promise<void> => {
      isStopped = true;
      client.close();
      await writing;
    },
  };
}

async function setQuota(pods: number): Promise<void> {
  const hard = {
    pods,
    persistentvolumeclaims: pods,
    'requests.cpu': `${100 * pods}m`,
    'requests.memory': `${128 * pods}Mi`,
    'limits.memory': `${512 * pods}Mi`,
  };
  const quota = { apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'exact' } };
  await kubectl(`apply -f - ${input({ ...quota, spec: { hard } })}`);
  await kubectl(`wait --for=jsonpath={.status.hard.pods}=${pods} --timeout=2m quota/exact`);
}

function ready(replicas: number): Promise<unknown> {
  return awaitStatus(`${replicas} members are ready`, async (conditions) => {
    assert.equal(conditions.Ready.status, 'True', conditions.Progressing.message);
    assert.equal((await uidsOf('pods,pvc,etcdmembers')).length, 3 * replicas);
  });
}

function progressing(message: RegExp): Promise<unknown> {
  return awaitStatus('Progressing', ({ Progressing }) =>
    assert.match(Progressing.message, message),
  );
}

function awaitStatus(name: string, expect: (conditions) => unknown): Promise<unknown> {
  const poll = async (): Promise<true> => {
    await delay(3_000);
    const { metadata, status } = await get('etcdcluster/main');
    assert.equal(status.observedGeneration, metadata.generation);
    await expect(Object.fromEntries(status.conditions.map((each) => [each.type, each])));
    return true;
  };
  return until(name, poll, 300_000);
}

function patch(spec: object): Promise<string> {
  return kubectl(`patch etcdcluster/main --type=merge -p ${quoted(JSON.stringify({ spec }))}`);
}

async function uidsOf(kinds: string): Promise<readonly string[]> {
  return (await get(kinds)).items.map(({ metadata }) => metadata.uid);
}

async function get(objects: string) {
  return JSON.parse(await kubectl(`get ${objects} -o json`));
}

function kubectl(command: string): Promise<string> {
  return sh(`kubectl -n ${NAMESPACE} ${command}`);
}

function input(value: object): string {
  return `<<<${quoted(JSON.stringify(value))}`;
}
