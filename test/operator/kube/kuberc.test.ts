// The plugin runs only the sign-in programs that kubectl's preferences allow. A failure lets a
// kubeconfig run a forbidden program, or locks a person out.
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SignIn } from '../../../operator/kube/sign-in.ts';

const home = fs.mkdtempSync(join(tmpdir(), 'kuberc-'));
const apiVersion = 'client.authentication.k8s.io/v1';
for (const token of ['bin', 'other']) {
  const answer = JSON.stringify({ apiVersion, status: { token } });
  fs.mkdirSync(join(home, token));
  fs.writeFileSync(join(home, token, 'login'), `#!/bin/sh\necho '${answer}'`, { mode: 0o700 });
}
fs.mkdirSync(join(home, '.kube'));
const [LOGIN, OTHER] = [join(home, 'bin/login'), join(home, 'other/login')];
const DENY = 'credentialPluginPolicy: DenyAll';
const list = (entry: string): string => `credentialPluginAllowlist: [{ ${entry} }]`;
const only = (entry: string): string => `credentialPluginPolicy: Allowlist\n${list(entry)}`;

beforeEach(() => {
  vi.stubEnv('HOME', home).stubEnv('PATH', join(home, 'bin')).stubEnv('KUBERC', undefined);
});
afterEach(() => void vi.unstubAllEnvs());
afterAll(() => fs.rmSync(home, { recursive: true }));

/** The folder of the program that ran, or the error. */
function outcome(kuberc: string, fields: object, isAttended = true): Promise<unknown> {
  fs.writeFileSync(join(home, '.kube/kuberc'), kuberc);
  const user = { exec: { apiVersion, interactiveMode: 'Never', ...fields } };
  const target = { user, cluster: {} };
  const signIn = new SignIn({ target, isAttended, kubectlFlags: [], readUser: () => user });
  return signIn.credential().then(({ token }) => token, String);
}

it.each([
  ['', 'login', /^bin$/],
  ['credentialPluginPolicy: AllowAll', OTHER, /^other$/],
  [DENY, 'login', /the policy is DenyAll/],
  ['credentialPluginPolicy: allowall', 'login', /the policy is allowall/],
  [only('command: login'), 'login', /^bin$/],
  [only('name: login'), LOGIN, /^bin$/],
  [only(`command: ${LOGIN}`), 'login', /^bin$/],
  [only('command: login'), OTHER, /not in the allowlist/],
  [only('command: missing'), 'absent', /not installed/],
  [list('command: login'), 'login', /not the policy Allowlist/],
  ['credentialPluginPolicy: [', 'login', /error loading kuberc/],
])('judges %j for %s', async (kuberc, command, wanted) => {
  expect(await outcome(kuberc, { command })).toMatch(wanted);
});

it("runs the allowed program although the kubeconfig's PATH leads to another", async () => {
  const env = [{ name: 'PATH', value: join(home, 'other') }];
  expect(await outcome(only('command: login'), { command: 'login', env })).toBe('bin');
});

it('follows KUBERC, and leaves the operator alone', async () => {
  expect(await outcome(DENY, { command: 'login' }, false)).toBe('bin');
  vi.stubEnv('KUBERC', 'off');
  expect(await outcome(DENY, { command: 'login' })).toBe('bin');
  vi.stubEnv('KUBERC', join(home, 'missing'));
  expect(await outcome('', { command: 'login' })).toMatch(/error loading kuberc/);
});
