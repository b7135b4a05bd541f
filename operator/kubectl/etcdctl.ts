// Runs etcdctl as root against a cluster. Endpoints, certificates and password are passed only in
// that process's environment. Key files are written to a private directory, which is deleted when
// the process exits.

import { execFile, spawn } from 'node:child_process';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, delimiter, extname, join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Command } from '../../lib/command-line/command.ts';
import { Exit, ExitError, SilentExit } from '../../lib/command-line/exit-error.ts';
import { adminsOf, callsAsRoot, ROOT } from '../api/auth.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { callerSecretOf, encryptionOf } from '../api/tls.ts';
import { type Json, listAt, recordAt, textAt } from '../kube/decode.ts';
import { findCluster } from './clusters.ts';
import { command } from './command.ts';
import type { Workplace } from './command-context.ts';
import { forwardPorts } from './port-forwards.ts';

type Environment = Readonly<Record<string, string>>;

/** Returns an exit code. `isByName` is false for forwarded ports. */
type Use = (environment: Environment, directory: string, isByName: boolean) => Promise<number>;

interface Reach {
  /** The members that get a forwarded port. Default: the healthy voters. */
  readonly members?: readonly string[];
  /** The arguments of etcdctl, whose timeouts also apply to finding the members. */
  readonly args?: readonly string[];
}

/** The etcdctl that ships with this program. */
const ETCDCTL: string = join(
  import.meta.dirname,
  // The package has this file in dist/bundle, one level above where the sources have it.
  basename(import.meta.dirname) === 'bundle' ? '..' : '../..',
  `ctl/etcdctl${extname(import.meta.filename)}`,
);

/** Provides our etcdctl in the shell, unless the user's PATH already has one. */
const LAUNCHER = `#!/bin/sh
exec '${process.execPath}' ${process.execArgv.map((each) => `'${each}'`).join(' ')} '${ETCDCTL}' "$@"
`;

export const runCommand: Command = command(
  {
    use: 'run <cluster> -- <arguments of etcdctl>',
    short: 'Runs etcdctl on a cluster',
    long: 'For example: kubectl etcd-ts run main -- get / --prefix --keys-only',
    argsMax: Number.POSITIVE_INFINITY,
  },
  async (workplace, { args: [name, ...rest] }) => {
    const cluster = await findCluster(workplace, name);
    const own = rest.includes('--') ? rest.slice(0, rest.indexOf('--')) : rest;
    const at = own.findIndex((word) => /^--cluster(=true)?$/.test(word));
    if (at < 0 || workplace.canCallMembersByName) await runEtcdctl(workplace, cluster, rest);
    else await runOnAll(workplace, cluster, rest, at);
  },
);

/**
 * With --cluster etcdctl would call the names that members advertise, which only Pods can resolve.
 * It gets a forwarded port for each member instead, healthy or not.
 */
async function runOnAll(
  workplace: Workplace,
  cluster: EtcdCluster,
  args: readonly string[],
  flagAt: number,
): Promise<void> {
  const listed = (cluster.status?.members ?? []).filter(({ role }) => role !== 'None');
  const names = (isAnswering: boolean): readonly string[] =>
    listed.filter(({ version }) => (version !== undefined) === isAnswering).map(({ name }) => name);
  let missing = names(false);
  const run: Use = (environment, _directory, isByName) => {
    if (isByName) missing = [];
    return etcdctl(isByName ? args : args.toSpliced(flagAt, 1), environment);
  };
  await within(workplace, cluster, run, { members: names(true), args });
  if (missing.length > 0)
    throw new ExitError(Exit.error, `left out, as they do not answer: ${missing.join(', ')}`);
}

