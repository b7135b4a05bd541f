// Goal: a member that may not read a TLS file says how to fix that. Method: a process without
// root's power over files. A failure leaves a kubeadm user with a bare "permission denied".
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { PROGRAMS } from '../../support/programs.ts';
import { ServerProcess } from '../../support/server-process.ts';
import { CAN_RUN_UNPRIVILEGED, runUnprivileged } from '../../support/unprivileged.ts';

it.runIf(CAN_RUN_UNPRIVILEGED).each([
  ['https', 'peer.key', true],
  ['https', 'closed/peer.key', true],
  ['http', 'peer.key', true],
  ['https', 'missing.key', false],
])('with an %s listener and %s, advises on the owner: %s', (scheme, key, isAdvised) => {
  const cwd = mkdtempSync(join(tmpdir(), 'etcd-ts-unreadable-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'peer.crt'), '');
  writeFileSync(join(cwd, 'peer.key'), '', { mode: 0 });
  mkdirSync(join(cwd, 'closed'), 0o600);
  const flags = [
    `--listen-peer-urls=${scheme}://127.0.0.1:0`,
    '--listen-client-urls=http://127.0.0.1:0',
    '--advertise-client-urls=http://127.0.0.1:0',
    '--peer-cert-file=peer.crt',
    `--peer-key-file=${key}`,
  ];
  const { status, stderr } = runUnprivileged([process.execPath, PROGRAMS.etcd, ...flags], cwd);
  expect(status).toBe(1);
  expect(stderr).toContain(`${key}: ${isAdvised ? 'permission denied' : 'no such file'}`);
  expect(/runs as user \d+: .*chown.*runAsUser/.test(stderr)).toBe(isAdvised);
});

it('starts with missing TLS files that no listener needs, as etcd does', async () => {
  const flags = ['cert-file', 'key-file', 'trusted-ca-file'].map((name) => `--${name}=/missing`);
  const server = await ServerProcess.start(flags);
  onTestFinished(() => server.remove());
  await expect.poll(() => server.output).toContain('TLS is not in use');
});
