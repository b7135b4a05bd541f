// Goal: the plugin signs in and connects in every way that a kubeconfig offers, as kubectl does.
// Method: both get each row of a table, and call an API server and proxies on loopback, which
// record who came and how. A failure means a person who is locked out, or who acts as someone else.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import {
  createServer as createPlainServer,
  type IncomingMessage,
  type RequestListener,
} from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, createServer as createTcpServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { afterAll, describe, expect, it } from 'vitest';
import { proxyUrlOf } from '../../../operator/kube/api-proxy.ts';
import { openConnection } from '../../../operator/kube/connection.ts';
import { Rest } from '../../../operator/kube/rest.ts';
import { kubernetesAssets } from '../../kubernetes/assets.ts';
import { makeCa, makeLeaf } from '../../support/certificates.ts';
import { PROGRAMS } from '../../support/programs.ts';

const kubectl = join(await kubernetesAssets(), 'kubectl');
const folder = fs.mkdtempSync(join(tmpdir(), 'sign-in-'));
function write(name: string, text: string): string {
  fs.writeFileSync(join(folder, name), text, { mode: 0o700 });
  return join(folder, name);
}

/** Only the proxies lead to this name. */
const HOST = 'api.localhost';
const root = makeCa();
const ca = makeCa(root);
const own = makeLeaf(ca, { names: ['127.0.0.1', 'localhost', HOST] });
const alice = makeLeaf(root, { name: 'alice' });
const jwt = (exp: number): string =>
  `e30.${Buffer.from(JSON.stringify({ exp })).toString('base64url')}.x`;
const [VALID, RENEWED] = [jwt(4e9), jwt(4e9 + 1)];

/** Who made each request, and the proxies that were used. */
const seen = new Set<string>();

function identityOf({ headers, socket }: IncomingMessage): string {
  const [scheme, secret = ''] = headers.authorization?.split(' ') ?? [];
  const name = (socket as TLSSocket).getPeerCertificate?.().subject?.CN;
  const posed = Object.entries(headers).filter(([key]) => key.startsWith('impersonate-'));
  const parts = posed.map(([key, value]) => `${decodeURIComponent(key.slice(12))}=${value}`).sort();
  return (
    [name, scheme === 'Basic' ? atob(secret) : secret, ...parts].filter(Boolean).join(' ') ||
    'nobody'
  );
}

const answer: RequestListener = (request, response) => {
  const issuer = `https://127.0.0.1:${port}/oidc`;
  const status = {
    members: [
      { name: 'main-a', healthy: true, role: 'Leader', phase: 'Ready', id: '1', version: '3.7.1' },
    ],
    endpoints: ['http://main:1'],
  };
  const cluster = { metadata: { name: 'main', uid: 'u' }, spec: { replicas: 3 }, status };
  const tokens = { access_token: 'a', id_token: RENEWED, refresh_token: 'next' };
  const isOidc = request.url?.startsWith('/oidc');
  if (request.url?.startsWith(`http://${HOST}`)) seen.add(`via ${HOST}`);
  if (!isOidc) seen.add(identityOf(request));
  response.statusCode = request.headers.authorization === 'Bearer revoked' ? 401 : 200;
  const body = isOidc ? { ...tokens, token_endpoint: `${issuer}/token` } : cluster;
  response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
};
const api = createServer(
  { ...own, ca: root.cert, requestCert: true, rejectUnauthorized: false },
  answer,
);

function tunnel({ url = '', headers }: IncomingMessage, socket: Socket): void {
  const login = atob(headers['proxy-authorization']?.slice(6) ?? '');
  seen.add(`via ${login && `${login}@`}${url.replace(/:\d+$/, '')}`);
  socket.write('HTTP/1.1 200 OK\r\n\r\n');
  servers[url.endsWith(`:${plain}`) ? 1 : 0].emit('connection', socket);
}

async function socks(socket: Socket): Promise<void> {
  await once(socket, 'data');
  socket.write(Buffer.of(5, 0));
  const [request] = await once(socket, 'data');
  seen.add(`via socks ${request.subarray(5, -2)}`);
  socket.write(Buffer.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0));
  api.emit('connection', socket);
}

