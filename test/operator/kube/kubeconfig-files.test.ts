// Goal: the values of a kubeconfig are read as kubectl does, and errors keep its secrets.
// Method: files in a temporary folder. A failure means a refused file, or altered credentials.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { chooseTarget } from '../../../operator/kube/kubeconfig.ts';
import { readKubeconfigs } from '../../../operator/kube/kubeconfig-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'kubeconfig-files-'));
afterAll(() => rmSync(folder, { recursive: true }));

function targetOf(user: string, name = 'own') {
  const path = join(folder, 'config');
  const text = `apiVersion: v1
kind: Config
current-context: ${name}
contexts:
- {name: ${name}, context: {cluster: ${name}, user: ${name}}}
clusters:
- {name: 2020-02-02, cluster: {server: "https://other.invalid"}}
- {name: false, cluster: {server: "https://other.invalid"}}
- {name: ${name}, cluster: {server: "https://own.invalid"}}
users:
- name: ${name}
  user:
    ${user.replaceAll('\n', '\n    ')}
`;
  writeFileSync(path, text);
  return chooseTarget(readKubeconfigs(path));
}

const PEM = btoa('-----BEGIN CERTIFICATE-----');

it.each([
  ['script: |\n  echo [\n    b\nlist: [\na]', { script: 'echo [\n  b\n', list: ['a'] }],
  ['token: !!binary eA==', { token: 'x' }],
  [`client-key-data: !!binary ${PEM}`, { 'client-key-data': PEM }],
  ['token: x\ntoken: "y"', { token: 'y' }],
])('reads the user %j', (text, user) => {
  expect(targetOf(text).user).toEqual(user);
});

it.each(['2027-01-04', '2027-01-04T08:00:00Z', '123456789012', '1.5', '1234e567', 'true', 'no'])(
  'keeps the name %s',
  (name) => {
    const { context, cluster } = targetOf('token: x', name);
    expect([context, cluster['server']]).toEqual([name, 'https://own.invalid']);
  },
);

it.each(['token: *hunter2', 'token: !hunter2 x', 'token: hunter2: x', 'token: "hunter2"#comment'])(
  'refuses %j by its line, and does not quote it',
  async (text) => {
    const error = await (async () => targetOf(text))().catch((thrown) => thrown);
    expect(error.message).toMatch(/^error loading config file .*line 13/);
    expect(inspect(error)).not.toContain('hunter2');
  },
);
