// Goal: a member whose certificate has no allowed name, or is revoked, gets nothing of this
// cluster: neither by calling a member nor by being called. Method: a transport that uses every
// kind of connection between members there is, over real TLS, with the settings on one side at a
// time. A failure means that a stranger with a certificate of the same authority reads all data.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { newMember } from '../../../server/cluster/member.ts';
import {
  fetchDowngradeEnabled,
  fetchHashKv,
  fetchMembers,
  fetchVersions,
  leaseTimeToLiveViaPeer,
  promoteViaPeer,
} from '../../../server/cluster/transport/cluster-queries.ts';
import { PeerConnector } from '../../../server/cluster/transport/peer-connector.ts';
import type { ServerConfig } from '../../../server/config/config.ts';
import { loadConfig } from '../../../server/config/config-load.ts';
import { openPeerListeners } from '../../../server/member/peers/peer-listeners.ts';
import { peerClientTls } from '../../../server/member/sockets/peer-client-tls.ts';
import { MessageType } from '../../../server/raft/types.ts';
import { message, stopAll, TransportMember, until } from '../cluster/transport/harness.ts';
import { FIXTURES, temporaryFolder } from '../listen/listen-harness.ts';

const KINDS = [
  '/downgrade/enabled',
  '/leases',
  '/leases/internal',
  '/members',
  '/members/hashkv',
  '/members/promote/7',
  '/raft',
  '/raft/probing',
  '/raft/snapshot',
  '/raft/stream/message/1',
  '/raft/stream/msgapp/1',
  '/version',
];

const cleanups: (() => Promise<unknown>)[] = [];

