// Owns three members with TLS for clients and peers, and with users, from any program that is an
// etcd: the storage of an API server that comes with a client certificate.

import { dirname, join } from 'node:path';
import { freePorts } from '../../support/free-ports.ts';
import { ROOT } from '../../support/paths.ts';
import { debianEtcd } from '../../support/releases.ts';
import { mustRun } from '../../support/run.ts';
import { until } from '../../support/until.ts';
import { Process, type Start } from '../processes.ts';

const TLS = join(ROOT, 'test/fixtures/tls');
const CA = join(TLS, 'ca.crt');
const CLIENT_CERT = join(TLS, 'client.crt');
const CLIENT_KEY = join(TLS, 'client.key');
/** The user of the API server, by the common name of its certificate. */
const USER = 'alice';
const NAMES = ['a', 'b', 'c'];

interface Member {
  readonly endpoint: string;
  readonly start: Start;
  process: Process;
}

export class TlsCluster {
  readonly #members: readonly Member[];

  private constructor(members: readonly Member[]) {
    this.#members = members;
  }

  /** Starts the members, and lets in nobody but users; `program` is the command of an etcd. */
  static async start(program: string, folder: string): Promise<TlsCluster> {
    const ports = await freePorts(2 * NAMES.length);
    const urls = ports.map((port) => `https://127.0.0.1:${port}`);
    const peers = urls.splice(NAMES.length);
    const initial = NAMES.map((name, i) => `${name}=${peers[i]}`).join(',');
    const members = urls.map((endpoint, i) => {
      const start = startOf(program, folder, {
        name: NAMES[i] ?? '',
        client: endpoint,
        peer: peers[i] ?? '',
        initial,
      });
      return { endpoint, start, process: new Process(start) };
    });
    const cluster = new TlsCluster(members);
    await cluster.#enableUsers();
    return cluster;
  }

  /** What leads an API server here. */
  get serverFlags(): readonly string[] {
    return [
      `--etcd-servers=${this.#endpoints.join(',')}`,
      `--etcd-cafile=${CA}`,
      `--etcd-certfile=${CLIENT_CERT}`,
      `--etcd-keyfile=${CLIENT_KEY}`,
    ];
  }

  get #endpoints(): readonly string[] {
    return this.#members.map(({ endpoint }) => endpoint);
  }

  /** Kills one member after the other; each serves again before it is the next one's turn. */
  async restartAll(): Promise<void> {
    for (const member of this.#members) {
      await member.process.stop('SIGKILL');
      member.process = new Process(member.start);
      await healthy([member.endpoint]);
    }
  }

  async #enableUsers(): Promise<void> {
    const run = (...args: readonly string[]): Promise<string> => etcdctl(this.#endpoints, args);
    await healthy(this.#endpoints);
    await run('role', 'add', 'root');
    for (const user of ['root', USER]) {
      await run('user', 'add', '--no-password', user);
      await run('user', 'grant-role', user, 'root');
    }
    await run('auth', 'enable');
  }
}

interface Place {
  readonly name: string;
  readonly client: string;
  readonly peer: string;
  readonly initial: string;
}

function startOf(program: string, folder: string, { name, client, peer, initial }: Place): Start {
  return {
    name: `etcd-${name}`,
    command: program,
    logFile: join(folder, `etcd-${name}.log`),
    args: [
      `--name=${name}`,
      `--data-dir=${join(folder, `etcd-${name}`)}`,
      `--listen-client-urls=${client}`,
      `--advertise-client-urls=${client}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=${initial}`,
      '--client-cert-auth',
      `--trusted-ca-file=${CA}`,
      `--cert-file=${join(TLS, 'server.crt')}`,
      `--key-file=${join(TLS, 'server.key')}`,
      '--peer-client-cert-auth',
      `--peer-trusted-ca-file=${CA}`,
      `--peer-cert-file=${join(TLS, 'server.crt')}`,
      `--peer-key-file=${join(TLS, 'server.key')}`,
    ],
  };
}

async function healthy(endpoints: readonly string[]): Promise<void> {
  await until(`${endpoints.length} members are healthy`, async () => {
    await etcdctl(endpoints, ['endpoint', 'health']);
    return true;
  });
}

/** Debian's, in the name of the API server. */
async function etcdctl(endpoints: readonly string[], args: readonly string[]): Promise<string> {
  const program = join(dirname(await debianEtcd()), 'etcdctl');
  const keys = [`--cacert=${CA}`, `--cert=${CLIENT_CERT}`, `--key=${CLIENT_KEY}`];
  return await mustRun(program, [`--endpoints=${endpoints.join(',')}`, ...keys, ...args]);
}
