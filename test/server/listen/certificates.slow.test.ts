// Goal: we accept no certificate that Go etcd refuses, and `etcdutl check` names those that only Go
// accepts. Method: each row of a table is shown to both servers by a client, and to Go's etcdctl
// and each of our callers by a server. A failure means that a swap-in locks someone out, or lets
// them in.

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createProxy } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { connect, createServer } from 'node:tls';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { readTlsFiles } from '../../../client/tls.ts';
import { must } from '../../../lib/base/assert.ts';
import { openConnection } from '../../../operator/kube/connection.ts';
import { Rest } from '../../../operator/kube/rest.ts';
import type { ServerConfig } from '../../../server/config/config.ts';
import { loadConfig } from '../../../server/config/config-load.ts';
import { checkCertificates } from '../../../server/member/sockets/check-certificates.ts';
import { peerClientTls } from '../../../server/member/sockets/peer-client-tls.ts';
import { type Made, makeCa, makeLeaf } from '../../support/certificates.ts';
import { TestCluster } from '../../support/cluster.ts';
import { freePorts } from '../../support/free-ports.ts';
import { PROGRAMS } from '../../support/programs.ts';
import { debianEtcd } from '../../support/releases.ts';
import { run } from '../../support/run.ts';
import { retried } from '../../support/until.ts';
import { CERTIFICATES, HOST, type Layout, type Roles } from './certificate-table.ts';

const folder = mkdtempSync(join(tmpdir(), 'certificates-'));
const pemOf = (all: readonly Made[]): string => all.map(({ cert }) => cert).join('');
const keysOf = ({ chain }: Layout) => ({ cert: pemOf(chain), key: chain[0].key });
const has = (roles: Roles, role: Roles): boolean => roles === 'both' || roles === role;

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/** The test's own end presents anything. */
const LENIENT = { ciphers: 'DEFAULT:@SECLEVEL=0', rejectUnauthorized: false };
const goEtcdctl = join(dirname(await debianEtcd()), 'etcdctl');

// The rows have no names in common, so one CA file serves them all.
const everyCa = write('all.crt', pemOf(CERTIFICATES.flatMap(([, { trusted }]) => trusted)));
const settings = { size: 1, hasTls: true, args: [`--trusted-ca-file=${everyCa}`] };
const [go, ours] = await Promise.all([
  TestCluster.start({ ...settings, kind: 'etcd' }),
  TestCluster.start(settings),
]);

afterAll(async () => {
  await Promise.all([go.close(), ours.close()]);
  rmSync(folder, { recursive: true });
});

/** In TLS 1.3 a server refuses a certificate after the handshake, so only a reply is a success. */
function isServed(cluster: TestCluster, layout: Layout): Promise<boolean> {
  const port = cluster.member('a').clientPort;
  const socket = connect({ host: '127.0.0.1', port, ...LENIENT, ...keysOf(layout) });
  socket.on('error', () => undefined).write('GET /version HTTP/1.1\r\nHost: x\r\n\r\n');
  return new Promise<boolean>((resolve) => {
    socket.on('data', () => resolve(true)).on('close', () => resolve(false));
  }).finally(() => socket.destroy());
}

/** Calls HOST at the port or through the proxy, and returns what ends the call. */
type Caller = (
  ca: string,
  port: number,
  proxyPort: number,
  fail: (error: unknown) => void,
) => () => unknown;

/** Whether the caller sends anything over its first connection. */
async function isTrusted(layout: Layout, call: Caller): Promise<boolean> {
  const server = createServer({ ...LENIENT, ...keysOf(layout), ALPNProtocols: ['h2', 'http/1.1'] });
  // No name server knows HOST.
  const proxy = createProxy().on('connect', (_, socket: Socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    socket.allowHalfOpen = false;
    server.emit('connection', socket);
  });
  const both = [server, proxy];
  await Promise.all(both.map((each) => once(each.listen(0, '127.0.0.1'), 'listening')));
  const [port = 0, proxyPort = 0] = both.map((each) => (each.address() as AddressInfo).port);
  let end = (): unknown => undefined;
  try {
    return await new Promise((resolve, reject) => {
      end = call(write('ca.crt', pemOf(layout.trusted)), port, proxyPort, reject);
      server.on('tlsClientError', () => resolve(false));
      server.on('secureConnection', (socket) => {
        socket.on('data', () => resolve(true)).on('close', () => resolve(false));
        socket.on('error', () => undefined);
      });
    });
  } finally {
    await end();
    for (const each of both) each.close();
  }
}

const [GO_CTL, OUR_CTL] = [[goEtcdctl], [process.execPath, PROGRAMS.etcdctl]];

