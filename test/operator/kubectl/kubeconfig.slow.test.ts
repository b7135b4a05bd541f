// Goal: the plugin acts on the server, in the namespace and as the user that kubectl would. Method:
// both get a table of lists, contexts and flags, and call API servers on loopback; kubectl is left
// out where it cannot be fetched. A failure means that a command may change the wrong cluster.

import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { createServer as createPlainServer, type RequestListener } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { dump } from 'js-yaml';
import { afterAll, describe, expect, it } from 'vitest';
import { kubernetesAssets } from '../../kubernetes/assets.ts';
import { ROOT } from '../../support/paths.ts';
import { PROGRAMS } from '../../support/programs.ts';
import { run } from '../../support/run.ts';

const TLS = join(ROOT, 'test/fixtures/tls');
const given = join(process.env['KUBEBUILDER_ASSETS'] ?? ROOT, 'kubectl');
const kubectl = fs.existsSync(given)
  ? given
  : await kubernetesAssets().then(
      (assets) => join(assets, 'kubectl'),
      () => undefined,
    );

const folder = fs.mkdtempSync(join(tmpdir(), 'kubeconfigs-'));
/** The site, the namespace and the identity of the last change. */
let changed: string | undefined;

const answer: RequestListener = ({ method, url = '', headers }, response) => {
  const [, site, namespace] = /^\/([a-z]*)\/?apis?\/.*namespaces\/([^/]+)/.exec(url) ?? [];
  const as = ['user', 'group', 'uid'].flatMap((part) => headers[`impersonate-${part}`] ?? []);
  const user = [headers.authorization?.replace('Bearer ', '') ?? 'nobody', ...as].join('+');
  if (method !== 'GET') changed = `${site || 'pod'} ${namespace} ${Buffer.from(user, 'latin1')}`;
  const status = {
    members: [{ name: 'main-a', healthy: true }],
    // A label this long does not resolve, and no name server is asked.
    endpoints: [`http://${'x'.repeat(64)}:1`],
  };
  const object = { metadata: { name: 'main', namespace, uid: 'u' }, spec: { replicas: 3 }, status };
  response.setHeader('content-type', 'application/json').end(JSON.stringify(object));
};
const [key, cert] = ['server.key', 'server.crt'].map((name) => fs.readFileSync(join(TLS, name)));
const servers = [createServer({ key, cert }, answer), createPlainServer(answer)];
await Promise.all(servers.map((server) => once(server.listen(0, '127.0.0.1'), 'listening')));
const [port, plainPort] = servers.map((server) => (server.address() as AddressInfo).port);

afterAll(() => {
  for (const server of servers) server.close().closeAllConnections();
  fs.rmSync(folder, { recursive: true });
});

function site(path: string, name = path, changes: Record<string, object> = {}) {
  const server = `https://127.0.0.1:${port}/${path}`;
  const cluster = { server, 'certificate-authority': join(TLS, 'ca.crt'), ...changes['cluster'] };
  const context = { cluster: name, user: name, namespace: `${path}-ns`, ...changes['context'] };
  return {
    'current-context': name,
    clusters: [{ name, cluster }],
    contexts: [{ name, context }],
    users: [{ name, user: changes['user'] ?? { token: `${path}-user` } }],
  };
}

