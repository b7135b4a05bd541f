// Goal: in a Pod, requests go to the Service's address with the account's present credentials.
// A failure means an operator that does not start, or that is locked out when its token is renewed.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { podConnection } from '../../../operator/kube/own-pod.ts';

it.each([
  ['10.96.0.1', '443', 'https://10.96.0.1/'],
  ['fd00::1', '6443', 'https://[fd00::1]:6443/'],
  ['api.example', '6443', 'https://api.example:6443/'],
])('follows the files of the account, for the host %s', async (host, port, url) => {
  const account = mkdtempSync(join(tmpdir(), 'etcd-ts-account-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(account, { recursive: true });
  });
  vi.stubEnv('KUBERNETES_SERVICE_HOST', host);
  vi.stubEnv('KUBERNETES_SERVICE_PORT', port);
  writeFileSync(join(account, 'namespace'), 'team-a');
  const { server, namespace, requestOptions } = podConnection(account);
  expect([server.href, namespace]).toEqual([url, 'team-a']);
  for (const version of ['first', 'second']) {
    writeFileSync(join(account, 'token'), `${version}-token\n`);
    writeFileSync(join(account, 'ca.crt'), `${version}-ca`);
    expect(await requestOptions()).toMatchObject({
      ca: `${version}-ca`,
      headers: { Authorization: `Bearer ${version}-token` },
    });
  }
});