/** `variable` names the CA file. */
function etcdctl(
  [program = '', ...first]: readonly string[],
  { host = HOST, variable = 'ETCDCTL_CACERT' } = {},
): Caller {
  return (ca, port, proxyPort, fail) => {
    const flags = [`--endpoints=https://${host}:${port}`, '--dial-timeout=1m'];
    const args = [...first, ...flags, '--command-timeout=1m', 'get', 'a'];
    const env = { HTTPS_PROXY: `http://127.0.0.1:${proxyPort}`, [variable]: ca };
    const child = execFile(program, args, { env }, fail);
    const ended = once(child, 'close');
    return () => child.kill('SIGKILL') && ended;
  };
}

function configured(...args: readonly string[]): ServerConfig {
  const loaded = loadConfig({
    ...{ args: ['etcd', ...args], environment: {}, versionText: '' },
    ...{ readFile: () => '', defaultHost: () => undefined },
  });
  if (loaded.kind !== 'run') throw new Error(JSON.stringify(loaded.notes));
  return loaded.config;
}

const peer: Caller = (ca, port) => {
  const options = peerClientTls(configured(`--peer-trusted-ca-file=${ca}`))();
  const socket = connect({ ...options, host: '127.0.0.1', port, servername: HOST });
  socket.on('error', () => undefined).on('secureConnect', () => socket.write('GET'));
  return () => socket.destroy();
};

const kubernetes: Caller = (ca, port) => {
  const server = `https://127.0.0.1:${port}`;
  const cluster = { server, 'certificate-authority': ca, 'tls-server-name': HOST };
  const contexts = [{ name: 'a', context: { cluster: 'a' } }];
  const config = { 'current-context': 'a', contexts, clusters: [{ name: 'a', cluster }] };
  const connection = openConnection(write('kubeconfig', JSON.stringify(config)));
  new Rest(connection).request({ method: 'GET', path: '/' }).catch(() => undefined);
  return () => connection.close();
};

/** What `etcdutl check` says of a member that uses the row between peers. */
function findings(layout: Layout): Promise<string> {
  const { cert, key } = keysOf(layout);
  const config = configured(
    `--peer-cert-file=${write('peer.crt', cert)}`,
    `--peer-key-file=${write('peer.key', key)}`,
    `--peer-trusted-ca-file=${write('ca.crt', pemOf(layout.trusted))}`,
  );
  return checkCertificates(config).then((all) => all.join('\n'), String);
}

describe.each(CERTIFICATES)('%s', (_name, layout, inGo, here = inGo, told = undefined) => {
  it('is judged as the table says', async () => {
    expect({
      'Go etcd': await isServed(go, layout),
      "Go's etcdctl": await isTrusted(layout, etcdctl(GO_CTL)),
      member: await isServed(ours, layout),
      etcdctl: await isTrusted(layout, etcdctl(OUR_CTL)),
      peer: await isTrusted(layout, peer),
      'operator and plugin': await isTrusted(layout, kubernetes),
    }).toEqual({
      'Go etcd': has(inGo, 'client'),
      "Go's etcdctl": has(inGo, 'server'),
      member: has(here, 'client'),
      etcdctl: has(here, 'server'),
      peer: has(here, 'server'),
      'operator and plugin': has(here, 'server'),
    });
  });

  if (here === inGo && inGo !== 'both') return;
  it('is reported if only Go accepts it', async () => {
    expect(await findings(layout)).toMatch(told ?? /^$/);
  });
});

it('warns of a host that is only the common name', async () => {
  const { cert, key } = makeLeaf(makeCa(), { name: 'localhost', names: undefined });
  const files = [`--cert-file=${write('own.crt', cert)}`, `--key-file=${write('own.key', key)}`];
  const urls = ['listen', 'advertise'].map((use) => `--${use}-client-urls=https://localhost:1`);
  expect(await checkCertificates(configured(...files, ...urls))).toEqual([
    expect.stringMatching(/own.crt has localhost only as its common name/),
  ]);
});

it("etcdutl check judges a server's certificate whose CA is not in the CA file", async () => {
  const { cert, key } = makeLeaf(makeCa(), { purposes: ['any'] });
  const files = [`--cert-file=${write('own.crt', cert)}`, `--key-file=${write('own.key', key)}`];
  const [client, peer] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const { stdout } = await run(process.execPath, [
    ...[PROGRAMS.etcdutl, 'check', '--', `--data-dir=${folder}/data`, ...files],
    ...[`--trusted-ca-file=${write('ca.crt', makeCa().cert)}`, `--listen-peer-urls=http://${peer}`],
    ...['listen', 'advertise'].map((use) => `--${use}-client-urls=https://${client}`),
  ]);
  expect(stdout).toMatch(
    /^warning: etcd-ts refuses .*own.crt as a server's .*anyExtendedKeyUsage/m,
  );
});