const servers = [
  api,
  createPlainServer(answer).on('connect', tunnel),
  createServer(own).on('connect', tunnel),
  createTcpServer(socks),
];
await Promise.all(servers.map((server) => once(server.listen(0, '127.0.0.1'), 'listening')));
const [port, plain, secureProxy, socksProxy] = servers.map(
  (each) => (each.address() as AddressInfo).port,
);

afterAll(() => {
  for (const server of servers) server.close();
  fs.rmSync(folder, { recursive: true });
});

const CA = write('ca.crt', ca.cert);
const V1 = 'client.authentication.k8s.io/v1';
const LOGIN = write(
  'login',
  `#!/bin/sh
echo "$KUBERNETES_EXEC_INFO" >> ${folder}/runs
if [ "$1" = prompt ]; then
  echo 'enter the code 1234' >&2
  until [ -e ${folder}/signed-in ]; do sleep 0.1; done
  rm ${folder}/signed-in
fi
[ "$1" = fail ] && echo 'your session has ended' >&2 && exit 3
[ "$1" = ask ] && read -r typed && ANSWER=$(echo "$ANSWER" | sed "s/from-program/$typed/")
printf %s "$ANSWER"`,
);

function program(
  fields: object = {},
  status: object = { token: 'from-program' },
  answered?: string,
) {
  const { apiVersion = V1 } = fields as { apiVersion?: string };
  const value = answered ?? JSON.stringify({ apiVersion, kind: 'ExecCredential', status });
  const env = [{ name: 'ANSWER', value }];
  return { exec: { apiVersion, command: LOGIN, interactiveMode: 'IfAvailable', env, ...fields } };
}

function oidc(token: string) {
  const issuer = {
    'idp-issuer-url': `https://127.0.0.1:${port}/oidc`,
    'idp-certificate-authority': CA,
  };
  const config = {
    ...issuer,
    'client-id': 'c',
    'client-secret': 's',
    'id-token': token,
    'refresh-token': 'first',
  };
  return { 'auth-provider': { name: 'oidc', config } };
}

interface Setting {
  readonly user?: object;
  readonly cluster?: object;
  readonly env?: object;
  /** Typed at a terminal. Without it, there is no terminal. */
  readonly typed?: string;
}

function kubeconfig({ user = { token: 't' }, cluster }: Setting): string {
  const fields = { server: `https://127.0.0.1:${port}`, 'certificate-authority': CA, ...cluster };
  const contexts = [{ name: 'x', context: { cluster: 'x', user: 'x' } }];
  const entries = {
    contexts,
    clusters: [{ name: 'x', cluster: fields }],
    users: [{ name: 'x', user }],
  };
  return write('config', JSON.stringify({ 'current-context': 'x', ...entries }));
}

const FILES = {
  'client-certificate': write('alice.crt', alice.cert),
  'client-key': write('alice.key', alice.key),
};
const DATA = { 'client-certificate-data': btoa(alice.cert), 'client-key-data': btoa(alice.key) };
const ISSUED = { clientCertificateData: alice.cert, clientKeyData: alice.key };
const NO_CA = { 'certificate-authority': undefined };
const INSECURE = { 'insecure-skip-tls-verify': true };
const FAR = { server: `https://${HOST}:${port}` };
const PLAIN = { server: `http://127.0.0.1:${plain}`, ...NO_CA };
const PROXY = `127.0.0.1:${plain}`;
const EXTENSIONS = [
  {
    name: 'client.authentication.k8s.io/exec',
    extension: { audience: 'a', flags: [true, 'true', false] },
  },
];
const VIA = `t, via ${HOST}`;

/** What the servers see; or, where both must fail, the plugin's message. */
type Row = readonly [string, Setting, string | RegExp];

