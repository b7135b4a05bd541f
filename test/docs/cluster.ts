// Three members set up by the manual, with a writer beside them. `check` is the outcome of most
// procedures: one cluster, in which every member has every acknowledged write.
import { rejects } from 'node:assert';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { EtcdClient } from '../../client/client.ts';
import { utf8Text } from '../../lib/base/bytes.ts';
import { invariant } from '../support/failure.ts';
import { until } from '../support/until.ts';
import { block, read } from './blocks.ts';
import type { Machine } from './machine.ts';
import type { Site } from './site.ts';

export const CERTIFICATES = block('docs/tls.md', 'openssl req');
export const SERVICE = block('docs/install.md', 'useradd');
export const ENDPOINTS = block('docs/operations.md', 'export ETCDCTL_ENDPOINTS');

const PREFIX = 'written/';
const valueFor = (key: string): string => key.repeat(key.endsWith('/3') ? 100_000 : 10);

export async function issueCertificates(machine: Machine): Promise<void> {
  await machine.follow(CERTIFICATES, () => machine.sh('openssl verify -CAfile ca.crt *.crt'));
}

export class Cluster {
  /** The machines that should be members now. */
  members: Machine[] = [];
  readonly #site: Site;
  readonly #clients: Map<Machine, EtcdClient> = new Map();
  /** The revision of each acknowledged key. */
  readonly #written: Map<string, number> = new Map();
  readonly #undone: Set<string> = new Set();
  #sent = 0;
  #isWriting = false;
  #writer: Promise<void> | undefined;

  constructor(site: Site) {
    this.#site = site;
  }

  /** By default the members are services of the checked-out build. */
  static async start(
    site: Site,
    how: { readonly build?: string; readonly start?: (machine: Machine) => Promise<unknown> } = {},
  ): Promise<Cluster> {
    const cluster = new Cluster(site);
    for (const n of [1, 2, 3]) cluster.members.push(await cluster.machine(n, how.build));
    await cluster.each(how.start ?? ((machine) => cluster.install(machine)));
    if (site.isSecure)
      await cluster.first.sh(
        'etcdctl user add root --no-password; etcdctl user grant-role root root; etcdctl auth enable',
      );
    cluster.write();
    await cluster.check();
    return cluster;
  }

  get first(): Machine {
    return this.members[0];
  }

  each<T>(act: (machine: Machine) => Promise<T>): Promise<T[]> {
    return Promise.all(this.members.map(act));
  }

