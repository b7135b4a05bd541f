// `console`: the web console of a member, at a local URL. Turns it on first when asked to.
import type { Command } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import type { FlagSet } from '../../lib/command-line/flag-set.ts';
import { writeOut } from '../../lib/process/output.ts';
import { DEFAULTS } from '../api/defaults.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { clientUrl } from '../api/names.ts';
import { callerSecretOf, encryptionOf } from '../api/tls.ts';
import { compareVersions } from '../api/versions.ts';
import { findCluster } from './clusters.ts';
import { command } from './command.ts';
import type { Workplace } from './command-context.ts';
import { serveConsole, type Upstream } from './console-proxy.ts';
import { secretAt } from './etcdctl.ts';
import { forwardPorts } from './port-forwards.ts';
import { ROLL_FLAGS, roll } from './restart.ts';

const FLAG = '--listen-console-urls=';
const DEFAULT_PORT = '2390';
/** Where etcd's own image is published. */
const GO_IMAGES = /\/(?:etcd-development|coreos|bitnami)\/etcd$|^registry\.k8s\.io\/etcd$/;

export const consoleCommand: Command = command(
  {
    use: 'console [cluster]',
    short: 'Serves the web console of a cluster at a local URL',
    flags: [
      { name: 'enable', kind: 'bool', initial: 'false', usage: 'turn it on; restarts the members' },
      { name: 'port', kind: 'uint', initial: '0', usage: 'local port (default: a free one)' },
      ...ROLL_FLAGS,
    ],
    argsMax: 1,
  },
  async (workplace, { args: [name], flags }) => {
    const found = await findCluster(workplace, name);
    const cluster =
      listenUrlOf(found) === undefined ? await enable(workplace, found, flags) : found;
    if (cluster === undefined) return;
    const [, scheme, port = DEFAULT_PORT] = listenUrlOf(cluster) ?? [];
    const member = chooseMember(cluster);
    const tls = scheme === 'https' ? await tlsFor(workplace, cluster, member) : undefined;
    using ways = await forwardPorts(workplace, [member], Number(port));
    const served = await serveConsole({ address: ways.addresses[0] ?? '', tls }, flags.int('port'));
    writeOut(`the console of ${member} is at ${served.url}\npress Ctrl-C to stop\n`);
    const isStopped = await Promise.race([interrupted(), ways.ended.then(() => false)]);
    served.close();
    if (!isStopped) throw new ExitError(Exit.badConnection, `lost the connection to ${member}`);
  },
);

/** Scheme and port of the first URL. */
function listenUrlOf({ spec }: EtcdCluster): RegExpExecArray | undefined {
  const arg = spec.options?.extraArgs?.findLast((each) => each.startsWith(FLAG)) ?? '';
  return /=(https?):\/\/[^,]*?:(\d+)(?:,|$)/.exec(arg) ?? undefined;
}

function enable(
  workplace: Workplace,
  cluster: EtcdCluster,
  flags: FlagSet,
): Promise<EtcdCluster | undefined> {
  const { spec, metadata } = cluster;
  const isOlder = compareVersions(spec.version ?? DEFAULTS.version, '3.7.0') < 0;
  if (isOlder || GO_IMAGES.test(spec.image?.repository ?? '')) {
    throw badArgs(`${metadata.name} runs etcd's own image, which has no console`);
  }
  if (!flags.bool('enable')) {
    throw badArgs(
      `the console of ${metadata.name} is off: add --enable, which restarts its members`,
    );
  }
  const needsCertificate =
    encryptionOf(cluster).includes('client') &&
    (spec.tls?.client?.clientCertAuth ?? DEFAULTS.clientCertAuth);
  const flag = `${FLAG}${needsCertificate ? 'https' : 'http'}://:${DEFAULT_PORT}`;
  const extraArgs = [...(spec.options?.extraArgs ?? []), flag];
  return roll(workplace, cluster, { options: { extraArgs } }, flags);
}

/**
 * Prefers the leader, since the console reads its member's state and the leader is most current.
 */
function chooseMember({ status, metadata }: EtcdCluster): string {
  const voters = (status?.members ?? []).filter(
    ({ healthy, role }) => healthy && role !== 'Learner',
  );
  const chosen = voters.find(({ role }) => role === 'Leader') ?? voters[0];
  if (chosen !== undefined) return chosen.name;
  throw new ExitError(Exit.badConnection, `no member of ${metadata.name} is healthy`);
}

async function tlsFor(
  workplace: Workplace,
  cluster: EtcdCluster,
  member: string,
): Promise<Upstream['tls']> {
  const secret = callerSecretOf(cluster);
  if (secret === undefined) throw badArgs('the console uses https, but the cluster has no TLS');
  const file = await secretAt(workplace, secret);
  const place = { cluster: cluster.metadata.name, namespace: workplace.namespace, member };
  const serverName = new URL(clientUrl(place)).hostname;
  return { ca: file('ca.crt'), cert: file('tls.crt'), key: file('tls.key'), serverName };
}

function interrupted(): Promise<true> {
  return new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => resolve(true));
  });
}
