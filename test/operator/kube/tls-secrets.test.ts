// Goal: Secrets are made, renewed and read by name, and no key leaves the edge but for a call.
// Method: a server that speaks the API. A failure means a cluster without certificates, somebody
// else's Secret overwritten, or a key where it can be seen.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { resolveSpec } from '../../../operator/api/defaults.ts';
import type { EtcdCluster } from '../../../operator/api/etcd-cluster.ts';
import { issueCertificate } from '../../../operator/certificates/issue.ts';
import { KubeApi } from '../../../operator/kube/kube-api.ts';
import { Rest } from '../../../operator/kube/rest.ts';
import { TlsSecrets } from '../../../operator/kube/tls-secrets.ts';
import type { CertificateTemplate, PresentSecret } from '../../../operator/model/secrets.ts';
import { buildCertificates, buildCopies } from '../../../operator/specs/certificates.ts';
import { clusterContext } from '../../../operator/specs/context.ts';
import { FakeApiServer } from './fake-api-server.ts';
import { plainConnection } from './plain-connection.ts';

const SECRETS = '/api/v1/namespaces/db/secrets';
const CLUSTER: EtcdCluster = {
  apiVersion: 'etcd-ts.io/v1alpha1',
  kind: 'EtcdCluster',
  metadata: { name: 'main', namespace: 'db', uid: 'u1' },
  spec: { tls: { client: { auto: true } } },
};
const TEMPLATES = buildCertificates(
  clusterContext(CLUSTER, resolveSpec(CLUSTER.spec), '3.7.1', 'cluster.local'),
);

let server: FakeApiServer;
let secrets: TlsSecrets;
let close: () => void;

beforeEach(async () => {
  server = new FakeApiServer();
  const connection = plainConnection(await server.start());
  close = connection.close;
  secrets = new TlsSecrets(new KubeApi(new Rest(connection)));
});

afterEach(async () => {
  close();
  await server.stop();
});

function soon(): AbortSignal {
  return AbortSignal.timeout(60_000);
}

function template(name: string): CertificateTemplate {
  const found = TEMPLATES.find(({ metadata }) => metadata.name === name);
  if (found === undefined) throw new Error(`no template for ${name}`);
  return found;
}

type Details = Omit<Parameters<TlsSecrets['issue']>[0], 'kind' | 'template'>;

async function issue(name: string, rest: Details = {}): Promise<void> {
  await secrets.issue({ kind: 'issueCertificate', template: template(name), ...rest }, soon());
}

async function issueAll(): Promise<void> {
  for (const { metadata } of TEMPLATES) await issue(metadata.name);
}

it('does not show a new cluster the deleted Secrets of an earlier one', async () => {
  await issueAll();
  server.remove(`${SECRETS}/main-client-ca`);
  const again = { ...CLUSTER, metadata: { ...CLUSTER.metadata, uid: 'u2' } };
  const seen = await secrets.observe(again, soon());
  expect(seen.get('main-client-ca')).toEqual({ kind: 'missing' });
  expect(seen.get('main-server-tls')).toMatchObject({ kind: 'present', isOwn: false });
});

it('makes what is missing, owned by the cluster, and tells facts without a key', async () => {
  expect((await secrets.observe(CLUSTER, soon())).get('main-server-tls')).toEqual({
    kind: 'missing',
  });
  await issueAll();
  const seen = await secrets.observe(CLUSTER, soon());
  const [authority, member] = [seen.get('main-client-ca'), seen.get('main-server-tls')];
  if (authority?.kind !== 'present' || member?.kind !== 'present') throw new Error('missing');
  expect(member).toMatchObject({ isOwn: true });
  expect(member.trusted).toEqual([authority.certificate?.fingerprint]);
  expect(member.certificate?.names).toContain('*.main-peers.db.svc');
  expect(JSON.stringify([...seen])).not.toContain('PRIVATE');
  expect(secrets.materialOf('db/main-client-tls')?.key).toContain('PRIVATE KEY');
});

it('trusts a new authority beside the old one, with the certificate there is', async () => {
  await issueAll();
  const before = (await secrets.observe(CLUSTER, soon())).get('main-server-tls');
  if (before?.kind !== 'present') throw new Error('missing');
  server.remove(`${SECRETS}/main-client-ca`);
  await issue('main-client-ca');
  await issue('main-server-tls', { uid: before.uid, isTrustOnly: true });
  const after = (await secrets.observe(CLUSTER, soon())).get('main-server-tls');
  if (after?.kind !== 'present') throw new Error('missing');
  expect(after.certificate).toEqual(before.certificate);
  expect(after.trusted).toHaveLength(2);
  expect(after.trusted).toContain(before.trusted[0]);
});

