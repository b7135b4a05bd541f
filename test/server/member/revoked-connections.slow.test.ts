// Goal: a revocation ends the open connections on every port that asks for certificates. Method:
// real processes, whose list is replaced while clients and peers are connected. A failure means
// that the holder of a stolen key keeps reading, or stays a member.

import { once } from 'node:events';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type TLSSocket } from 'node:tls';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { bundleConsole } from '../../../scripts/bundle-console.ts';
import { type Made, makeCa, makeLeaf, makeList } from '../../support/certificates.ts';
import { EtcdCommand } from '../../support/etcd-command.ts';
import { freePorts } from '../../support/free-ports.ts';
import { Proxies } from '../../support/grpc-proxy.ts';
import { ROOT } from '../../support/paths.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';
import { retried, until } from '../../support/until.ts';
import { temporaryFolder } from '../listen/listen-harness.ts';

const folder = temporaryFolder();
afterAll(() => folder.remove());

const ca = makeCa();
const [good, stolen] = [makeLeaf(ca), makeLeaf(ca, { serial: '0a' })];
const HEALTH = 'GET /health HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n';
const UPGRADE =
  'GET /v3/watch HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n' +
  `Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ${btoa('0123456789abcdef')}\r\n\r\n`;

function write(name: string, content: string | Buffer): string {
  const path = join(folder.path, name);
  writeFileSync(`${path}.new`, content);
  renameSync(`${path}.new`, path);
  return path;
}

function flagsOf(prefix: '' | 'peer-', { name, cert, key }: Made): string[] {
  return [
    `--${prefix}cert-file=${write(`${name}.crt`, cert)}`,
    `--${prefix}key-file=${write(`${name}.key`, key)}`,
    `--${prefix}trusted-ca-file=${write('ca.crt', ca.cert)}`,
  ];
}

async function open(port: number, request: string, { cert, key }: Made): Promise<TLSSocket> {
  const socket = connect({ host: '127.0.0.1', port, ca: ca.cert, cert, key });
  onTestFinished(() => void socket.destroy());
  socket.on('error', () => undefined).write(request);
  const [answer] = await once(socket, 'data');
  expect(String(answer)).toMatch(request === UPGRADE ? /^HTTP\/1.1 101/ : /^HTTP\/1.1 /);
  return socket;
}

it('on the ports for HTTP, WebSocket, metrics and the console, and at the gRPC proxy', async () => {
  await bundleConsole(ROOT);
  const [http, metrics, page] = await freePorts(3);
  const flags = [...flagsOf('', good), `--client-crl-file=${write('crl', makeList(ca, []))}`];
  const urls = Object.entries({ 'client-http': http, metrics, console: page }).map(
    ([use, port]) => `--listen-${use}-urls=https://127.0.0.1:${port}`,
  );
  const member = await ServerProcess.start([...flags, ...urls], 'https');
  const plain = await ServerProcess.start();
  const proxies = new Proxies();
  onTestFinished(
    async () => void (await Promise.all([member.remove(), plain.remove(), proxies.stop()])),
  );
  const proxy = Number((await proxies.start(plain.endpoint, flags)).address.split(':')[1]);
  const openAll = (holder: Made) =>
    Promise.all([
      open(http, UPGRADE, holder),
      ...[http, metrics, page, proxy].map((port) => open(port, HEALTH, holder)),
    ]);
  const [kept, lost] = [await openAll(good), await openAll(stolen)];
  const tls = { ca: ca.cert, cert: stolen.cert, key: stolen.key };
  const client = new EtcdClient({ endpoints: [member.endpoint], tls, ...PATIENT });
  onTestFinished(() => client.close());
  await client.kv.put('a', '1');

  write('crl', makeList(ca, ['0a']));
  await until('closed connections', () => lost.every((socket) => socket.destroyed));
  await until('the log', () => member.output.split('connection of a revoked').length === 6);
  await expect(client.kv.get('a', { signal: AbortSignal.timeout(1000) })).rejects.toThrow();
  expect(kept.filter((socket) => socket.destroyed)).toEqual([]);
});

it('between members, whichever of them has dialed', async () => {
  const ports = await freePorts(6);
  const peerOf = (i: number): string => `https://127.0.0.1:${ports[i]}`;
  const clientOf = (i: number): string => `http://127.0.0.1:${ports[i + 3]}`;
  const list = `--peer-crl-file=${write('peer.crl', makeList(ca, []))}`;
  // The holder of a stolen key does not load the list.
  const clients = [good, good, stolen].map((holder, i) => {
    const command = new EtcdCommand([
      ...[`--name=m${i}`, `--data-dir=${folder.path}/m${i}`, ...flagsOf('peer-', holder)],
      ...[`--listen-peer-urls=${peerOf(i)}`, `--initial-advertise-peer-urls=${peerOf(i)}`],
      ...[`--listen-client-urls=${clientOf(i)}`, `--advertise-client-urls=${clientOf(i)}`],
      `--initial-cluster=${[0, 1, 2].map((n) => `m${n}=${peerOf(n)}`)}`,
      ...(holder === good ? [list] : []),
    ]);
    const client = new EtcdClient({ endpoints: [clientOf(i)] });
    onTestFinished(async () => {
      client.close();
      await command.stop();
    });
    return client;
  });
  for (const { kv } of clients) await retried('a write', () => kv.put('before', ''));
  const activePeers = async (i: number): Promise<number> => {
    const text = await (await fetch(`${clientOf(i)}/metrics`)).text();
    return text.match(/^etcd_network_active_peers.* 1$/gm)?.length ?? 0;
  };
  const areActive = async (counts: string) =>
    String(await Promise.all([0, 1, 2].map(activePeers))) === counts;
  await until('all links', () => areActive('2,2,2'));

  write('peer.crl', makeList(ca, ['0a']));
  await until('the end of its links', () => areActive('1,1,0'));
  await retried('a write', () => clients[0].kv.put('after', ''));
  expect((await clients[2].kv.get('after', { serializable: true })).kvs).toEqual([]);

  write('peer.crl', makeList(ca, []));
  await until('its return', () => areActive('2,2,2'));
});
