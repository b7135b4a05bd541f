// Run by dropped-packets.slow.test.ts. Packets from one range of source ports are dropped for good.
// Once every caller hangs in an attempt, new connections get ports of another range.
import { ok } from 'node:assert';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { EtcdClient } from '../../client/client.ts';
import { printLine } from '../../lib/process/output.ts';
import { ClusterUsers } from '../../operator/member/cluster-users.ts';
import { MemberClients } from '../../operator/member/member-clients.ts';
import { PROGRAMS } from '../support/programs.ts';
import { mustRun } from '../support/run.ts';
import { ServerProcess } from '../support/server-process.ts';
import { until } from '../support/until.ts';

/** Well below the 127 s after which Linux gives up by itself. */
const PATIENCE_MS = 60_000;
const PORTS = { client: 3001, etcdctl: 3002, operator: 3003 };
const url = (port: number): string => `http://127.0.0.1:${port}`;

ok(Object.keys(networkInterfaces()).length === 0, 'this needs a network namespace of its own');
execFileSync('ip', ['link', 'set', 'lo', 'up']);
execFileSync('iptables', ['-A', 'INPUT', '-p', 'tcp', '--sport', '61000:61999', '-j', 'DROP']);

const members = await Promise.all(
  [4001, 4002].map((port) =>
    ServerProcess.prepare([
      `--name=m${port}`,
      `--listen-peer-urls=${url(port)}`,
      `--initial-advertise-peer-urls=${url(port)}`,
      `--initial-cluster=m4001=${url(4001)},m4002=${url(4002)}`,
      ...(port === 4001 ? [`--listen-client-urls=${Object.values(PORTS).map(url)}`] : []),
    ]),
  ),
);
writeFileSync('/proc/sys/net/ipv4/ip_local_port_range', '61000 61999');
const peers = Promise.all(members.map((member) => member.restart()));
// Both streams of each member, not only its question at the start.
await until('the peers hang', () => attemptsAt(4001) > 1 && attemptsAt(4002) > 1);

const nothing = (): undefined => undefined;
const read = async (client: EtcdClient): Promise<void> => {
  const signal = AbortSignal.timeout(PATIENCE_MS);
  while (!(await client.kv.get('a', { signal }).catch(nothing))) signal.throwIfAborted();
};
const operator = new MemberClients(nothing, new ClusterUsers(nothing));
const flags = [`--endpoints=${url(PORTS.etcdctl)}`, `--command-timeout=${PATIENCE_MS}ms`];
const outcomes = Object.entries({
  peers,
  client: read(new EtcdClient({ endpoints: [url(PORTS.client)] })),
  etcdctl: mustRun(
    process.execPath,
    [PROGRAMS.etcdctl, ...flags, `--dial-timeout=${PATIENCE_MS}ms`, 'get', 'a'],
    { timeoutMs: PATIENCE_MS },
  ),
  operator: read(operator.get({ name: 'm', url: url(PORTS.operator) })),
}).map(([name, done]) =>
  done.then(
    () => `${name} ok`,
    (error: unknown) => `${name}: ${error}`,
  ),
);
await until('the clients hang', () => Object.values(PORTS).every((port) => attemptsAt(port) > 0));
writeFileSync('/proc/sys/net/ipv4/ip_local_port_range', '62000 62999');

for (const outcome of outcomes) printLine(await outcome);
await Promise.all(members.map((member) => member.remove()));
process.exit();

/** Sockets in SYN_SENT. */
function attemptsAt(port: number): number {
  const remote = `:${port.toString(16).toUpperCase().padStart(4, '0')} 02 `;
  return readFileSync('/proc/net/tcp', 'utf8').split(remote).length - 1;
}