// biome-ignore format: a table
const TABLE: readonly Row[] = [
  ['impersonation through kubectl proxy', { user: { token: '', as: 'bob' }, cluster: PLAIN }, 'user=bob'],
  ['a token', {}, 't'],
  ['a token file, before a token', { user: { token: 't', tokenFile: write('token', 'from-file\n') } }, 'from-file'],
  ['an empty token file, and a token', { user: { token: 't', tokenFile: write('empty', '') } }, 't'],
  ['a missing token file', { user: { tokenFile: 'gone' } }, /gone/],
  ['a password', { user: { username: 'u', password: 'p' } }, 'u:p'],
  ['a name without a password', { user: { username: 'u' } }, 'u:'],
  ['a token and a password', { user: { token: 't', username: 'u', password: 'p' } }, /both token and username/],
  ['a certificate in files', { user: FILES }, 'alice'],
  ['a certificate inline, and a token', { user: { ...DATA, token: 't' } }, 'alice t'],
  ['a certificate in both forms', { user: { ...FILES, ...DATA } }, /both client-certificate and/],
  ['a certificate without its key', { user: { ...FILES, 'client-key': undefined } }, /add client-key/],
  ['a token over http', { cluster: { ...PLAIN, ...INSECURE } }, 'nobody'],

  ['impersonation', { user: { token: 't', as: 'bob', 'as-uid': '7', 'as-groups': ['a', 'b'], 'as-user-extra': { 'acme.com/(x)%': ['1', '2'] } } }, 't extra-acme.com/(x)%=1, 2 group=a, b uid=7 user=bob'],
  ['empty lists for impersonation', { user: { token: 't', 'as-groups': [], 'as-user-extra': {} } }, 't'],
  ['groups without a user', { user: { token: 't', 'as-groups': ['a'] } }, /add "as"/],

  ['a program', { user: program() }, 'from-program'],
  ['a program of v1beta1', { user: program({ apiVersion: `${V1}beta1`, interactiveMode: undefined, args: null }) }, 'from-program'],
  ['a program on the PATH', { user: program({ command: 'login' }) }, 'from-program'],
  ['a program that prompts', { user: program({ args: ['prompt'] }) }, 'from-program'],
  ['a program that asks at a terminal', { user: program({ args: ['ask'], interactiveMode: 'Always' }), typed: 'typed\n' }, 'typed'],
  ['a program that never asks', { user: program({ interactiveMode: 'Never' }), typed: '' }, 'from-program'],
  ['a program without its terminal', { user: program({ interactiveMode: 'Always' }) }, /not a terminal/],
  ['a program that wants the cluster', { user: program({ provideClusterInfo: true }), cluster: { extensions: EXTENSIONS, 'tls-server-name': HOST } }, 'from-program'],
  ['a program with a certificate', { user: program({}, ISSUED) }, 'alice'],
  ['a program with an expiry', { user: program({}, { token: 'x', expirationTimestamp: '2099-01-01T00:00:00Z' }) }, 'x'],
  ['a program beside a token', { user: { ...program(), token: 't' } }, 't'],
  ['a program beside a certificate', { user: { ...program(), ...FILES } }, 'alice'],
  ['a program beside an empty token file', { user: { ...program(), tokenFile: write('empty', '') } }, /read empty token/],
  ['a program that prints no kind', { user: program({}, {}, JSON.stringify({ apiVersion: V1, status: { token: 'x' } })) }, 'x'],
  ['a program that prints another kind', { user: program({}, {}, JSON.stringify({ apiVersion: V1, kind: 'Pod', status: { token: 'x' } })) }, /no ExecCredential/],
  ['a program that fails', { user: program({ args: ['fail'] }) }, /session has ended[\s\S]*exit code 3/],
  ['a missing program', { user: program({ command: 'gone', installHint: 'brew install gone' }) }, /gone not found.*brew install gone/],
  ['a program that prints a bare token', { user: program({}, {}, 'hunter2') }, /^(?![\s\S]*hunter2)[\s\S]*no ExecCredential/],
  ['a program that prints no token', { user: program({}, {}) }, /no token/],
  ['a program of v1alpha1', { user: program({ apiVersion: `${V1}alpha1` }) }, /as the apiVersion/],
  ['a program of v1 without a mode', { user: program({ interactiveMode: undefined }) }, /as the interactiveMode/],

  ['an OpenID token', { user: oidc(VALID) }, VALID],
  ['an expired OpenID token', { user: oidc(jwt(1)) }, RENEWED],
  ['the provider gcp', { user: { 'auth-provider': { name: 'gcp' } } }, /gke-gcloud-auth-plugin/],
  ['the provider azure', { user: { 'auth-provider': { name: 'azure' } } }, /kubelogin/],

  ['a CA inline', { cluster: { ...NO_CA, 'certificate-authority-data': btoa(ca.cert) } }, 't'],
  ["the system's CAs", { cluster: NO_CA, env: { SSL_CERT_FILE: CA } }, 't'],
  ['an unknown CA', { cluster: NO_CA }, /certificate/],
  ['no verification', { cluster: { ...NO_CA, ...INSECURE } }, 't'],
  ['a CA and no verification', { cluster: INSECURE }, /remove one/],
  ['another name', { cluster: { 'tls-server-name': 'other.localhost' } }, /not other.localhost/],
  ['a server without a scheme', { cluster: { server: `127.0.0.1:${port}` } }, /begin it with https/],

  ['HTTPS_PROXY', { cluster: FAR, env: { HTTPS_PROXY: `http://${PROXY}` } }, VIA],
  ['https_proxy with a password and no scheme', { cluster: FAR, env: { https_proxy: `u:p%40@${PROXY}` } }, `t, via u:p@@${HOST}`],
  ['HTTPS_PROXY and a server on loopback', { env: { HTTPS_PROXY: PROXY } }, 't'],
  ['HTTP_PROXY', { cluster: { ...NO_CA, server: `http://${HOST}:${plain}` }, env: { HTTP_PROXY: PROXY } }, `nobody, via ${HOST}`],
  ['proxy-url, whatever NO_PROXY says', { cluster: { ...FAR, 'proxy-url': `http://${PROXY}` }, env: { NO_PROXY: '*' } }, VIA],
  ['a proxy and a program with a certificate', { cluster: FAR, user: program({}, ISSUED), env: { HTTPS_PROXY: PROXY } }, `alice, via ${HOST}`],
  ['a proxy and another name', { cluster: { ...FAR, 'tls-server-name': 'other.localhost' }, env: { HTTPS_PROXY: PROXY } }, /not other.localhost/],
  ['an https proxy', { cluster: FAR, env: { HTTPS_PROXY: `https://localhost:${secureProxy}` } }, VIA],
  ['an https proxy by its address', { cluster: FAR, env: { HTTPS_PROXY: `https://127.0.0.1:${secureProxy}` } }, VIA],
  ['an address as the name', { cluster: { 'tls-server-name': '127.0.0.1' } }, 't'],
  ['another address as the name', { cluster: { 'tls-server-name': '10.96.0.1' } }, /not 10.96.0.1/],
  ['a proxy and an address as the name', { cluster: { ...FAR, 'tls-server-name': '127.0.0.1' }, env: { HTTPS_PROXY: PROXY } }, VIA],
  ['a proxy and another address', { cluster: { ...FAR, 'tls-server-name': '10.96.0.1' }, env: { HTTPS_PROXY: PROXY } }, /not 10.96.0.1/],
  ['a SOCKS proxy', { cluster: { ...FAR, 'proxy-url': `socks5://127.0.0.1:${socksProxy}` } }, `t, via socks ${HOST}`],
  ['an unknown kind of proxy', { cluster: { 'proxy-url': `ftp://${PROXY}` } }, /http, https or socks5/],
];

