// Goal: who cannot reach a member is told why, in the words of etcd's client in Go. Method: a real
// member with TLS and client certificates, one without, and sockets that behave like neither, each
// asked in every wrong way. A failure means an operator who sees "context deadline exceeded" and
// guesses.
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { EtcdClient } from '../../client/client.ts';
import { ClientError } from '../../client/client-error.ts';
import { findDialFailure } from '../../client/dial-failure.ts';
import { parseEndpoint } from '../../client/endpoint.ts';
import { readTlsFiles, type TlsOptions } from '../../client/tls.ts';
import { freePort } from '../support/free-ports.ts';
import { ServerProcess } from '../support/server-process.ts';

const FILES = resolve(import.meta.dirname, '../fixtures/tls');
const file = (name: string): string => join(FILES, name);
const CA = readTlsFiles({ ca: file('ca.crt') });
const OWN = readTlsFiles({
  ca: file('ca.crt'),
  cert: file('client.crt'),
  key: file('client.key'),
});

const closedPort = await freePort();
let plain: ServerProcess;
let secured: ServerProcess;
/** Takes connections and says nothing. */
let mute: Server;

beforeAll(async () => {
  const flags = ['--cert-file', file('server.crt'), '--key-file', file('server.key')];
  const clients = ['--client-cert-auth', '--trusted-ca-file', file('ca.crt')];
  [plain, secured] = await Promise.all([
    ServerProcess.start(),
    ServerProcess.start([...flags, ...clients], 'https'),
  ]);
  mute = createServer();
  await new Promise<void>((done) => mute.listen(0, '127.0.0.1', done));
});

afterAll(async () => {
  mute.close();
  await Promise.all([plain.remove(), secured.remove()]);
});

/** Kind and message of the failure. */
async function reason(
  endpoint: string,
  tls?: TlsOptions,
): Promise<readonly [kind: string, message: string]> {
  const { signal } = new AbortController();
  const failure = await findDialFailure(parseEndpoint(endpoint), tls, signal);
  return failure === undefined ? ['none', ''] : [failure.kind, failure.message];
}

describe('the reason', () => {
  it('is none for a member that answers', async () => {
    expect(await reason(plain.endpoint)).toEqual(['none', '']);
    expect(await reason(`https://${secured.endpoint}`, OWN)).toEqual(['none', '']);
  });

  it('is a port where nobody listens', async () => {
    const port = await freePort();
    const message = `dial tcp 127.0.0.1:${port}: connect: connection refused`;
    expect(await reason(`127.0.0.1:${port}`)).toEqual(['refused', message]);
    expect(await reason('unix:///nowhere/etcd.sock')).toEqual([
      'refused',
      'dial unix /nowhere/etcd.sock: connect: no such file or directory',
    ]);
  });

  it('is a name that is not found', async () => {
    const [kind, message] = await reason('etcd-0.invalid:2379');
    expect(kind).toBe('nameNotFound');
    expect(message).toMatch(
      /^dial tcp: lookup etcd-0\.invalid: (?:no such host|server misbehaving)$/,
    );
  });

  it.each([
    ['127.0.0.1', 'address 127.0.0.1: missing port in address'],
    ['http://etcd-0', 'address etcd-0: missing port in address'],
    ['etcd-0:99999', 'address 99999: invalid port'],
    ['::1:2379', 'address ::1:2379: too many colons in address'],
  ])('is the endpoint %s itself', async (endpoint, message) => {
    expect(await reason(endpoint)).toEqual(['badAddress', `dial tcp: ${message}`]);
  });

  it('is TLS on one side only', async () => {
    const [toPlain, first] = await reason(`https://${plain.endpoint}`, CA);
    expect(toPlain).toBe('withoutTls');
    expect(first).toContain('first record does not look like a TLS handshake');
    const [toSecured, second] = await reason(secured.endpoint);
    expect(toSecured).toBe('needsTls');
    expect(second).toContain('the server requires TLS');
  });

  it('is an authority that we do not know', async () => {
    const unknown = 'x509: certificate signed by unknown authority';
    const stranger = readTlsFiles({ ca: file('stranger-ca.crt') });
    for (const tls of [undefined, stranger]) {
      const [kind, message] = await reason(`https://${secured.endpoint}`, tls);
      expect([kind, message.includes(unknown)]).toEqual(['untrustedServer', true]);
    }
  });

  it('is a name that is not in the certificate', async () => {
    const tls = { ...OWN, serverName: 'elsewhere.example' };
    const [kind, message] = await reason(`https://${secured.endpoint}`, tls);
    expect(kind).toBe('untrustedServer');
    expect(message).toContain('elsewhere.example');
  });

  it('is a client certificate that is missing or not trusted', async () => {
    const [kind, message] = await reason(`https://${secured.endpoint}`, CA);
    expect([kind, message]).toEqual([
      'untrustedClient',
      'error reading server preface: remote error: tls: certificate required',
    ]);
    const stranger = readTlsFiles({
      ca: file('ca.crt'),
      cert: file('client-stranger.crt'),
      key: file('client-stranger.key'),
    });
    expect((await reason(`https://${secured.endpoint}`, stranger))[0]).toBe('untrustedClient');
  });

  it('is a peer port', async () => {
    const [kind, message] = await reason(`127.0.0.1:${plain.peerPort}`);
    expect(kind).toBe('notEtcd');
    expect(message).toContain('is it a peer port?');
  });

  it('is a server that says nothing', async () => {
    const address = mute.address();
    const port = typeof address === 'object' ? address?.port : 0;
    const message = `dial tcp 127.0.0.1:${port}: no answer from the server`;
    expect(await reason(`127.0.0.1:${port}`)).toEqual(['unreachable', message]);
  });
});

