// Goal: the client speaks TLS as its endpoints and options say, shows its certificate, and trusts
// nobody else's server. Method: the real server with certificates of our own authority. A failure
// means secrets sent in the clear, or clusters that cannot be reached.

import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { connect } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EtcdClient } from '../../client/client.ts';
import { readTlsFiles, type TlsFiles, type TlsOptions } from '../../client/tls.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { freePort } from '../support/free-ports.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';
import { Tool, type ToolEnd } from '../support/tool-process.ts';

const FILES = resolve(import.meta.dirname, '../fixtures/tls');
const file = (name: string): string => join(FILES, name);
const CA = { ca: file('ca.crt') };
const OWN = { cert: file('client.crt'), key: file('client.key') };

let server: ServerProcess;
let httpPort: number;

beforeAll(async () => {
  const flags = ['--cert-file', file('server.crt'), '--key-file', file('server.key')];
  const clients = ['--client-cert-auth', '--trusted-ca-file', file('ca.crt')];
  httpPort = await freePort();
  const http = `--listen-client-http-urls=https://127.0.0.1:${httpPort}`;
  const revoked = `--client-crl-file=${file('revoked.crl')}`;
  server = await ServerProcess.start([...flags, ...clients, http, revoked], 'https');
});

afterAll(() => server.remove());

/** As long as it takes to be answered. */
const PATIENT_MS = 120_000;

/** What a get through `endpoint` comes to. */
async function outcome(endpoint: string, tls?: TlsOptions, dialTimeoutMs = 500): Promise<string> {
  const client = new EtcdClient({
    endpoints: [endpoint],
    dialTimeoutMs,
    ...(tls === undefined ? {} : { tls }),
  });
  try {
    await client.kv.get('a');
    return 'answered';
  } catch (error) {
    return messageOf(error);
  } finally {
    client.close();
  }
}

describe('a client with TLS', () => {
  it('takes new certificates, and keeps them while the files are broken', async () => {
    let files: TlsFiles = CA;
    await using client = new EtcdClient({
      endpoints: [server.endpoint],
      tls: () => readTlsFiles(files),
      ...PATIENT,
    });
    await expect(client.kv.get('a', { timeoutMs: 300 })).rejects.toThrow();
    files = { ...CA, ...OWN };
    await client.kv.get('a');
    files = { ...files, key: file('server.key') };
    await server.restart();
    await client.kv.get('a');
  });

  it('reaches the server by any notation of it', async () => {
    const tls = readTlsFiles({ ...CA, ...OWN });
    expect(await outcome(`https://${server.endpoint}`, tls, PATIENT_MS)).toBe('answered');
    expect(await outcome(server.endpoint, tls, PATIENT_MS)).toBe('answered');
    expect(await outcome(`localhost:${server.clientPort}`, tls, PATIENT_MS)).toBe('answered');
  });

  it('does not connect when the server is not trusted, or does not trust it', async () => {
    const refused = /^no connection to any of /;
    const own = readTlsFiles(OWN);
    expect(await outcome(`https://${server.endpoint}`)).toMatch(refused);
    expect(await outcome(`https://${server.endpoint}`, own)).toMatch(refused);
    const stranger = readTlsFiles({ ca: file('stranger-ca.crt'), ...OWN });
    expect(await outcome(`https://${server.endpoint}`, stranger)).toMatch(refused);
    expect(await outcome(`http://${server.endpoint}`, readTlsFiles({ ...CA, ...OWN }))).not.toBe(
      'answered',
    );
    expect(
      await outcome(`https://${server.endpoint}`, { ...own, skipVerify: true }, PATIENT_MS),
    ).toBe('answered');
  });

  it('takes the name that the certificate must carry', async () => {
    const tls = readTlsFiles({ ...CA, ...OWN });
    const named = { ...tls, serverName: 'localhost' };
    expect(await outcome(server.endpoint, named, PATIENT_MS)).toBe('answered');
    expect(await outcome(server.endpoint, { ...tls, serverName: 'elsewhere' })).not.toBe(
      'answered',
    );
  });
});

/** Whether the holder of a certificate gets any byte in answer to `request`. */
function isAnswered(port: number, name: string, request: string): Promise<boolean> {
  const [ca, cert, key] = ['ca.crt', `${name}.crt`, `${name}.key`].map((part) =>
    readFileSync(file(part)),
  );
  const socket = connect({ host: '127.0.0.1', port, ca, cert, key });
  socket.write(request);
  return new Promise<boolean>((done) => {
    socket.on('data', () => done(true));
    socket.on('error', () => done(false));
    socket.on('close', () => done(false));
  }).finally(() => socket.destroy());
}

// etcd: GHSA-3wh4-j44w-pg92, mended in 3.6.13.
it('a revoked certificate is refused on both ports when HTTP has its own', async () => {
  for (const [port, request] of [
    [server.clientPort, 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'],
    [httpPort, 'GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n'],
  ] as const) {
    expect(await isAnswered(port, 'client', request)).toBe(true);
    expect(await isAnswered(port, 'client-revoked', request)).toBe(false);
  }
});

/** How a command ends once it had the time to learn why nobody lets it in. */
async function refusalOf(tool: Tool, args: readonly string[]): Promise<ToolEnd> {
  let end = await tool.run([...args, '--command-timeout=1s']);
  for (let seconds = 4; seconds < 120 && !/certificate/.test(end.stderr); seconds *= 4) {
    end = await tool.run([...args, `--command-timeout=${seconds}s`]);
  }
  return end;
}

describe('etcdctl', () => {
  it('takes certificates from files', async () => {
    const tool = await Tool.make('etcdctl');
    const flags = ['--endpoints', server.endpoint, '--cacert', CA.ca];
    const own = ['--cert', OWN.cert, '--key', OWN.key];
    expect(await tool.run([...flags, ...own, 'put', 'a', 'b'])).toEqual({
      status: 0,
      stdout: 'OK\n',
      stderr: '',
    });
    expect(await refusalOf(tool, [...flags, 'get', 'a'])).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/^Error: context deadline exceeded: .*certificate required\n$/),
    });
    expect(await tool.run([...flags, '--cert', OWN.cert, 'get', 'a'])).toMatchObject({
      status: 128,
      stderr: `Error: KeyFile and CertFile must both be present[key: , cert: ${OWN.cert}]\n`,
    });
    tool.remove();
  });
});

it('reads TLS options anew for each client, unless they cannot change', async () => {
  const endpoint = `https://${server.endpoint}`;
  const texts = Object.entries({ ...CA, ...OWN }).map(([key, path]) => [
    key,
    readFileSync(path, 'utf8'),
  ]);
  const tls = Object.fromEntries(texts);
  const frozen = Object.freeze({ ...tls });
  for (const each of [tls, frozen, frozen]) {
    expect(await outcome(endpoint, each, PATIENT_MS)).toBe('answered');
  }
  tls.ca = tls.cert;
  for (const each of [tls, Object.freeze({ ...tls })]) {
    expect(await outcome(endpoint, each)).not.toBe('answered');
  }
});