/** `runs` has what the sign-in program was told in each run. */
async function perform(command: readonly string[], setting: Setting) {
  seen.clear();
  write('runs', '');
  const PATH = [folder, dirname(kubectl), process.env['PATH']].join(':');
  const env = { PATH, HOME: folder, KUBECONFIG: kubeconfig(setting), ...setting.env };
  const atTerminal = ['script', '-qec', command.join(' '), '/dev/null'];
  const [file = '', ...args] = setting.typed === undefined ? command : atTerminal;
  const child = spawn(file, args, { env, cwd: folder, timeout: 50_000 });
  child.stdin.on('error', () => undefined).write(setting.typed ?? '');
  let stderr = '';
  child.stdout.resume();
  child.stderr.on('data', (text) => {
    stderr += text;
    if (text.includes('code 1234')) write('signed-in', '');
  });
  const [code] = await once(child, 'close');
  const runs = fs.readFileSync(join(folder, 'runs'), 'utf8').split('\n').filter(Boolean);
  const outcome = { isDone: code === 0, runs: runs.map((line) => JSON.parse(line)) };
  return { ...outcome, seen: [...seen].sort().join(', '), stderr };
}

const PLUGIN = [process.execPath, PROGRAMS.plugin];

it.each(TABLE)('%s', async (_name, setting, wanted) => {
  const theirs = await perform([kubectl, 'get', '--raw=/x'], setting);
  const ours = await perform([...PLUGIN, 'status', 'main'], setting);
  if (typeof wanted === 'string') {
    expect(theirs, theirs.stderr).toMatchObject({ isDone: true, seen: wanted });
    expect(ours, ours.stderr).toMatchObject({ isDone: true, seen: wanted, runs: theirs.runs });
  } else {
    expect([theirs.isDone, ours.isDone], theirs.stderr).toEqual([false, false]);
    expect(ours.stderr).toMatch(wanted);
  }
});

