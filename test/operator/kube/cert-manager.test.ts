// Goal: cert-manager is asked for certificates, and may be installed later. Method: a server that
// speaks the API, first without Certificates. A failure means a cluster that waits for ever, or
// somebody else's Certificate overwritten.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { resolveSpec } from '../../../operator/api/defaults.ts';
import type { EtcdCluster } from '../../../operator/api/etcd-cluster.ts';
import { CertManager } from '../../../operator/kube/cert-manager.ts';
import { KubeApi } from '../../../operator/kube/kube-api.ts';
import { Rest } from '../../../operator/kube/rest.ts';
import type { ObservedRequest } from '../../../operator/model/cert-manager.ts';
import { buildRequests } from '../../../operator/specs/cert-manager.ts';
import { clusterContext } from '../../../operator/specs/context.ts';
import { FakeApiServer } from './fake-api-server.ts';
import { plainConnection } from './plain-connection.ts';

const CLUSTER: EtcdCluster = {
  apiVersion: 'etcd-ts.io/v1alpha1',
  kind: 'EtcdCluster',
  metadata: { name: 'main', namespace: 'db', uid: 'u1' },
  spec: { tls: { peer: { certManager: { issuerRef: { name: 'ours' } } } } },
};
const NAME = 'main-peer-issued';
const PATH = '/apis/cert-manager.io/v1/namespaces/db/certificates';
const [REQUEST] = buildRequests(
  clusterContext(CLUSTER, resolveSpec(CLUSTER.spec), '3.7.1', 'cluster.local'),
);

let server: FakeApiServer;
let certManager: CertManager;
let close: () => void;

beforeEach(async () => {
  server = new FakeApiServer();
  const connection = plainConnection(await server.start());
  close = connection.close;
  certManager = new CertManager(new KubeApi(new Rest(connection)));
});

afterEach(async () => {
  close();
  await server.stop();
});

async function look(): Promise<ObservedRequest | undefined> {
  return (await certManager.observe(CLUSTER, AbortSignal.timeout(60_000))).get(NAME);
}

async function apply(): Promise<void> {
  if (REQUEST === undefined) throw new Error('nothing is asked for');
  await certManager.apply(REQUEST, AbortSignal.timeout(60_000));
}

it('finds cert-manager when it appears, and tells what it says', async () => {
  expect(await look()).toEqual({ kind: 'notInstalled' });
  const resources = [{ name: 'certificates' }];
  server.put('/apis/cert-manager.io', { metadata: { name: 'v1' }, resources });
  expect(await look()).toEqual({ kind: 'missing' });
  await apply();
  expect(await look()).toMatchObject({ isOwn: true, problem: 'cert-manager has not answered yet' });
  const spec = server.objects.get(`${PATH}/${NAME}`)?.['spec'];
  expect(spec).toMatchObject({ issuerRef: { name: 'ours', kind: 'Issuer' }, secretName: NAME });
  const conditions = [{ type: 'Ready', status: 'True' }];
  const metadata = { name: NAME, ownerReferences: [{ uid: 'u1', controller: true }] };
  server.put(PATH, { metadata, spec, status: { conditions } });
  expect(await look()).toMatchObject({ isOwn: true, problem: '' });
});

it("leaves somebody else's Certificate alone", async () => {
  server.put(PATH, { metadata: { name: NAME } });
  expect(await look()).toMatchObject({ isOwn: false });
  await expect(apply()).rejects.toMatchObject({ isForeign: true });
});