export const shellCommand: Command = command(
  {
    use: 'shell [cluster]',
    short: 'Starts a shell in which etcdctl is set up for a cluster',
    argsMax: 1,
  },
  async (workplace, { args: [name] }) => {
    const cluster = await findCluster(workplace, name);
    const shell = process.env['SHELL'] ?? '/bin/sh';
    await within(workplace, cluster, async (environment, directory) => {
      writeFileSync(join(directory, 'etcdctl'), LAUNCHER, { mode: 0o700 });
      const path = `${process.env['PATH'] ?? ''}${delimiter}${directory}`;
      return await exitCodeOf(shell, [], { ...environment, PATH: path });
    });
  },
);

/** Ends the program with etcdctl's exit code if that is not 0. */
export async function runEtcdctl(
  workplace: Workplace,
  cluster: EtcdCluster,
  args: readonly string[],
): Promise<void> {
  await within(workplace, cluster, (environment) => etcdctl(args, environment), { args });
}

/**
 * For calls that only the leader can serve. A follower would forward them without the identity in
 * the client certificate. The leader is queried from the members, since the status may be seconds
 * old.
 */
export async function runEtcdctlAtLeader(
  workplace: Workplace,
  cluster: EtcdCluster,
  args: readonly string[],
): Promise<void> {
  await within(workplace, cluster, async (environment) => {
    const leader = (await endpointStatuses(environment))?.find(isLeader);
    const endpoint = textAt(leader ?? {}, 'Endpoint');
    return await etcdctl(args, {
      ...environment,
      ...(endpoint && { ETCDCTL_ENDPOINTS: endpoint }),
    });
  });
}

/** etcdctl prints responding endpoints even if others fail. Undefined if none answers in time. */
async function endpointStatuses(environment: Environment): Promise<readonly Json[] | undefined> {
  const args = [...process.execArgv, ETCDCTL, 'endpoint', 'status'];
  const env = { ...process.env, ...environment, ETCDCTL_WRITE_OUT: 'json' };
  const [printed, errors] = await new Promise<[string, string]>((resolve) => {
    execFile(process.execPath, args, { env }, (_error, ...output) => resolve(output));
  });
  if (!printed.startsWith('[{')) return /deadline exceeded/i.test(errors) ? undefined : [];
  // IDs have 64 bits, more than a number holds.
  const quoted = printed.replace(/("(?:cluster_id|member_id|leader)":)(\d+)/g, '$1"$2"');
  return listAt({ answers: JSON.parse(quoted) }, 'answers');
}

/**
 * For a Pod whose kubeconfig has another authority or none, and may still lead to its own cluster.
 * True if the members' names lead nowhere here, to silence, or to a cluster with another ID.
 */
async function isElsewhere({ status }: EtcdCluster, environment: Environment): Promise<boolean> {
  const { endpoints = [], clusterID } = status ?? {};
  const lookups = await Promise.allSettled(endpoints.map((url) => lookup(new URL(url).hostname)));
  if (lookups.every((each) => each.status === 'rejected')) return true;
  const quick = { ETCDCTL_COMMAND_TIMEOUT: '1s', ETCDCTL_DIAL_TIMEOUT: '1s' };
  // The short timeout keeps one dead member from delaying every command.
  const answers =
    (await endpointStatuses({ ...environment, ...quick })) ?? (await endpointStatuses(environment));
  if (answers === undefined) return true;
  const ids = answers.map((answer) =>
    BigInt(textAt(recordAt(answer, 'Status', 'header'), 'cluster_id') ?? 0).toString(16),
  );
  return ids.length > 0 && !!clusterID && !ids.includes(clusterID.replace(/^0+/, ''));
}

function timeoutsIn(args: readonly string[]): Environment {
  const text = { type: 'string' } as const;
  const options = { 'command-timeout': text, 'dial-timeout': text };
  const { values } = parseArgs({ args: [...args], options, strict: false });
  const { 'command-timeout': command, 'dial-timeout': dial } = values;
  return {
    ...(typeof command === 'string' && { ETCDCTL_COMMAND_TIMEOUT: command }),
    ...(typeof dial === 'string' && { ETCDCTL_DIAL_TIMEOUT: dial }),
  };
}

