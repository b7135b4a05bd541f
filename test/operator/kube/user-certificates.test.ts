// Goal: with every source of certificates, an EtcdUser's Secret has one that members accept, also
// in each step of a CA rotation, or its status says what is missing. Method: user-bench.ts, and a
// real member. A failure means a program that cannot connect.
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { userRequestName } from '../../../operator/api/etcd-user.ts';
import { acceptedBy, fingerprintsOf } from '../../../operator/certificates/inspect.ts';
import type { KeyPair } from '../../../operator/certificates/issue.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';
import { DAY_MS, filesOf, newAuthority, sign, UserBench } from './user-bench.ts';

const SOURCES = {
  auto: { auto: true },
  secretRef: { secretRef: { name: 'mine' } },
  certManager: { certManager: { issuerRef: { name: 'company' } } },
};

let bench: UserBench;
let authority: KeyPair;
/** The spec that the stand-in for cert-manager answered last. */
let answered: string | undefined;

beforeEach(async () => {
  bench = await UserBench.start();
  bench.server.put('/apis/cert-manager.io', {
    metadata: { name: 'v1' },
    resources: [{ name: 'certificates' }],
  });
  answered = undefined;
});

async function begin(client, first?: KeyPair): Promise<void> {
  bench.cluster.spec = { tls: { client } };
  bench.cluster.status = { clusterID: 'a', encrypted: ['client'] };
  setSigner(first ?? (await newAuthority()));
  await bench.setServer(authority);
}

function setSigner(next: KeyPair): void {
  authority = next;
  bench.setAuthority(next);
  bench.edit('mine', { 'ca.crt': next.certificate, 'ca.key': next.key });
}

function request() {
  const name = userRequestName(bench.userOf({}));
  return bench.server.objects.get(`/apis/cert-manager.io/v1/namespaces/db/certificates/${name}`);
}

/** Reconciles with a cert-manager that issues whenever a Certificate's spec changes. */
async function settle(spec = {}): Promise<X509Certificate> {
  await bench.reconcile(spec);
  const wanted = request()?.spec;
  if (wanted !== undefined && JSON.stringify(wanted) !== answered) {
    answered = JSON.stringify(wanted);
    const lifetimeMs = Number.parseFloat(wanted.duration) * 3_600_000;
    // The server of this test keeps a field that an apply leaves out.
    const commonName = wanted.uris === undefined ? wanted.commonName : '';
    const pair = await sign(authority, { commonName, lifetimeMs });
    bench.edit(wanted.secretName, filesOf(pair, [authority]));
  }
  expect((await bench.reconcile(spec)).at(-1)).toBe('UserReady');
  return new X509Certificate(bench.stored()['tls.crt']);
}

