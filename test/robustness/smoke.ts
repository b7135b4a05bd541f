// Checks that the server runs on another Node.js, both compiled and from its sources. The argument
// is the path of that binary, or a version of the npm package `node`.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import { printLine } from '../../lib/process/output.ts';
import {
  createPutRequest,
  createRangeRequest,
  type WatchResponse,
} from '../../lib/proto/gen/rpc.ts';
import { EtcdCalls } from '../support/etcd-calls.ts';
import { expect, invariant } from '../support/failure.ts';
import { freePorts } from '../support/free-ports.ts';
import { MemberProcess } from '../support/member-process.ts';
import { ROOT } from '../support/paths.ts';
import { mustRun } from '../support/run.ts';
import { Tally } from '../support/tally.ts';

const KEY = utf8Bytes('smoke');

async function smoke(node: string, entry: string): Promise<string> {
  const dataDir = mkdtempSync(join(tmpdir(), 'etcd-smoke-'));
  const [clientPort = 0, peerPort = 0] = await freePorts(2);
  const start = (): Promise<MemberProcess> =>
    MemberProcess.start({ dataDir, clientPort, peerPort, prefix: [node], bin: join(ROOT, entry) });
  const first = await start();
  await writeAndWatch(first);
  await first.kill();
  const second = await start();
  const calls = new EtcdCalls(second.endpoint);
  const { kvs } = await calls.range(createRangeRequest({ key: KEY }));
  invariant(utf8Text(kvs[0]?.value ?? KEY) === 'second', 'the value did not survive a crash');
  calls.close();
  const exit = await second.stop();
  expect(exit.signal === 'SIGTERM' || exit.code === 0, `ended with ${exit.code}`);
  rmSync(dataDir, { recursive: true });
  return (await mustRun(node, ['--version'])).trim();
}

async function writeAndWatch(member: MemberProcess): Promise<void> {
  const calls = new EtcdCalls(member.endpoint);
  const { id } = await calls.leaseGrant(600);
  await calls.put(createPutRequest({ key: KEY, value: utf8Bytes('first'), lease: id }));
  const values: string[] = [];
  const seen = new Promise<void>((resolve) => {
    const take = ({ events }: WatchResponse): void => {
      for (const { kv } of events) values.push(utf8Text(kv?.value ?? KEY));
      if (values.length >= 2) resolve();
    };
    calls.watch({ key: KEY, startRevision: 1 }, take, () => undefined);
  });
  await calls.put(createPutRequest({ key: KEY, value: utf8Bytes('second'), ignoreLease: true }));
  await seen;
  invariant(values.join(' ') === 'first second', `the watcher saw ${values.join(' ')}`);
  await calls.hashKv();
  calls.close();
}

/** Node.js refuses an address as the name of a TLS server. */
async function tlsByAddress(node: string): Promise<string> {
  const dataDir = mkdtempSync(join(tmpdir(), 'etcd-smoke-'));
  const [clientPort = 0, peerPort = 0] = await freePorts(2);
  const url = `https://127.0.0.1:${clientPort}`;
  const file = (name: string): string => join(ROOT, 'test/fixtures/tls', name);
  const args = [
    ...[`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`],
    ...[`--cert-file=${file('server.crt')}`, `--key-file=${file('server.key')}`],
  ];
  const bin = join(ROOT, 'dist/bundle/etcd.cjs');
  const member = await MemberProcess.start({
    dataDir,
    clientPort,
    peerPort,
    args,
    prefix: [node],
    bin,
  });
  try {
    const ctl = [join(ROOT, 'dist/bundle/etcdctl.cjs'), `--endpoints=${url}`, '--dial-timeout=20s'];
    return (await mustRun(node, [...ctl, `--cacert=${file('ca.crt')}`, 'put', 'a', 'b'])).trim();
  } finally {
    await member.kill();
    rmSync(dataDir, { recursive: true });
  }
}

const tally = new Tally('smoke');
const [asked = process.execPath] = process.argv.slice(2);
const node = asked.includes('/') ? asked : await installNode(asked);
printLine((await mustRun(node, ['--version'])).trim());
await tally.run('compiled', () => smoke(node, 'dist/server/cli/main.js'));
await tally.run('sources', () => smoke(node, 'server/cli/main.ts'));
await tally.run('TLS to an IP address', () => tlsByAddress(node));
await tally.finish();

async function installNode(version: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-node-'));
  process.on('exit', () => rmSync(folder, { recursive: true }));
  const args = ['install', '--silent', '--no-save', '--prefix', folder, `node@${version}`];
  await mustRun('npm', args, { timeoutMs: 240_000 });
  return join(folder, 'node_modules/node/bin/node');
}