afterEach(async () => {
  await stopAll();
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

const file = (name: string): string => join(FIXTURES, name);

/** A member with the certificate `name`, with settings of its own. */
function configured(name: string, ...settings: readonly string[]): ServerConfig {
  const loaded = loadConfig({
    args: [
      'etcd',
      '--listen-peer-urls=https://127.0.0.1:0',
      '--initial-advertise-peer-urls=https://127.0.0.1:0',
      '--initial-cluster=default=https://127.0.0.1:0',
      `--peer-cert-file=${file(`${name}.crt`)}`,
      `--peer-key-file=${file(`${name}.key`)}`,
      `--peer-trusted-ca-file=${file('ca.crt')}`,
      '--peer-client-cert-auth',
      ...settings,
    ],
    environment: {},
    versionText: '',
    readFile: () => '',
    defaultHost: () => undefined,
  });
  if (loaded.kind !== 'run') throw new Error(JSON.stringify(loaded.notes));
  return loaded.config;
}

/**
 * The paths that were asked for at a member with `called`, once a member with `calling` has tried
 * all of them.
 */
async function talk(calling: ServerConfig, called: ServerConfig): Promise<readonly string[]> {
  const seen = new Set<string>();
  const server = createServer((request, response) => {
    seen.add(request.url ?? '');
    response.writeHead(500).end();
  });
  const logging = { logger: () => SILENT_LOGGER };
  const port = { server, serveRenewals: () => false };
  const listeners = await openPeerListeners(called, port, logging);
  cleanups.push(() => listeners.close(0));
  const [url = ''] = listeners.urls;
  const caller = await TransportMember.start(1n, {
    tls: peerClientTls(calling),
    timing: { redialMs: 60_000, probeIntervalMs: 20 },
  });
  let renewalsEnded = 0;
  const { connector } = caller.transport;
  const open = connector.open.bind(connector);
  const endedPaths = new Set<string>();
  connector.open = (request) => {
    const opened = open(request);
    opened.on('close', () => endedPaths.add(request.path));
    return opened;
  };
  caller.transport.addPeer(2n, [url]);
  caller.transport.send([message({ type: MessageType.heartbeat, from: 1n, to: 2n, term: 1 })]);
  const confState = { voters: [1n], learners: [], votersOutgoing: [], learnersNext: [] };
  const metadata = { index: 1, term: 1, confState: { ...confState, autoLeave: false } };
  const snapshot = { data: new Uint8Array(0), metadata };
  caller.transport.send([message({ type: MessageType.snap, from: 1n, to: 2n, snapshot })]);
  const target = { urls: [url], timeoutMs: 120_000 };
  const peerClient = { connector, logger: SILENT_LOGGER };
  caller.transport.renewals.renew(target, 7n, () => renewalsEnded++);
  const member = newMember(2n, [url], false);
  await Promise.allSettled([
    fetchMembers(peerClient, [url]),
    fetchVersions(peerClient, member),
    fetchDowngradeEnabled(peerClient, [member]),
    fetchHashKv(peerClient, target, { clusterId: 1n, revision: 0 }),
    leaseTimeToLiveViaPeer(peerClient, target, { id: 7n, keys: false }),
    promoteViaPeer(peerClient, target, { id: 7n, authorization: undefined }),
  ]);
  // Renewals have a connection of their own kind.
  await until(() => renewalsEnded === 1 && endedPaths.size === KINDS.length - 1);
  return [...seen].sort();
}

const ONE = 'server';
const plain = configured(ONE);

it.each([
  ['no rule', []],
  ['its common name', ['--peer-cert-allowed-cn=other,server-one']],
  ['its host name', ['--peer-cert-allowed-hostname=other,localhost']],
  ['a list of others that are revoked', [`--peer-crl-file=${file('revoked.crl')}`]],
])('a certificate with %s passes in both directions', async (_what, rule) => {
  expect(await talk(configured(ONE, ...rule), plain)).toEqual(KINDS);
  expect(await talk(plain, configured(ONE, ...rule))).toEqual(KINDS);
});

it.each([
  ['another common name', '--peer-cert-allowed-cn=alice,bob'],
  ['another host name', '--peer-cert-allowed-hostname=alice.example'],
  ['its common name as host name', '--peer-cert-allowed-hostname=server-one'],
])('where %s is allowed, a certificate passes in no direction', async (_what, rule) => {
  expect(await talk(configured(ONE, rule), plain)).toEqual([]);
  expect(await talk(plain, configured(ONE, rule))).toEqual([]);
});

it('a member calls from an address that its certificate is for, unless that is not looked at', async () => {
  const elsewhere = configured('client-elsewhere');
  expect(await talk(elsewhere, plain)).toEqual([]);
  const lenient = configured(ONE, '--peer-skip-client-san-verification');
  expect(await talk(elsewhere, lenient)).toEqual(KINDS);
});

it('a revoked certificate passes in no direction', async () => {
  const folder = temporaryFolder();
  cleanups.push(async () => folder.remove());
  const crlFile = join(folder.path, 'list.crl');
  writeFileSync(crlFile, listOfSerial(0x1001));
  const strict = configured(ONE, `--peer-crl-file=${crlFile}`);
  expect(await talk(strict, plain)).toEqual([]);
  expect(await talk(plain, strict)).toEqual([]);
});

it('reads the files once for requests in a row, and fails the request if it cannot', async () => {
  const server = createServer((_request, response) => response.end());
  const port = { server, serveRenewals: () => false };
  const listeners = await openPeerListeners(plain, port, { logger: () => SILENT_LOGGER });
  let reads = 0;
  const connector = new PeerConnector(() => {
    if (reads++ === 0) throw new Error('no such file');
    return peerClientTls(plain)();
  });
  cleanups.push(
    async () => connector.close(),
    () => listeners.close(0),
  );
  const isReused = async () => {
    const target = { url: listeners.urls[0], path: '/', method: 'GET', headers: {} } as const;
    const request = connector.open({ ...target, dialTimeoutMs: 60_000 });
    await once(request.on('response', (response) => response.resume()).end(), 'close');
    return request.reusedSocket;
  };
  await expect(isReused()).rejects.toThrow('no such file');
  expect([await isReused(), await isReused(), reads]).toEqual([false, true, 2]);
});

/**
 * {{algorithm {}, issuer {}, thisUpdate, {{serial, date}}}, algorithm {}, no signature}: nobody
 * looks at the rest.
 */
function listOfSerial(serial: number): Buffer {
  const date = Buffer.concat([Buffer.from([0x17, 13]), Buffer.from('260101000000Z')]);
  const number = Buffer.from([2, 2, serial >> 8, serial & 0xff]);
  const revoked = sequence(sequence(number, date));
  return sequence(sequence(sequence(), sequence(), date, revoked), sequence(), Buffer.from([3, 0]));
}

function sequence(...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  return Buffer.concat([Buffer.from([0x30, content.length]), content]);
}