function isLeader(answer: Json): boolean {
  const id = textAt(recordAt(answer, 'Status', 'header'), 'member_id');
  return id !== undefined && id === textAt(recordAt(answer, 'Status'), 'leader');
}

/** Uses the members' own addresses inside a Pod beside them, and port forwarding elsewhere. */
async function within(
  workplace: Workplace,
  cluster: EtcdCluster,
  use: Use,
  { members = healthyVoters(cluster), args = [] }: Reach = {},
): Promise<void> {
  using listeners = new DisposableStack();
  // Survive signals in order to delete the directory. The child exits on the same signal.
  const stay = (): void => {};
  for (const signal of ['SIGINT', 'SIGTERM']) {
    process.on(signal, stay);
    listeners.defer(() => void process.off(signal, stay));
  }
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'kubectl-etcd-ts-'));
  const directory = temporary.path;
  const credentials = await credentialsFor(workplace, cluster, directory);
  const scheme = encryptionOf(cluster).includes('client') ? 'https' : 'http';
  const environmentFor = (hosts: readonly string[]): Environment => ({
    ...credentials,
    ETCDCTL_ENDPOINTS: hosts.map((host) => `${scheme}://${host}`).join(','),
  });
  if (members.length === 0) {
    throw new ExitError(Exit.badConnection, `no member of ${cluster.metadata.name} is healthy`);
  }
  const byName = environmentFor((cluster.status?.endpoints ?? []).map((url) => new URL(url).host));
  const isByName =
    workplace.canCallMembersByName ||
    (workplace.isInPod && !(await isElsewhere(cluster, { ...byName, ...timeoutsIn(args) })));
  using ports = isByName ? undefined : await forwardPorts(workplace, members);
  const exitCode = await use(ports ? environmentFor(ports.addresses) : byName, directory, isByName);
  if (exitCode !== 0) throw new SilentExit(exitCode);
}

function healthyVoters({ status }: EtcdCluster): readonly string[] {
  return (status?.members ?? [])
    .filter(({ role, healthy }) => healthy && role !== 'Learner')
    .map(({ name }) => name);
}

async function credentialsFor(
  workplace: Workplace,
  cluster: EtcdCluster,
  directory: string,
): Promise<Environment> {
  const environment: Record<string, string> = {};
  const certificate = callerSecretOf(cluster);
  if (certificate !== undefined) {
    const files = await secretAt(workplace, certificate);
    for (const [name, file] of [
      ['ETCDCTL_CACERT', 'ca.crt'],
      ['ETCDCTL_CERT', 'tls.crt'],
      ['ETCDCTL_KEY', 'tls.key'],
    ] as const) {
      const path = join(directory, file);
      writeFileSync(path, files(file), { mode: 0o600 });
      environment[name] = path;
    }
  }
  const admins = adminsOf(cluster).filter(({ secret }) => secret !== undefined);
  const admin = admins.find(({ user }) => user === ROOT) ?? admins[0];
  if (admin?.secret !== undefined && !callsAsRoot(cluster)) {
    environment['ETCDCTL_USER'] = admin.user;
    environment['ETCDCTL_PASSWORD'] = (await secretAt(workplace, admin.secret))('password');
  }
  return environment;
}

export async function secretAt(
  workplace: Workplace,
  name: string,
): Promise<(key: string) => string> {
  const data = recordAt(await workplace.get(workplace.core(`secrets/${name}`)), 'data');
  return (key) => Buffer.from(textAt(data, key) ?? '', 'base64').toString();
}

function etcdctl(args: readonly string[], environment: Environment): Promise<number> {
  return exitCodeOf(process.execPath, [...process.execArgv, ETCDCTL, ...args], environment);
}

async function exitCodeOf(
  program: string,
  args: readonly string[],
  environment: Environment,
): Promise<number> {
  const env = { ...process.env, ...environment };
  const [code] = await once(spawn(program, args, { stdio: 'inherit', env }), 'close');
  return code ?? Exit.interrupted;
}
