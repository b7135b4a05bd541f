// Goal: the members of each spec.tls refuse what it says, and the operator can tell from outside.
// Method: real members with the flags that Pods get. A failure means a takeover that changes who
// may connect, or one that is held up for no reason.

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { resolveSpec } from '../../../operator/api/defaults.ts';
import type { EtcdCluster } from '../../../operator/api/etcd-cluster.ts';
import { tryAccess } from '../../../operator/member/try-access.ts';
import { clusterContext } from '../../../operator/specs/context.ts';
import { tlsArgs } from '../../../operator/specs/tls-files.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';

const fixture = (name: string): string =>
  readFileSync(new URL(`../../fixtures/tls/${name}`, import.meta.url), 'utf8');
const soon = (): AbortSignal => AbortSignal.timeout(120_000);
const as = (name: string) => ({
  ca: fixture('ca.crt'),
  cert: fixture(`${name}.crt`),
  key: fixture(`${name}.key`),
});

async function start(client: object, flags: readonly string[] = []): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'try-access-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const files = {
    'tls-server/ca.crt': 'ca.crt',
    'tls-server/tls.crt': 'server.crt',
    'tls-server/tls.key': 'server.key',
    'tls-client-crl/crl': 'revoked.crl',
  };
  for (const [path, name] of Object.entries(files)) {
    mkdirSync(join(folder, path, '..'), { recursive: true });
    writeFileSync(join(folder, path), fixture(name));
  }
  const spec = { tls: { client: { auto: true, ...client } } };
  const cluster = { metadata: { name: 'main' }, spec } as EtcdCluster;
  const args = tlsArgs(clusterContext(cluster, resolveSpec(spec), '3.7.1', 'cluster.local'));
  const own = args.map((arg) => arg.replace('/etc/etcd-tls', folder));
  const server = await ServerProcess.start([...own, ...flags, '--bcrypt-cost=4'], 'https');
  onTestFinished(() => server.remove());
  const url = `https://${server.endpoint}`;
  const admin = new EtcdClient({ endpoints: [url], tls: as('client'), ...PATIENT });
  onTestFinished(() => admin.close());
  await admin.auth.userAdd('root', 'secret');
  await admin.auth.userGrantRole('root', 'root');
  await admin.auth.enable();
  return url;
}

it.each([
  [{}, [], [true, false, false]],
  [{ ignoreCommonName: true }, [], [true, true, false]],
  [{ clientCertAuth: false }, ['--tls-min-version=TLS1.3'], [false, true, true]],
])('finds what %j with %j refuses', async (client, flags, [certificate, password, old]) => {
  const found = await tryAccess(await start(client, flags), as('client'), soon());
  expect(found).toEqual({ certificate, password, 'tls-version': old });
});

it('refuses a revoked certificate, which says nothing about other clients', async () => {
  const url = await start({ crlSecretRef: { name: 'pki', key: 'list' } });
  await expect(tryAccess(url, as('client-revoked'), AbortSignal.timeout(2_000))).rejects.toThrow();
  expect(await tryAccess(url, as('client'), soon())).toMatchObject({ certificate: true });
});