const credential = JSON.stringify({
  apiVersion: 'client.authentication.k8s.io/v1beta1',
  kind: 'ExecCredential',
  status: { token: 'from-program' },
});
const exec = { apiVersion: 'client.authentication.k8s.io/v1beta1', command: './login' };
const relative = { 'certificate-authority': 'own.crt' };
const FILES: Readonly<Record<string, object | string | Buffer>> = {
  '.kube/config': site('home'),
  stage: site('stage'),
  prod: site('prod'),
  twin: site('twin', 'stage'),
  empty: '',
  comments: '# nothing yet\n',
  cleared: 'clusters: null\ncontexts: null\nusers: null\ncurrent-context: ""\n',
  broken: 'clusters: [',
  'picks-prod': { 'current-context': 'prod' },
  'picks-none': { 'current-context': 'none' },
  unchosen: { ...site('twin', 'prod'), 'current-context': '' },
  mixed: {
    'current-context': 'mixed',
    contexts: [{ name: 'mixed', context: { cluster: 'prod', user: 'stage' } }],
  },
  bare: { contexts: [{ name: 'stage', context: { cluster: 'stage' } }] },
  unfinished: { clusters: [{ name: 'x', cluster: {} }], contexts: [{ name: 'x', context: {} }] },
  appended: `${dump(site('stage'))}---\n${dump(site('prod'))}`,
  repeated: dump(site('stage')) + dump(site('prod')),
  dated: dump(site('stage', '2027-01-04')).replaceAll("'", ''),
  unindented: dump(site('stage')).replace('token: stage-user', '{token:\nstage-user}'),
  windows: Buffer.from(`\ufeff${dump(site('stage')).replaceAll('\n', '\r\n')}`, 'utf16le'),
  proxy: site('proxy', 'proxy', { cluster: { server: `http://127.0.0.1:${plainPort}/proxy` } }),
  posing: site('stage', 'stage', {
    user: { token: 't', as: 'josé', 'as-groups': ['дежурные'], 'as-uid': '7' },
  }),
  untrusted: site('stage', 'stage', { cluster: { 'certificate-authority': '' } }),
  'far/file': site('far', 'prod', { cluster: relative, user: { tokenFile: 'token' } }),
  'far/program': site('far', 'prod', { cluster: relative, user: { exec } }),
  'far/own.crt': fs.readFileSync(join(TLS, 'ca.crt')),
  'far/token': 'from-file\n',
  'far/login': `#!/bin/sh\necho '${credential}'\n`,
  'account/token': 'pod-user',
  'account/namespace': 'pod-ns',
  'account/ca.crt': fs.readFileSync(join(TLS, 'ca.crt')),
  'stranger/token': 'pod-user',
  'stranger/ca.crt': fs.readFileSync(join(TLS, 'stranger-ca.crt')),
  'bin/kubectl': '#!/bin/sh\necho "forwarding with $*" >&2\nexit 1\n',
};
for (const [name, content] of Object.entries(FILES)) {
  const isText = typeof content === 'string' || Buffer.isBuffer(content);
  fs.mkdirSync(dirname(join(folder, name)), { recursive: true });
  fs.writeFileSync(join(folder, name), isText ? content : dump(content), { mode: 0o700 });
}

const [STAGE, PROD] = ['stage stage-ns stage-user', 'prod prod-ns prod-user'];

/** KUBECONFIG, the flags, and where the change goes. */
type Row = readonly [string, string, string | undefined];

const TABLE: readonly Row[] = [
  ['', '', 'home home-ns home-user'],
  ['stage:prod', '', STAGE],
  ['prod:stage', '', PROD],
  ['stage:twin', '', STAGE],
  ['twin:stage', '', 'twin twin-ns twin-user'],
  [':gone::empty:comments:cleared:stage:stage:', '', STAGE],
  ['picks-prod:stage:prod', '', PROD],
  ['unchosen:prod', '', 'twin twin-ns twin-user'],
  ['mixed:stage:prod', '', 'prod default stage-user'],
  ['unfinished:stage', '', STAGE],
  ['appended', '', STAGE],
  ['repeated', '', PROD],
  ['dated:prod', '', STAGE],
  ['prod:dated', '--context=2027-01-04', STAGE],
  ['unindented', '', STAGE],
  ['windows', '', STAGE],
  ['proxy', '', 'proxy proxy-ns nobody'],
  ['posing', '', 'stage stage-ns t+josé+дежурные+7'],
  ['picks-prod:far/file', '', 'far far-ns from-file'],
  ['picks-prod:far/program', '', 'far far-ns from-program'],
  ['stage:prod', '--context=prod', PROD],
  ['stage:prod', '--context= --namespace= --kubeconfig=', STAGE],
  ['picks-none:prod', '--context prod -n other', 'prod other prod-user'],
  ['stage:broken', '--kubeconfig=prod', PROD],
  ['stage:prod', '--kubeconfig=stage --context=prod', undefined],
  ['stage', '--kubeconfig=gone', undefined],
  ['stage', '--kubeconfig=stage:prod', undefined],
  ['broken:prod', '', undefined],
  ['stage:far', '', undefined],
  ['picks-none:prod', '', undefined],
];

