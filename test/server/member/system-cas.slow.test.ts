// Goal: without a CA file, a member and a proxy trust SSL_CERT_FILE, and only with it. Method: real
// processes that dial loopback servers with a certificate of a private CA. A failure means that a
// company's CA works with etcd and not with us, or that any certificate is accepted.
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { Authority } from '../../kubernetes/shipped/authority.ts';
import { EtcdCommand } from '../../support/etcd-command.ts';
import { freePort } from '../../support/free-ports.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcd-system-cas-'));
const files = await (await Authority.create('company')).issue('all', ['127.0.0.1']);
for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
const TRUST = { SSL_CERT_FILE: join(folder, 'ca.crt') };

afterAll(() => rmSync(folder, { recursive: true }));

/** `first` is the path of the first request, or "refused" after a handshake that led to none. */
async function startServer() {
  const server = createServer({ cert: files['tls.crt'], key: files['tls.key'] });
  const first = new Promise((resolve) => {
    server.on('request', (request, response) => {
      resolve(request.url);
      response.end();
    });
    server.on('tlsClientError', () => resolve('refused'));
    server.on('secureConnection', (socket) => socket.on('close', () => resolve('refused')));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, first };
}

function start(args: readonly string[], env: Record<string, string>): EtcdCommand {
  const command = new EtcdCommand(args, { env, cwd: mkdtempSync(join(folder, 'run-')) });
  onTestFinished(async () => void (await command.stop()));
  return command;
}

describe.each([
  ['with', TRUST],
  ['without', {}],
])('%s SSL_CERT_FILE', (_, env) => {
  const expected = (path: string): string => (env === TRUST ? path : 'refused');

  it('a member calls its peer', async () => {
    const peer = await startServer();
    const own = `http://127.0.0.1:${await freePort()}`;
    const client = `http://127.0.0.1:${await freePort()}`;
    const flags = {
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'listen-peer-urls': own,
      'initial-advertise-peer-urls': own,
      'initial-cluster': `default=${own},other=${peer.url}`,
    };
    start(
      Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
      env,
    );
    expect(await peer.first).toBe(expected('/members'));
  });

  it('a member sends its traces', async () => {
    const collector = await startServer();
    const member = await ServerProcess.prepare([
      '--enable-distributed-tracing',
      `--distributed-tracing-address=${collector.url}`,
      '--distributed-tracing-sampling-rate=1000000',
    ]);
    onTestFinished(() => member.remove());
    await member.restart(env);
    const client = new EtcdClient({ endpoints: [member.endpoint], ...PATIENT });
    await client.kv.get('traced').finally(() => client.close());
    expect(await collector.first).toBe(expected('/v1/traces'));
  });

  it("a proxy fetches its member's metrics", async () => {
    const tls = [`--cert-file=${folder}/tls.crt`, `--key-file=${folder}/tls.key`];
    const member = await ServerProcess.start(tls, 'https');
    onTestFinished(() => member.remove());
    const address = `127.0.0.1:${await freePort()}`;
    const flags = [`--listen-addr=${address}`, `--endpoints=https://${member.endpoint}`];
    await start(['grpc-proxy', 'start', ...flags], env).whenShown('started gRPC proxy');
    const page = await (await fetch(`http://${address}/metrics`)).text();
    expect(page.includes('etcd_server_has_leader 1')).toBe(env === TRUST);
  });
});
