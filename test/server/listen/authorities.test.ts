// Goal: the authorities of clients can be replaced under a running member, and whoever does it sees
// how far it has come. Method: the file with them is written anew between handshakes of two
// clients, each with a certificate of its own authority, over one connection that stays open. A
// failure means that a restart is needed, that connections are cut, or that an authority is taken
// away while it is still in use.

import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import { afterEach, expect, test } from 'vitest';
import { MetricRegistry } from '../../../lib/base/metrics.ts';
import { listen } from '../../../server/listen/listen.ts';
import {
  FIXTURES,
  memoryLogger,
  portOf,
  TELLING_HANDLER,
  temporaryFolder,
} from './listen-harness.ts';

const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

const read = (name: string): Buffer => readFileSync(join(FIXTURES, name));
const printOf = (name: string): string =>
  new X509Certificate(read(name)).fingerprint256.replaceAll(':', '').toLowerCase();
const OLD = printOf('ca.crt');
const NEW = printOf('stranger-ca.crt');

interface Rig {
  readonly port: number;
  /** Lines of the metrics that are about TLS, without their common beginning. */
  readonly metrics: () => readonly string[];
  readonly pass: (ms: number) => void;
  readonly trust: (...authorities: readonly string[]) => void;
}

async function start(): Promise<Rig> {
  const folder = temporaryFolder();
  cleanups.push(() => folder.remove());
  const trustedCaFile = join(folder.path, 'ca.crt');
  let nowMs = 1_000_000;
  const trust = (...authorities: readonly string[]): void => {
    writeFileSync(trustedCaFile, Buffer.concat(authorities.map(read)));
    nowMs += 1_000;
  };
  trust('ca.crt');
  const registry = new MetricRegistry();
  const tls = {
    certFile: join(FIXTURES, 'server.crt'),
    keyFile: join(FIXTURES, 'server.key'),
    trustedCaFile,
  };
  const clock = { wallMs: () => nowMs, monotonicMs: () => nowMs };
  const { logger } = memoryLogger();
  // Two listeners of one group: both have to change.
  const urls = ['https://127.0.0.1:0', 'https://127.0.0.1:0'];
  const options = { logger, clock, tls, registry };
  const listeners = await listen(urls, { http: TELLING_HANDLER }, options);
  cleanups.push(() => listeners.close(0));
  const metrics = (): readonly string[] =>
    registry
      .print()
      .split('\n')
      .filter((line) => line.startsWith('etcd_server_tls_'))
      .map((line) => line.slice('etcd_server_tls_'.length));
  return {
    port: portOf(listeners.urls[1]),
    metrics,
    trust,
    pass: (ms) => {
      nowMs += ms;
    },
  };
}

/** Undefined when the member ends the connection. */
async function open(port: number, name: string): Promise<TLSSocket | undefined> {
  const own: ConnectionOptions = { cert: read(`${name}.crt`), key: read(`${name}.key`) };
  const socket = connect({ host: '127.0.0.1', port, ca: read('ca.crt'), ...own });
  cleanups.push(() => socket.destroy());
  socket.on('error', () => undefined);
  // TLS 1.3 lets a client speak before it has been judged.
  return (await ask(socket)) ? socket : undefined;
}

async function ask(socket: TLSSocket): Promise<boolean> {
  socket.write('GET /health HTTP/1.1\r\nHost: x\r\n\r\n');
  return await Promise.race([
    once(socket, 'data').then(() => true),
    once(socket, 'close').then(() => false),
  ]);
}

function handshakes(lines: readonly string[]): readonly string[] {
  return lines.filter((line) => line.startsWith('handshakes_total'));
}

const counted = (issuer: string, count: number): string =>
  `handshakes_total{endpoint="client",issuer="${issuer}"} ${count}`;

test('a file of authorities that changes holds for new connections, and is told of', async () => {
  const { port, metrics, trust } = await start();
  const first = await open(port, 'client');
  expect(first).toBeDefined();
  expect(await open(port, 'client-stranger')).toBeUndefined();
  expect(handshakes(metrics())).toEqual([counted(OLD, 1)]);

  trust('ca.crt', 'stranger-ca.crt');
  const loaded = metrics().filter((line) => line.includes('use="authority"'));
  expect(loaded.map((line) => /fingerprint="(\w+)"/.exec(line)?.[1])).toEqual([OLD, NEW]);
  expect(await open(port, 'client-stranger')).toBeDefined();
  expect(await open(port, 'client')).toBeDefined();
  expect(handshakes(metrics())).toEqual([counted(OLD, 2), counted(NEW, 1)]);
  expect(metrics()).toContain(
    `last_handshake_timestamp_seconds{endpoint="client",issuer="${NEW}"} 1002`,
  );

  trust('stranger-ca.crt');
  expect(await open(port, 'client')).toBeUndefined();
  expect(await open(port, 'client-stranger')).toBeDefined();
  expect(handshakes(metrics())).toEqual([counted(NEW, 2)]);
  // What was let in by the old one stays.
  expect(first === undefined ? false : await ask(first)).toBe(true);
});

test('an open connection is a use of its authority, and is named while there are two', async () => {
  const { port, metrics, trust } = await start();
  const last = (seconds: number): string =>
    `last_handshake_timestamp_seconds{endpoint="client",issuer="${OLD}"} ${seconds}`;
  const named = () => metrics().filter((line) => line.startsWith('connected_client_info'));
  const sockets = [await open(port, 'client'), await open(port, 'client')];
  trust('ca.crt');
  expect([metrics().includes(last(1002)), named()]).toEqual([true, []]);
  trust('ca.crt', 'stranger-ca.crt');
  await expect.poll(named).toHaveLength(1);
  expect(named()[0]).toMatch(new RegExp(`address="127.0.0.1".*issuer="${OLD}",name="\\w.*"} 1$`));
  for (const socket of sockets) socket?.destroy();
  await expect.poll(named).toEqual([]);
  trust('ca.crt', 'stranger-ca.crt');
  expect(metrics()).toContain(last(1003));
});

test('an open connection is no use of its authority once its certificate has expired', async () => {
  const { port, metrics, trust, pass } = await start();
  const socket = await open(port, 'client');
  trust('ca.crt', 'stranger-ca.crt');
  pass(Date.parse(new X509Certificate(read('client.crt')).validTo));
  expect(metrics()).toContain(
    `last_handshake_timestamp_seconds{endpoint="client",issuer="${OLD}"} 1001`,
  );
  expect(metrics().join()).not.toContain('connected_client_info');
  socket?.destroy();
});

test('the certificate that is shown is told of with its end', async () => {
  const { metrics } = await start();
  const { validTo } = new X509Certificate(read('server.crt'));
  const labels = `endpoint="client",fingerprint="${printOf('server.crt')}",use="server"`;
  expect(metrics()).toContain(
    `certificate_expiration_timestamp_seconds{${labels}} ${Date.parse(validTo) / 1000}`,
  );
});