it('forgets an authority, and brings it back', async () => {
  await issueAll();
  const name = 'main-server-tls';
  const look = async (): Promise<PresentSecret> => {
    const seen = (await secrets.observe(CLUSTER, soon())).get(name);
    if (seen?.kind !== 'present') throw new Error('missing');
    return seen;
  };
  const { trusted: old, uid } = await look();
  server.remove(`${SECRETS}/main-client-ca`);
  await issue('main-client-ca');
  await issue(name, { uid, isTrustOnly: true });
  await issue(name, { uid });
  await issue(name, { uid, isTrustOnly: true, others: 'dropped' });
  const alone = await look();
  expect(alone.trusted).toEqual([alone.certificate?.signer]);
  expect(alone.former).toContain(old[0]);
  await issue(name, { uid, isTrustOnly: true, others: 'restored' });
  expect((await look()).trusted).toEqual([...alone.trusted, ...old]);
});

/** The Secret of a user, with an authority of its own. */
async function bring(): Promise<void> {
  const given = { metadata: { name: 'mine' }, names: [], lifetimeMs: 3_600_000 };
  const sign = { ...given, commonName: 'my authority', uses: ['sign'] } as const;
  const authority = await issueCertificate(sign, undefined, Date.now());
  const serve = { ...given, commonName: 'etcd', uses: ['serverAuth'] } as const;
  const { certificate, key } = await issueCertificate(serve, authority, Date.now());
  const files = { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': authority.certificate };
  const data = Object.entries(files).map(([name, text]) => [name, btoa(text)]);
  server.put(SECRETS, { metadata: { name: 'mine' }, data: Object.fromEntries(data) });
}

it("copies a user's certificate, and trusts the authority before beside the new one", async () => {
  const tls = { client: { secretRef: { name: 'mine' } } };
  const cluster = { ...CLUSTER, spec: { tls } };
  const context = clusterContext(cluster, resolveSpec(cluster.spec), '3.7.1', 'cluster.local');
  const [copy] = buildCopies(context);
  if (copy === undefined) throw new Error('no copy');
  const look = async (name: string): Promise<PresentSecret> => {
    const seen = (await secrets.observe(cluster, soon())).get(name);
    if (seen?.kind !== 'present') throw new Error('missing');
    return seen;
  };
  await bring();
  await secrets.issue({ kind: 'issueCertificate', template: copy }, soon());
  const first = await look('main-server-tls');
  expect(first).toMatchObject({ isOwn: true, certificate: (await look('mine')).certificate });
  await bring();
  const { uid } = first;
  await secrets.issue({ kind: 'issueCertificate', template: copy, uid }, soon());
  const second = await look('main-server-tls');
  expect(second.certificate?.fingerprint).not.toBe(first.certificate?.fingerprint);
  expect(second.trusted).toEqual([second.certificate?.signer, ...first.trusted]);
});

it('never writes over a Secret that is not the one that was seen', async () => {
  await issue('main-client-ca');
  server.put(SECRETS, { kind: 'Secret', metadata: { name: 'main-server-tls' }, data: {} });
  await expect(issue('main-server-tls')).rejects.toMatchObject({ isConflict: true });
  await expect(issue('main-server-tls', { uid: 'other' })).rejects.toMatchObject({
    isConflict: true,
  });
  const seen = (await secrets.observe(CLUSTER, soon())).get('main-server-tls');
  expect(seen).toMatchObject({ isOwn: false, problem: 'it has no tls.crt' });
});

it('believes what it has read while the server is away, and says what it cannot read', async () => {
  await issueAll();
  server.holding = () => Promise.resolve(403);
  const known = (await secrets.observe(CLUSTER, soon())).get('main-server-tls');
  expect(known).toMatchObject({ kind: 'present' });
  const mine = { ...CLUSTER, spec: { tls: { client: { secretRef: { name: 'mine' } } } } };
  const unknown = (await secrets.observe(mine, soon())).get('mine');
  expect(unknown).toMatchObject({ kind: 'unknown' });
});