describe.each(Object.entries(SOURCES))('with %s', (_name, source) => {
  it.each([{}, { clientCertAuth: false }, { ignoreCommonName: true }])(
    'has a certificate and a password with %j',
    async (mode) => {
      await begin({ ...source, ...mode });
      expect((await settle()).subject).toBe('CN=ada');
      expect(bench.stored()).toMatchObject({ 'ca.crt': authority.certificate, username: 'ada' });
    },
  );

  it('has no certificate that the peer port would accept', async () => {
    await begin(source);
    bench.cluster.spec.tls.peer = { secretRef: { name: 'mine' } };
    bench.edit('main-peer-tls', bench.stored('main-server-tls'));
    expect((await bench.reconcile()).at(-1)).toBe('CertificateMissing');
    expect(bench.message).toContain('the peer port trusts the CA of clients');
    expect([bench.object()?.data['tls.key'], request()]).toEqual([undefined, undefined]);
    const [shared, other] = [bench.stored('main-peer-tls'), await newAuthority('peers')];
    bench.edit('main-peer-tls', filesOf(await sign(other, {}), [other]));
    await settle();
    bench.edit('main-peer-tls', shared);
    expect(await bench.reconcile()).toEqual(['CertificateMissing']);

    // A rotation to a CA of the clients' own, while both ports still trust the shared one.
    const old = authority;
    setSigner(await newAuthority('new'));
    await bench.setServer(authority, [authority, old]);
    bench.cluster.status.caRotation = { phase: 'Reissue' };
    expect((await settle()).issuer).toBe('CN=new');
  });

  it('has the files before the endpoint changes to TLS, and no expiry after it changes back', async () => {
    await begin(source);
    bench.cluster.status.encrypted = [];
    await settle();
    expect(bench.stored().endpoints).toMatch(/^http:/);
    expect(bench.status.expires).toBeDefined();
    bench.cluster.spec = { tls: { client: { enabled: false } } };
    expect(await bench.reconcile()).toEqual(['UserReady']);
    expect(bench.status.expires).toBeUndefined();
  });

  it('renews once for a request, a duration, or a certificate without a name', async () => {
    await begin(source);
    const first = await settle();
    bench.annotations = { 'etcd-ts.io/renew': 'now' };
    const second = await settle();
    expect(second.serialNumber).not.toBe(first.serialNumber);
    expect((await settle()).serialNumber).toBe(second.serialNumber);
    const brief = await settle({ certificate: { duration: '24h' } });
    expect((Date.parse(brief.validTo) - Date.now()) / DAY_MS).toBeCloseTo(1, 2);
    expect((await settle({ certificate: { omitCommonName: true } })).subject).toBe('O=etcd-ts');
  });

  it('follows each step of a rotation, and never runs ahead of it', async () => {
    await begin(source);
    await settle();
    const old = authority;
    const steps = [];
    const look = async (phase?: string): Promise<void> => {
      bench.cluster.status.caRotation = phase && { phase };
      const { issuer } = await settle();
      expect(bench.stored()['ca.crt']).toBe(bench.stored('main-server-tls')['ca.crt']);
      steps.push(issuer);
    };
    setSigner(await newAuthority('new'));
    await look();
    await bench.setServer(old, [authority, old]);
    await look();
    await look('Overlap');
    // Except with secretRef, members keep their certificate until no client has the old CA.
    if ('secretRef' in source) await bench.setServer(authority, [authority, old]);
    else await bench.setCaller(authority, [authority, old]);
    await look('Reissue');
    await bench.setServer(authority);
    await look('Retire');
    expect(steps).toEqual(['CN=ca', 'CN=ca', 'CN=ca', 'CN=new', 'CN=new']);
  });

  it('issues once for a user that is created in Overlap', async () => {
    await begin(source);
    const old = authority;
    setSigner(await newAuthority('new'));
    await bench.setServer(old, [authority, old]);
    bench.cluster.status.caRotation = { phase: 'Overlap' };
    await settle();
    expect(await bench.reconcile()).toEqual(['UserReady']);
  });
});

it("waits for cert-manager with its message, and deletes cert-manager's Secret with the user", async () => {
  await begin(SOURCES.certManager);
  expect(await bench.reconcile()).toEqual(['CertificateRequested', 'CertificateMissing']);
  expect(bench.message).toMatch(/Certificate main-user-\w+: cert-manager has not answered yet$/);
  expect(bench.object()).toBeUndefined();
  await settle();
  const { ownerReferences } = bench.object(request().spec.secretName).metadata;
  expect(ownerReferences).toMatchObject([{ uid: 'uid-ada', controller: false }]);
});

