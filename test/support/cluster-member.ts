// One member of a TestCluster across all its restarts, with a client that asks only this member.

import { rmSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { EtcdClient } from '../../client/client.ts';
import { readTlsFiles } from '../../client/index.ts';
import type { Credentials } from '../../client/token.ts';
import type { StatusResponse } from '../../lib/proto/gen/rpc.ts';
import { Cgroup } from './cgroup.ts';
import { FaultyDisk, Volume } from './faulty-disk.ts';
import { freePorts } from './free-ports.ts';
import { type Exit, MemberProcess } from './member-process.ts';
import { ETCDUTL_BIN, ROOT, SERVER_BIN } from './paths.ts';
import { builtRelease, debianEtcd, type Release } from './releases.ts';
import { mustRun } from './run.ts';
import { TIED } from './tied.ts';
import { retried } from './until.ts';

const ANSWER_TIMEOUT_MS = 3000;
const HASH_TIMEOUT_MS = 30_000;
const CONVERSION_TIMEOUT_MS = 600_000;
const SUPERVISOR_DELAY_MS = 1000;

/** The certificates of `hasTls`. The client's has the common name `alice`. */
export const TLS_FILES: Readonly<Record<'ca' | 'cert' | 'key', string>> = {
  ca: join(ROOT, 'test/fixtures/tls/ca.crt'),
  cert: join(ROOT, 'test/fixtures/tls/client.crt'),
  key: join(ROOT, 'test/fixtures/tls/client.key'),
};

const TLS_FLAGS = ['', 'peer-'].flatMap((side) => [
  `--${side}client-cert-auth`,
  `--${side}trusted-ca-file=${TLS_FILES.ca}`,
  `--${side}cert-file=${join(ROOT, 'test/fixtures/tls/server.crt')}`,
  `--${side}key-file=${join(ROOT, 'test/fixtures/tls/server.key')}`,
]);

/** This checkout, Debian's Go etcd, or an earlier release. */
export type Kind = 'ours' | 'etcd' | Release;

export interface MemberSettings {
  /** Default: `ours`. */
  readonly kind?: Kind;
  /** Runs this program in place of that of `kind`. */
  readonly bin?: string;
  /** Flags as we spell them. They are translated for Go etcd. */
  readonly args?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** A command that runs the program. */
  readonly prefix?: readonly string[];
  /** Mutual TLS for clients and peers. */
  readonly hasTls?: boolean;
  /** For peer certificates that come from `args`. */
  readonly peerScheme?: 'http' | 'https';
  /** The user of the member's client. */
  readonly credentials?: Credentials;
  /** Enables `disk`. */
  readonly hasFaultyDisk?: boolean;
  /** Enables `volume`, with this size. Needs root. */
  readonly volumeBytes?: number;
  /** Enables `cgroup`, with this limit. Needs root. */
  readonly memoryLimitBytes?: number;
  /** Enables `setFailpoint`. */
  readonly hasFailpoints?: boolean;
  /** Starts the member again a second after it exits by itself, as systemd or a kubelet would. */
  readonly isSupervised?: boolean;
}

export interface MemberChoice extends MemberSettings {
  readonly name: string;
  /** The port of a proxy through which the others reach the member. */
  readonly advertisedPeerPort?: number;
}

export class TestMember {
  readonly name: string;
  readonly dataDir: string;
  readonly clientPort: number;
  /** host:port */
  readonly endpoint: string;
  readonly url: string;
  readonly client: EtcdClient;
  /** The ends of its processes that the test did not ask for. */
  readonly exits: Exit[] = [];
  readonly #choice: MemberChoice;
  readonly #scheme: 'http' | 'https';
  readonly #peerScheme: 'http' | 'https';
  readonly #moreArgs: string[] = [];
  readonly #processes: MemberProcess[] = [];
  readonly #sparePeerPort: number;
  readonly #failpointPort: number;
  readonly #disk: FaultyDisk | undefined;
  readonly #volume: Volume | undefined;
  #cgroup: Cgroup | undefined;
  #kind: Kind;
  #peerPort: number;
  #process: MemberProcess | undefined;
  #restartTimer: NodeJS.Timeout | undefined;

  private constructor(
    root: string,
    choice: MemberChoice,
    ports: readonly number[],
    volume?: Volume,
  ) {
    const [clientPort = 0, peerPort = 0, sparePeerPort = 0, failpointPort = 0] = ports;
    const { name, credentials, hasTls, hasFaultyDisk, memoryLimitBytes, kind = 'ours' } = choice;
    this.name = name;
    this.dataDir = join(root, name);
    this.clientPort = clientPort;
    this.endpoint = `127.0.0.1:${clientPort}`;
    this.#scheme = hasTls === true ? 'https' : 'http';
    this.#peerScheme = choice.peerScheme ?? this.#scheme;
    this.url = `${this.#scheme}://${this.endpoint}`;
    this.client = this.connect(credentials);
    this.#choice = choice;
    this.#sparePeerPort = sparePeerPort;
    this.#failpointPort = failpointPort;
    this.#kind = kind;
    this.#peerPort = peerPort;
    this.#volume = volume;
    if (hasFaultyDisk === true) this.#disk = new FaultyDisk(this.dataDir);
    if (memoryLimitBytes !== undefined) {
      this.#cgroup = new Cgroup(`${name}-${clientPort}`, memoryLimitBytes);
    }
  }

  static async create(root: string, choice: MemberChoice): Promise<TestMember> {
    const { name, volumeBytes } = choice;
    const volume = volumeBytes ? await Volume.mount(join(root, name), volumeBytes) : undefined;
    return new TestMember(root, choice, await freePorts(4), volume);
  }

  /** Another client of this member, which the caller closes. */
  connect(credentials?: Credentials): EtcdClient {
    return new EtcdClient({
      endpoints: [this.url],
      ...(credentials === undefined ? {} : { credentials }),
      ...(this.#scheme === 'https' ? { tls: readTlsFiles(TLS_FILES) } : {}),
    });
  }

  get disk(): FaultyDisk {
    return this.#disk ?? this.#lacks('hasFaultyDisk');
  }

  get volume(): Volume {
    return this.#volume ?? this.#lacks('volumeBytes');
  }

  get cgroup(): Cgroup {
    return this.#cgroup ?? this.#lacks('memoryLimitBytes');
  }

  get kind(): Kind {
    return this.#kind;
  }

  /** The next start runs this checkout on the same data directory. */
  becomeOurs(): void {
    this.#kind = 'ours';
  }

  /** Converts the directory of the stopped member. The next start runs Go etcd on it. */
  async swapBack(): Promise<void> {
    const args = ['swap-back', `--data-dir=${this.dataDir}`, '--target-version=3.5'];
    await mustRun(ETCDUTL_BIN, args, { timeoutMs: CONVERSION_TIMEOUT_MS });
    this.#kind = 'etcd';
  }

  /** Takes effect at the next start, and overrides earlier flags. */
  addFlag(flag: string): void {
    this.#moreArgs.push(flag);
  }

  get peerPort(): number {
    return this.#peerPort;
  }

  get advertisedPeerPort(): number {
    return this.#choice.advertisedPeerPort ?? this.#peerPort;
  }

  get peerUrl(): string {
    return `${this.#peerScheme}://127.0.0.1:${this.advertisedPeerPort}`;
  }

  /** The next start listens for peers on another port. */
  movePeerPort(): void {
    this.#peerPort = this.#sparePeerPort;
  }

  /** Deletes the data directory. */
  wipe(): void {
    rmSync(this.dataDir, { recursive: true, force: true });
  }

  /** The output of all its processes. */
  get log(): string {
    return this.#processes.map(({ log }) => log).join('--- restart\n');
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  get process(): MemberProcess {
    if (this.#process === undefined) throw new Error(`${this.name} is not running`);
    return this.#process;
  }

  /** Starts the process without waiting until it serves. `more` are flags for this start only. */
  async launch(
    initialCluster: string,
    state: 'new' | 'existing',
    more: readonly string[] = [],
  ): Promise<MemberProcess> {
    const { dataDir, clientPort, peerPort, advertisedPeerPort } = this;
    const { bin, env = {}, prefix = [], args = [], hasTls, hasFailpoints } = this.#choice;
    const command = bin === undefined ? await commandOf(this.#kind) : [bin];
    const wrappers = [this.#cgroup, this.#volume, this.#disk].flatMap((part) => part?.prefix ?? []);
    const launched = new MemberProcess({
      ...{ dataDir, clientPort, peerPort, advertisedPeerPort, env },
      ...{ clientScheme: this.#scheme, peerScheme: this.#peerScheme },
      ...(hasFailpoints === true ? { failpointPort: this.#failpointPort } : {}),
      prefix: [...TIED, ...wrappers, ...prefix, ...command.slice(0, -1)],
      bin: command.at(-1) ?? '',
      args: [
        `--name=${this.name}`,
        `--initial-cluster=${initialCluster}`,
        `--initial-cluster-state=${state}`,
        '--initial-cluster-token=proof',
        ...(hasTls === true ? TLS_FLAGS : []),
        ...spelled(this.#kind, [...args, ...this.#moreArgs, ...more]),
      ],
    });
    this.#process = launched;
    this.#processes.push(launched);
    const onExit = (exit: Exit): void => {
      if (this.#process !== launched) return;
      this.#process = undefined;
      this.exits.push(exit);
      if (this.#choice.isSupervised !== true) return;
      const again = (): void => void this.launch(initialCluster, state);
      this.#restartTimer = setTimeout(again, SUPERVISOR_DELAY_MS);
    };
    launched.exited.then(onExit, () => undefined);
    return launched;
  }

  /** Sets a failpoint with gofail's protocol. It lasts until the process ends. */
  async setFailpoint(name: string, terms: string): Promise<void> {
    const url = `http://127.0.0.1:${this.#failpointPort}/${name}`;
    const { status } = await fetch(url, { method: 'PUT', body: terms });
    if (status !== 204) throw new Error(`${this.name} refuses ${name}=${terms}: ${status}`);
  }

  async kill(): Promise<void> {
    const running = this.#process;
    this.#process = undefined;
    clearTimeout(this.#restartTimer);
    await running?.kill();
  }

  async stop(timeoutMs?: number): Promise<Exit> {
    const running = this.process;
    this.#process = undefined;
    return await running.stop(timeoutMs);
  }

  /** Kills the member, and frees everything but its data. */
  async close(): Promise<void> {
    await this.kill();
    this.client.close();
    this.#volume?.remove();
    // A cgroup is busy until the last child of the member has exited.
    await retried('the removal of the cgroup', async () => this.#cgroup?.remove());
    this.#cgroup = undefined;
  }

  /** The hash of the history up to `revision`. A learner reports it only on its peer port. */
  async hashKv(revision: number): Promise<{ hash: number; compactRevision: number }> {
    if ((await this.status()).isLearner) return await peerHashKv(this.peerPort, revision);
    return await this.client.maintenance.hashKv(this.url, revision, { timeoutMs: HASH_TIMEOUT_MS });
  }

  status(): Promise<StatusResponse> {
    return this.client.maintenance.status({ timeoutMs: ANSWER_TIMEOUT_MS });
  }

  whenLogged(part: string | RegExp): Promise<void> {
    return retried(`${this.name} logs "${part}"`, async () => {
      if (!(typeof part === 'string' ? this.log.includes(part) : part.test(this.log)))
        throw new Error('not yet');
    });
  }

  /** Waits until a plain HTTP request for `path` gets `status`, and returns the body. */
  whenProbed(path: string, status: number): Promise<string> {
    return retried(`${path} of ${this.name} answers ${status}`, async () => {
      const signal = AbortSignal.timeout(2000);
      const response = await fetch(`http://${this.endpoint}${path}`, { signal });
      const body = await response.text();
      if (response.status !== status) throw new Error(body);
      return body;
    });
  }

  #lacks(setting: keyof MemberSettings): never {
    throw new Error(`${this.name} was created without ${setting}`);
  }
}

async function commandOf(kind: Kind): Promise<readonly string[]> {
  if (kind === 'etcd') return [await debianEtcd()];
  if (kind !== 'ours') return [join(await builtRelease(kind), 'bin/etcd')];
  if (process.env['VITEST'] === undefined || process.env['ETCD_TS_BIN']) return [SERVER_BIN];
  // Vitest runs without a build.
  return [process.execPath, (await import('./programs.ts')).PROGRAMS.etcd];
}

/** Translates our flags for etcd 3.5, and leaves out those that it lacks. */
function spelled(kind: Kind, args: readonly string[]): readonly string[] {
  if (kind !== 'etcd') return args;
  const missing = /^--(snapshot-catchup-entries|cluster-version-max)/;
  const known = args.filter((arg) => !missing.test(arg));
  return known.map((arg) =>
    arg
      .replace(/^--(corrupt|downgrade)-check-time/, '--experimental-$1-check-time')
      .replace('--feature-gates=InitialCorruptCheck=true', '--experimental-initial-corrupt-check'),
  );
}

/** The request is a GET with a body, which `fetch` refuses. */
function peerHashKv(
  port: number,
  revision: number,
): Promise<{ hash: number; compactRevision: number }> {
  return new Promise((resolve, reject) => {
    const path = '/members/hashkv';
    const options = { host: '127.0.0.1', port, path, signal: AbortSignal.timeout(HASH_TIMEOUT_MS) };
    const call = request({ ...options, method: 'GET' }, (response) => {
      const taken = text(response).then((body) => {
        if (response.statusCode !== 200) throw new Error(`${response.statusCode} ${body}`);
        const { hash, compact_revision: compactRevision = 0 } = JSON.parse(body);
        resolve({ hash, compactRevision });
      });
      taken.catch(reject);
    });
    call.on('error', reject);
    const body = JSON.stringify({ revision });
    call.setHeader('content-length', body.length);
    call.end(body);
  });
}