describe('a call', () => {
  /** What a get comes to, with the failures it carries. */
  async function failure(endpoints: readonly string[], tls?: TlsOptions): Promise<ClientError> {
    const client = new EtcdClient({ endpoints, ...(tls === undefined ? {} : { tls }) });
    try {
      await client.kv.get('a', { timeoutMs: 3_000 });
    } catch (error) {
      if (error instanceof ClientError) return error;
      throw error;
    } finally {
      client.close();
    }
    throw new Error('it was answered');
  }

  it('fails with the reason in its text and as data', async () => {
    const port = await freePort();
    const error = await failure([`127.0.0.1:${port}`]);
    const reason = `dial tcp 127.0.0.1:${port}: connect: connection refused`;
    expect(error.message).toBe(`context deadline exceeded: ${reason}`);
    expect(error.dialFailures).toEqual([
      { endpoint: `127.0.0.1:${port}`, kind: 'refused', message: reason },
    ]);
  });

  it('names the member of each reason', async () => {
    const port = await freePort();
    const error = await failure([`127.0.0.1:${port}`, '10.0.0.1']);
    expect(error.message).toContain(`127.0.0.1:${port}: dial tcp`);
    expect(error.message).toContain('10.0.0.1: dial tcp: address 10.0.0.1: missing port');
  });

  it('tells of a certificate that the member misses after the handshake', async () => {
    const error = await failure([`https://${secured.endpoint}`], CA);
    expect(error.dialFailures.map(({ kind }) => kind)).toEqual(['untrustedClient']);
  });

  it.each([
    ['untrustedServer', 'https', () => secured.endpoint, { serverName: 'localhost' }],
    ['untrustedServer', 'https', () => secured.endpoint, OWN],
    ['untrustedClient', 'https', () => secured.endpoint, { ...CA, serverName: 'localhost' }],
    ['needsTls', 'http', () => secured.endpoint, undefined],
    ['withoutTls', 'https', () => plain.endpoint, CA],
    ['notEtcd', 'http', () => `127.0.0.1:${plain.peerPort}`, undefined],
    ['unreachable', 'http', () => `127.0.0.1:${closedPort}`, undefined],
    ['unreachable', 'https', () => `127.0.0.1:${closedPort}`, CA],
  ])('finds %s behind HTTPS_PROXY', async (kind, scheme, target, tls) => {
    const proxy = createHttpServer().listen(0, '127.0.0.1');
    onTestFinished(() => {
      vi.unstubAllEnvs();
      proxy.close();
    });
    proxy.on('connect', (_, socket) => {
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      const member = connect(Number(target().split(':')[1]), '127.0.0.1');
      pipeline(socket, member, socket, () => undefined);
    });
    await once(proxy, 'listening');
    for (const name of ['grpc_proxy', 'no_grpc_proxy', 'NO_PROXY', 'no_proxy'])
      vi.stubEnv(name, '');
    vi.stubEnv('HTTPS_PROXY', `127.0.0.1:${(proxy.address() as AddressInfo).port}`);
    await using client = new EtcdClient({ endpoints: [`${scheme}://member.invalid:1`], tls });
    const kinds = () =>
      client.kv
        .get('a', { timeoutMs: 200 })
        .catch((error) => error.dialFailures.map((f) => f.kind));
    await expect.poll(kinds, { timeout: 10_000 }).toEqual([kind]);
  });

  it('does not wait for an endpoint without a port', async () => {
    const client = new EtcdClient({ endpoints: ['10.0.0.1'] });
    // Without a bound: it would not end.
    const call = client.kv.get('a', { timeoutMs: Number.POSITIVE_INFINITY });
    await expect(call).rejects.toThrow('missing port in address');
    client.close();
  });
});