  /** A machine whose shell has the endpoints and, with TLS, the settings for certificates. */
  async machine(n: number, build?: string): Promise<Machine> {
    const machine = await this.#site.machine(n, build);
    await machine.follow(ENDPOINTS, () => machine.sh('printenv ETCDCTL_ENDPOINTS'));
    if (!this.#site.isSecure) return machine;
    if (n === 1) await issueCertificates(machine);
    if (n > 3)
      await this.first.sh(
        `issue infra${n} etcd-member -addext $both -addext subjectAltName=IP:10.0.0.${n}`,
      );
    await machine.sh(`install -m 644 ca.crt root.* infra${n}.* /etc/etcd
export ETCDCTL_CACERT=/etc/etcd/ca.crt ETCDCTL_CERT=/etc/etcd/root.crt ETCDCTL_KEY=/etc/etcd/root.key
export ETCD_{,PEER_}{CERT_FILE=/etc/etcd/infra${n}.crt,KEY_FILE=/etc/etcd/infra${n}.key}
export ETCD_{,PEER_}{TRUSTED_CA_FILE=/etc/etcd/ca.crt,CLIENT_CERT_AUTH=true}`);
    return machine;
  }

  /** Installs and starts the service. `settings` are added to those of the example. */
  async install(machine: Machine, settings = ''): Promise<void> {
    await machine.follow(SERVICE, () => machine.sh('systemctl is-active etcd'), {
      // "Put each machine's name and addresses into /etc/default/etcd before the last command."
      'daemon-reload': async () => {
        const tls = await machine.sh("env | sed -n '/^ETCD_/p'");
        await machine.write(
          '/etc/default/etcd',
          machine.own(read('docs/systemd/etcd.env')) + tls + settings,
        );
        return 'daemon-reload';
      },
    });
  }

  client(machine: Machine): EtcdClient {
    const client = this.#clients.get(machine) ?? this.#connect(machine, 'root');
    this.#clients.set(machine, client);
    return client;
  }

  async id(machine: Machine): Promise<string> {
    return (await this.client(machine).maintenance.status()).header.memberId.toString(16);
  }

  async leader(): Promise<Machine> {
    const all = await this.each((machine) => this.client(machine).maintenance.status());
    return this.members[all.findIndex(({ header, leader }) => header.memberId === leader)];
  }

  async revision(): Promise<number> {
    return (await this.client(this.first).kv.get('x')).header.revision;
  }

  write(): void {
    this.#isWriting = true;
    this.#writer = this.#keepWriting();
  }

  async stopWriting(): Promise<void> {
    this.#isWriting = false;
    await this.#writer;
  }

  /** From now on, what was written after `revision` must be gone. */
  rewind(revision: number): void {
    const later = [...this.#written].filter(([, at]) => at > revision);
    invariant(later.length > 0, `nothing was written after revision ${revision}`);
    for (const [key] of later) {
      this.#written.delete(key);
      this.#undone.add(key);
    }
  }

  async check(): Promise<void> {
    const enough = this.#written.size + (this.#isWriting ? 6 : 0);
    await until('writes are acknowledged', () => this.#written.size >= enough);
    const expected = [...this.#written];
    const revision = Math.max(...this.#written.values());
    const states = await this.each((machine) =>
      until(`${machine.endpoint} answers`, () => this.#checkMember(machine, expected, revision)),
    );
    invariant(new Set(states).size === 1, `members differ:\n${states.join('\n')}`);
    if (!this.#site.isSecure) return;
    const stranger = this.#connect(this.first, 'infra1');
    await rejects(stranger.kv.get('x', { timeoutMs: 30_000 }), /permission denied/);
    stranger.close();
  }

  /** For a block that ends with `endpoint hashkv`. */
  async checkHashes(output: string, count: number = this.members.length): Promise<void> {
    const hashes = output.match(/(?<=^\S+:2379, )\d+/gm)?.slice(-count) ?? [];
    invariant(hashes.length === count && new Set(hashes).size === 1, `unequal hashes:\n${output}`);
    await this.check();
  }

  async #checkMember(
    machine: Machine,
    expected: readonly [string, number][],
    revision: number,
  ): Promise<string> {
    const { kv, cluster, maintenance } = this.client(machine);
    const { kvs, header } = await kv.get(PREFIX, { prefix: true });
    const { members } = await cluster.memberList();
    const voters = members
      .filter(({ isLearner }) => !isLearner)
      .flatMap(({ peerUrls }) => peerUrls);
    const wanted = this.members.map(({ number }) =>
      this.#site.withScheme(`http://10.0.0.${number}:2380`),
    );
    invariant(
      `${voters.sort()}` === `${wanted.sort()}`,
      `${machine.endpoint} has the voters ${voters}`,
    );
    const stored = new Map(kvs.map((pair) => [utf8Text(pair.key), pair]));
    for (const [key, at] of expected) {
      const pair = stored.get(key);
      invariant(
        pair?.modRevision === at && utf8Text(pair.value) === valueFor(key),
        `${machine.endpoint} lost ${key}`,
      );
    }
    for (const key of this.#undone)
      invariant(!stored.has(key), `${machine.endpoint} still has ${key}`);
    const { hash } = await maintenance.hashKv(machine.endpoint, revision);
    return `cluster ${header.clusterId}, hash ${hash}`;
  }

  async #keepWriting(): Promise<void> {
    while (this.#isWriting) {
      const key = `${PREFIX}${this.#sent++}`;
      const { kv } = this.client(this.members[this.#sent % this.members.length]);
      // Procedures stop members, so a put may fail.
      const put = await kv.put(key, valueFor(key), { timeoutMs: 1000 }).catch(() => undefined);
      if (put !== undefined) this.#written.set(key, put.header.revision);
      await pause(25);
    }
  }

  #connect({ endpoint }: Machine, name: string): EtcdClient {
    if (!this.#site.isSecure) return new EtcdClient({ endpoints: [endpoint] });
    const [ca, cert, key] = ['ca.crt', `${name}.crt`, `${name}.key`].map((file) =>
      readFileSync(join(this.#site.home, file)),
    );
    return new EtcdClient({ endpoints: [endpoint], tls: { ca, cert, key } });
  }
}