it('follows NO_PROXY', () => {
  const choose = (no_proxy: string) =>
    proxyUrlOf(new URL('https://[fd00::1]'), undefined, { HTTPS_PROXY: 'p:1', no_proxy });
  expect(['fd00::/8', '[fd00::1]:443', 'other'].map(choose)).toEqual([
    undefined,
    undefined,
    'http://p:1',
  ]);
});

it('keeps the next refresh token for kubectl', async () => {
  await perform([...PLUGIN, 'status', 'main'], { user: oidc(jwt(1)) });
  expect(fs.readFileSync(join(folder, 'config'), 'utf8')).toContain('refresh-token: next');
});

it('shows the prompt of the kubectl that forwards a port', async () => {
  const user = program({ args: ['prompt'] });
  const { stderr } = await perform([...PLUGIN, 'run', 'main', 'version'], { user });
  expect(stderr.match(/code 1234/g)?.length, stderr).toBeGreaterThan(1);
});

describe('in one process', () => {
  const GET = { method: 'GET', path: '/' } as const;
  const runCount = (): number =>
    fs.readFileSync(join(folder, 'runs'), 'utf8').split('\n').length - 1;

  it.each([
    ['an expiry', { token: 'x', expirationTimestamp: '2020-01-01T00:00:00Z' }, 2],
    ['a refusal', { token: 'revoked' }, 2],
    ['nothing else', { token: 'x' }, 1],
  ])('runs the program again after %s', async (_name, status, count) => {
    write('runs', '');
    const connection = openConnection(kubeconfig({ user: program({}, status) }));
    const ask = () => new Rest(connection).request(GET);
    for (const _round of [1, 2]) await Promise.allSettled([ask(), ask()]);
    connection.close();
    expect(runCount()).toBe(count);
  });

  it('has a new agent for each request through a proxy', async () => {
    const cluster = { ...FAR, 'proxy-url': `http://${PROXY}` };
    const { requestOptions } = openConnection(kubeconfig({ cluster }));
    expect((await requestOptions()).agent).not.toBe((await requestOptions()).agent);
  });

  it("does not count a person's time against a request", async () => {
    const path = kubeconfig({ user: program({ args: ['prompt'] }) });
    const [attended, alone] = [openConnection(path, { isAttended: true }), openConnection(path)];
    const request = { ...GET, timeoutMs: 3000 };
    const answered = new Rest(attended).request(request);
    await expect(new Rest(alone).request(request)).rejects.toThrow('no answer within');
    alone.close();
    write('signed-in', '');
    expect(await answered.finally(attended.close)).toHaveProperty('spec');
  });
});
