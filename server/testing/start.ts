// Starts an etcd for a test, and manages its ports, flags, members and clients.
import { EtcdClient } from '../../client/client.ts';
import { at } from '../../lib/base/assert.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import type { ServerFlags } from '../embed/flag-config.ts';
import { LocalMember, type MemberControl } from './local-member.ts';
import { MemberGroup, type Seat } from './member-group.ts';
import { claimPort } from './port-claim.ts';
import { remoteMember } from './remote-member.ts';
import type { ClusterOptions, EtcdOptions, TestCluster, TestEtcd, TestMember } from './types.ts';

/** Half of etcd's defaults: fast failover without spurious elections on a busy machine. */
const CLUSTER_HEARTBEAT_MS = 50;
const CLUSTER_ELECTION_MS = 500;

/** Two more than etcd recommends. The number of connections grows quadratically. */
const MEMBERS_MAX = 9;

/** bcrypt's lowest cost: a login takes a millisecond instead of sixty. */
const BCRYPT_COST = 4;

/**
 * Starts an etcd of one member on a free port of 127.0.0.1, with its data in memory.
 *
 * @throws ConfigError for an unknown flag or an invalid value.
 * @example
 * ```ts
 * const { client, stop } = await startEtcd();
 * await client.kv.put('greeting', 'hello');
 * await stop();
 * ```
 */
export async function startEtcd(options: EtcdOptions = {}): Promise<TestEtcd> {
  const { members, advance, reset, stop } = await startCluster({ ...options, members: 1 });
  return { ...at(members, 0), advance, reset, stop, [Symbol.asyncDispose]: stop };
}

/**
 * Starts a cluster on free ports of 127.0.0.1, with its data in memory. Resolves when all members
 * serve clients.
 *
 * @throws RangeError for an invalid number of members; ConfigError for an invalid flag.
 * @example
 * ```ts
 * await using cluster = await startCluster({ members: 3 });
 * await cluster.kill(await cluster.leader());
 * const successor = await cluster.leader();
 * ```
 */
export async function startCluster(options: ClusterOptions = {}): Promise<TestCluster> {
  const { members = 3 } = options;
  if (!Number.isInteger(members) || members < 1 || members > MEMBERS_MAX) {
    throw new RangeError(`a cluster has 1 to ${MEMBERS_MAX} members, not ${members}`);
  }
  const setup = new Setup(options);
  try {
    return await setup.start(members);
  } catch (error) {
    await setup.stop();
    throw error;
  }
}

interface Address {
  readonly name: string;
  readonly url: string;
  readonly peerUrl: string;
}

/** Everything that is opened for one cluster. */
class Setup {
  readonly #options: EtcdOptions;
  readonly #group: MemberGroup = new MemberGroup();
  readonly #clients: EtcdClient[] = [];
  readonly #releases: (() => void)[] = [];

  constructor(options: EtcdOptions) {
    this.#options = options;
  }

  async start(count: number): Promise<TestCluster> {
    const addresses: Address[] = [];
    for (let number = 1; number <= count; number++) {
      addresses.push({
        name: String(this.#options.flags?.['name'] ?? `member-${number}`),
        url: await this.#urlOf('listen-client-urls', 'cert-file'),
        peerUrl: await this.#urlOf('listen-peer-urls', 'peer-cert-file'),
      });
    }
    const members = addresses.map((address) => this.#addMember(address, addresses));
    await this.#group.start();
    return this.#clusterOf(members);
  }

  async stop(): Promise<void> {
    for (const client of this.#clients.splice(0)) client.close();
    await this.#group.close();
    for (const release of this.#releases.splice(0)) release();
  }

  /** The URL that the test has chosen, or one on a free port. */
  async #urlOf(urlFlag: string, certificateFlag: string): Promise<string> {
    const { flags = {} } = this.#options;
    if (urlFlag in flags) return at(String(flags[urlFlag]).split(','), 0);
    const { port, release } = await claimPort();
    this.#releases.push(release);
    return `${certificateFlag in flags ? 'https' : 'http'}://127.0.0.1:${port}`;
  }

  #addMember(address: Address, all: readonly Address[]): TestMember {
    const control = controlOf(this.#options);
    const seat = this.#group.add(control, { ...flagsOf(address, all), ...this.#options.flags });
    return {
      name: address.name,
      url: address.url,
      client: this.#connect([address.url]),
      failNext: (method, code) => control.failNext(method, code),
      delay: (method, ms) => control.delay(method, ms),
      kill: () => this.#group.kill(seat),
      restart: () => this.#group.restart(seat),
    };
  }

  #clusterOf(members: readonly TestMember[]): TestCluster {
    const group = this.#group;
    const urls = members.map(({ url }) => url);
    const seatOf = (member: TestMember): Seat => {
      const seat = group.seats[members.indexOf(member)];
      if (seat === undefined) throw new RangeError('expected one of the members of this cluster');
      return seat;
    };
    return {
      members,
      urls,
      client: members.length === 1 ? at(members, 0).client : this.#connect(urls),
      leader: async () => at(members, group.seats.indexOf((await group.leader()).seat)),
      partition: async (...some) => await group.partition(some.map(seatOf)),
      heal: () => group.partition(group.seats),
      kill: async (member) => await group.kill(seatOf(member)),
      restart: async (member) => await group.restart(seatOf(member)),
      failNext: (method, code) => group.each(({ control }) => control.failNext(method, code)),
      delay: (method, ms) => group.each(({ control }) => control.delay(method, ms)),
      advance: (ms) => group.advance(ms),
      reset: () => group.reset(),
      stop: () => this.stop(),
      [Symbol.asyncDispose]: () => this.stop(),
    };
  }

  #connect(endpoints: readonly string[]): EtcdClient {
    const client = new EtcdClient({ ...this.#options.client, endpoints });
    this.#clients.push(client);
    return client;
  }
}

function controlOf({ isolation = 'none', logger = SILENT_LOGGER }: EtcdOptions): MemberControl {
  if (isolation === 'none') return new LocalMember(logger);
  if (isolation === 'worker' || isolation === 'process') return remoteMember(isolation, logger);
  throw new RangeError(`isolation is "none", "worker" or "process", not "${isolation}"`);
}

function flagsOf({ name, url, peerUrl }: Address, all: readonly Address[]): ServerFlags {
  const timing = {
    'heartbeat-interval': CLUSTER_HEARTBEAT_MS,
    'election-timeout': CLUSTER_ELECTION_MS,
  };
  return {
    name,
    'listen-client-urls': url,
    'advertise-client-urls': url,
    'listen-peer-urls': peerUrl,
    'initial-advertise-peer-urls': peerUrl,
    'initial-cluster': all.map((member) => `${member.name}=${member.peerUrl}`).join(','),
    'bcrypt-cost': BCRYPT_COST,
    ...(all.length > 1 ? timing : {}),
  };
}