const IN_POD: readonly Row[] = [
  ['gone:empty', '', 'pod pod-ns pod-user'],
  ['stage', '', STAGE],
  ['mixed:stage:prod', '', 'prod pod-ns stage-user'],
];

/** `account` is the folder that the program gets as its Pod's service account. */
async function perform(program: readonly string[], list: string, flags: string, account?: string) {
  const pod = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: String(port) };
  const env = {
    ...{ HOME: folder, KUBECONFIG: list, PATH: `${folder}/bin:${process.env['PATH']}` },
    // In place of kubectl's default, localhost:8080.
    KUBERNETES_MASTER: `http://127.0.0.1:${plainPort}/default`,
    ...(account && pod),
  };
  const place = '/var/run/secrets/kubernetes.io/serviceaccount';
  const mount = `mount -t tmpfs none /var/run && mkdir -p ${place} && cp "$0"/* ${place} && exec "$@"`;
  const prefix = account ? ['unshare', '-rm', 'sh', '-c', mount, account] : [];
  const [file = '', ...args] = [...prefix, ...program, ...flags.split(' ').filter(Boolean)];
  changed = undefined;
  const { code, stderr } = await run(file, args, { cwd: folder, env, timeoutMs: 120_000 });
  return { changed, code, stderr };
}

const PLUGIN = [process.execPath, PROGRAMS.plugin];
const HIBERNATE = [...PLUGIN, 'hibernate', 'main'];
const canMount =
  spawnSync('unshare', ['-rm', 'mount', '-t', 'tmpfs', 'none', '/var/run']).status === 0;

describe.for([
  ['the plugin', HIBERNATE],
  ['kubectl', kubectl && [kubectl, 'create', 'configmap', 'main']],
] as const)('%s', ([_name, program]) => {
  it.runIf(program).each(TABLE)('with "%s" and "%s" changes %s', async (list, flags, wanted) => {
    const { changed, code, stderr } = await perform(program || [], list, flags);
    expect([changed, code === 0], stderr).toEqual([wanted, wanted !== undefined]);
  });

  it.runIf(program && canMount).each(IN_POD)('in a Pod with "%s"', async (list, flags, wanted) => {
    const { changed, stderr } = await perform(program || [], list, flags, 'account');
    expect(changed, stderr).toBe(wanted);
  });
});

it.each(['gone', 'empty', 'unchosen', 'unfinished --context=x'])(
  'the plugin has no default server for %s',
  async (words) => {
    const [list = '', flags = ''] = words.split(' ');
    expect((await perform(HIBERNATE, list, flags)).stderr).toMatch(/kubeconfig names/);
  },
);

it('the plugin verifies the server for a context without a user', async () => {
  expect((await perform(HIBERNATE, 'bare:stage', '')).changed).toBe('stage default nobody');
});

it('every command but those that only read names its context and namespace first', async () => {
  const help = await run(process.execPath, [PROGRAMS.plugin, '__complete', '']);
  const names = help.stdout.match(/^[a-z][-a-z]+/gm) ?? [];
  const quiet: string[] = [];
  for (const name of names.filter((each) => !['help', 'completion', 'takeover'].includes(each))) {
    // Nothing trusts this server, so each command ends with its first request.
    const { stderr } = await perform([...PLUGIN, name], 'untrusted', '-n db');
    if (!stderr.startsWith('using context "stage", namespace "db"\n')) quiet.push(name);
  }
  expect([quiet.sort(), names.includes('wake')]).toEqual([['logs', 'report', 'status'], true]);
});

it.runIf(canMount)('a Pod of another cluster does not call members by name', async () => {
  const { stderr } = await perform([...PLUGIN, 'run', 'main', 'version'], 'stage', '', 'stranger');
  expect(stderr).toContain('forwarding with --context=stage --namespace=stage-ns port-forward');
});