it('says what is missing without the key of a CA, and accepts a certificate instead', async () => {
  await begin(SOURCES.secretRef);
  bench.edit('mine', { 'ca.key': (await newAuthority()).key });
  expect(await bench.reconcile()).toEqual(['SecretCreated', 'CertificateMissing']);
  expect(bench.message).toContain('Secret mine has a ca.key that is not');
  delete bench.object('mine').data['ca.key'];
  await bench.reconcile();
  expect(bench.message).toBe(
    'Secret ada-etcd: it has no tls.crt; Secret mine has no ca.key to sign one with. Either add the key of a CA in its ca.crt as ca.key, or add tls.crt and tls.key for the common name ada to the Secret ada-etcd',
  );
  bench.cluster.spec.tls.client = { ...SOURCES.secretRef, clientCertAuth: false };
  expect(await bench.reconcile()).toEqual(['UserReady']);
  bench.cluster.spec.tls.client = SOURCES.secretRef;
  bench.edit('ada-etcd', filesOf(await sign(authority, { commonName: 'root' }), [authority]));
  expect(await bench.reconcile()).toEqual(['CertificateMissing']);
  expect(bench.message).toContain('has the common name "root"');
  bench.edit('ada-etcd', filesOf(await sign(authority, { commonName: 'ada' }), [authority]));
  expect(await bench.reconcile()).toEqual(['UserReady']);
  expect(await bench.reconcile({}, Date.now() + 901 * DAY_MS)).toEqual(['CertificateMissing']);
});

it('a user of release 0.7.0 with its own certificate gets a Secret to put it in', async () => {
  await begin(SOURCES.secretRef);
  delete bench.object('mine').data['ca.key'];
  bench.account = { roles: ['ada'], permissions: [], hasNoPassword: true };
  await bench.reconcile();
  // The API server refuses the other types without their keys.
  expect([bench.object().type, bench.stored().password]).toEqual(['Opaque', undefined]);
});

it('knows a CA that was renewed with its key, and one below a CA of the peers', async () => {
  const [root, other] = [await newAuthority('root'), await newAuthority('other')];
  const below = await sign(root, { commonName: 'below', uses: ['sign'] });
  const folder = mkdtempSync(join(tmpdir(), 'renewed-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'key'), root.key);
  const args = ['req', '-x509', '-key', join(folder, 'key'), '-subj', '/CN=root'];
  const renewed = execFileSync('openssl', args, { encoding: 'utf8' });
  const bundle = [other.certificate, below.certificate, renewed].join('');
  expect(acceptedBy(root.certificate, bundle)).toEqual(fingerprintsOf(bundle).slice(1));
});

it("signs with OpenSSL's RSA CA, and a member lets both kinds of certificate in", async () => {
  const command = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=company -keyout - -out -';
  const pem = execFileSync('openssl', command.split(' '), { encoding: 'utf8', stdio: 'pipe' });
  const [key, certificate] = pem.split(/(?=-----BEGIN CERT)/);
  await begin(SOURCES.secretRef, { key, certificate });
  const folder = mkdtempSync(join(tmpdir(), 'user-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const flags = { 'cert-file': 'tls.crt', 'key-file': 'tls.key', 'trusted-ca-file': 'ca.crt' };
  const args = Object.entries(flags).map(([flag, name]) => {
    writeFileSync(join(folder, name), bench.stored('main-server-tls')[name]);
    return `--${flag}=${join(folder, name)}`;
  });
  const member = await ServerProcess.start([...args, '--client-cert-auth'], 'https');
  onTestFinished(() => member.remove());
  for (const omitCommonName of [false, true]) {
    await settle({ certificate: { omitCommonName } });
    const data = bench.stored();
    const tls = { ca: data['ca.crt'], cert: data['tls.crt'], key: data['tls.key'] };
    const client = new EtcdClient({ endpoints: [`https://${member.endpoint}`], tls, ...PATIENT });
    onTestFinished(() => client.close());
    await client.kv.put('a', '1');
  }
});

it('reports a renewal by a CA that members do not trust yet, and delivers it once they do', async () => {
  await begin(SOURCES.certManager);
  await settle();
  const next = await newAuthority('next');
  const pair = await sign(next, { commonName: 'ada' });
  bench.edit(request().spec.secretName, filesOf(pair, [next]));
  expect(await bench.reconcile()).toEqual(['UserReady']);
  const dueMs = Date.now() + 70 * DAY_MS;
  expect(await bench.reconcile({}, dueMs)).toEqual(['IssuerChanged']);
  await bench.setServer(authority, [authority, next]);
  await bench.reconcile({}, dueMs);
  expect(bench.stored()['tls.crt']).toBe(pair.certificate);
});