it.each([
  ['the same, which only signs', true],
  ['a root signed with SHA-224', true],
  ['a leaf signed with SHA-224', false],
])('judges alike with the default CAs: %s', async (name, isAccepted) => {
  const [, layout] = must(
    CERTIFICATES.find(([each]) => each === name),
    'the table has the row',
  );
  for (const [program, variable] of [
    [GO_CTL, 'SSL_CERT_FILE'],
    [OUR_CTL, 'SSL_CERT_FILE'],
    [OUR_CTL, 'NODE_EXTRA_CA_CERTS'],
  ] as const) {
    expect(await isTrusted(layout, etcdctl(program, { variable })), variable).toBe(isAccepted);
  }
});

it.each([
  [`${HOST}.`, `${HOST}.`, true],
  [`${HOST}.`, HOST, true],
  [HOST, `${HOST}.`, false],
])('matches a final dot as Go does: %s and the name %s', async (host, name, isAccepted) => {
  const ca = makeCa();
  const layout: Layout = { trusted: [ca], chain: [makeLeaf(ca, { names: [name] })] };
  for (const program of [GO_CTL, OUR_CTL]) {
    expect(await isTrusted(layout, etcdctl(program, { host }))).toBe(isAccepted);
  }
});

it("judges a peer's certificate as a client's only if peers ask for one", async () => {
  const { cert, key } = makeLeaf(makeCa(), { purposes: ['server'] });
  const files = [
    `--peer-cert-file=${write('own.crt', cert)}`,
    `--peer-key-file=${write('own.key', key)}`,
  ];
  expect(await checkCertificates(configured(...files))).toEqual([]);
  const ca = `--peer-trusted-ca-file=${write('ca.crt', makeCa().cert)}`;
  expect(await checkCertificates(configured(...files, ca))).toEqual([
    expect.stringMatching(/as a client's certificate/),
  ]);
});

it('without a CA file, refuses to start for clients and warns for peers', async () => {
  const { cert, key } = makeLeaf(makeCa());
  const flagsOf = (side: string): string[] => [
    `--${side}cert-file=${write('own.crt', cert)}`,
    `--${side}key-file=${write('own.key', key)}`,
    `--${side}client-cert-auth`,
  ];
  const urls = ['listen-client', 'advertise-client', 'listen-peer'].map(
    (use, index) => `--${use}-urls=https://127.0.0.1:${index + 1}`,
  );
  await expect(checkCertificates(configured(...flagsOf(''), ...urls.slice(0, 2)))).rejects.toThrow(
    /refuses every client.*--trusted-ca-file/,
  );
  expect(await checkCertificates(configured(...flagsOf('peer-'), urls[2]))).toContainEqual(
    expect.stringMatching(/refuses every peer.*--peer-trusted-ca-file/),
  );
});

it('takes over from Go etcd under an intermediate CA, also after a reload', async () => {
  const root = makeCa();
  const [ca, other] = [makeCa(root), makeCa(root)];
  const [own, pinned] = [makeLeaf(ca), makeLeaf(other)];
  const files = {
    cert: write('swap.crt', own.cert),
    key: write('swap.key', own.key),
    ca: write('swap-ca.crt', ca.cert),
  };
  const args = ['', 'peer-'].flatMap((side) => [
    `--${side}cert-file=${files.cert}`,
    `--${side}key-file=${files.key}`,
    `--${side}trusted-ca-file=${files.ca}`,
  ]);
  await TestCluster.run({ size: 3, kind: 'etcd', hasTls: true, args }, async (cluster) => {
    const endpoints = cluster.members.map(({ url }) => url);
    const client = new EtcdClient({ endpoints, tls: readTlsFiles(files) });
    onTestFinished(() => client.close());
    for (const member of cluster.members) {
      await retried('a put', () => client.kv.put(member.name, 'before'));
      await member.stop();
      member.becomeOurs();
      await cluster.restart(member);
    }
    const { kvs } = await retried('a get', () => client.kv.get('a', { rangeEnd: 'd' }));
    expect(kvs).toHaveLength(3);
    const serves = (...chain: [Made, ...Made[]]) => isServed(cluster, { trusted: [], chain });
    expect([await serves(own), await serves(pinned, other, root)]).toEqual([true, false]);
    write('swap-ca.crt', pemOf([ca, pinned]));
    await expect.poll(() => serves(pinned), { timeout: 30_000 }).toBe(true);
    expect([await serves(own), await serves(makeLeaf(other), other)]).toEqual([true, false]);
  });
});
