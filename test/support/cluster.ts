// The cluster of real processes that tests and benchmarks use. CONTRIBUTING.md has an example.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EtcdClient } from '../../client/client.ts';
import type { Member } from '../../lib/proto/gen/rpc.ts';
import { type Kind, type MemberChoice, type MemberSettings, TestMember } from './cluster-member.ts';
import { Inconclusive, InvariantViolation, NotConverged } from './failure.ts';
import type { MemberProcess } from './member-process.ts';
import type { PeerNetwork } from './peer-network.ts';
import { retried } from './until.ts';

const ANSWER_TIMEOUT_MS = 3000;

/** etcd: HealthInterval. A change of the membership is refused while a connection is younger. */
export const HEALTH_INTERVAL_MS = 5000;
export const HEALTH_WAIT_MS: number = HEALTH_INTERVAL_MS + 200;

/** The settings apply to every member; `create` can override them. */
export interface ClusterOptions extends MemberSettings {
  /** Starts this many members, named a, b, c and so on. Without it, use `found` or `create`. */
  readonly size?: number;
  /** Names and passwords. Each gets the root role, authentication is on, and clients are root. */
  readonly users?: { readonly root: string; readonly [name: string]: string };
  /** Carries all traffic between the members, and is closed with the cluster. */
  readonly network?: PeerNetwork;
}

export class TestCluster {
  readonly root: string;
  readonly #members: Map<string, TestMember> = new Map();
  readonly #options: ClusterOptions;

  constructor(options: ClusterOptions = {}) {
    this.root = mkdtempSync(join(tmpdir(), 'etcd-cluster-'));
    this.#options = options;
  }

  /** Resolves when all members serve. The caller closes the cluster. */
  static async start(options: ClusterOptions): Promise<TestCluster> {
    const cluster = new TestCluster(options);
    try {
      await cluster.#setUp();
      return cluster;
    } catch (error) {
      throw await cluster.#abandon(error);
    }
  }

  /** Runs `body` on a new cluster, and closes it. Data and logs are kept only after a failure. */
  static async run<T>(
    options: ClusterOptions,
    body: (cluster: TestCluster) => T | Promise<T>,
  ): Promise<T> {
    const cluster = await TestCluster.start(options);
    try {
      const result = await body(cluster);
      await cluster.close();
      return result;
    } catch (error) {
      throw await cluster.#abandon(error);
    }
  }

  /** Kills the members and removes their data. */
  async close(): Promise<void> {
    await this.#killAll();
    rmSync(this.root, { recursive: true, force: true });
  }

  get network(): PeerNetwork {
    if (this.#options.network === undefined) throw new Error('the cluster has no `network`');
    return this.#options.network;
  }

  get members(): readonly TestMember[] {
    return [...this.#members.values()];
  }

  get running(): readonly TestMember[] {
    return this.members.filter(({ isRunning }) => isRunning);
  }

  get endpoints(): readonly string[] {
    return this.running.map(({ endpoint }) => endpoint);
  }

  find(name: string): TestMember | undefined {
    return this.#members.get(name);
  }

  member(name: string): TestMember {
    const member = this.find(name);
    if (member === undefined) throw new Error(`there is no member ${name}`);
    return member;
  }

  /** Prepares a member without starting it. */
  async create(choice: MemberChoice): Promise<TestMember> {
    const { users, network, args = [] } = this.#options;
    const port = await network?.open(choice.name, () => this.find(choice.name)?.peerPort);
    const member = await TestMember.create(this.root, {
      ...this.#options,
      ...(users === undefined ? {} : { credentials: { user: 'root', password: users.root } }),
      ...(port === undefined ? {} : { advertisedPeerPort: port }),
      ...choice,
      args: [...args, ...(choice.args ?? [])],
    });
    this.#members.set(member.name, member);
    return member;
  }

  /** Starts a new cluster and waits until every member serves. */
  async found(kind: Kind, names: readonly string[]): Promise<void> {
    for (const name of names) await this.create({ name, kind });
    await this.foundWith(names.map((name) => this.member(name)));
  }

  async foundWith(members: readonly TestMember[]): Promise<void> {
    const processes = members.map((member) => member.launch(initialCluster(members), 'new'));
    for (const process of await Promise.all(processes)) await process.ready();
    await this.#options.network?.learn(members);
  }

  /** Adds a member and starts it; resolves with its id when it serves. A learner serves as one. */
  async join(member: TestMember, isLearner: boolean): Promise<bigint> {
    const others = this.running;
    const id = await retried('member add', async () => {
      const { cluster } = anyOf(others).client;
      // An earlier attempt may have worked without an answer.
      const known = (await cluster.memberList()).members;
      const found = known.find(({ peerUrls }) => peerUrls.includes(member.peerUrl));
      if (found !== undefined) return found.id;
      const added = await cluster.memberAdd([member.peerUrl], { isLearner });
      return added.member?.id ?? 0n;
    });
    await this.launchJoined(member, others);
    return id;
  }

  /** Starts a member that the cluster knows already. */
  async launchJoined(member: TestMember, others: readonly TestMember[]): Promise<void> {
    const process = await member.launch(initialCluster([...others, member]), 'existing');
    await process.ready();
  }

  /** Starts a member on the data that it has, without waiting until it serves. */
  launch(member: TestMember, flags: readonly string[] = []): Promise<MemberProcess> {
    return member.launch(initialCluster(this.members), 'new', flags);
  }

  /** Starts a stopped member again, and waits until it serves. */
  async restart(member: TestMember): Promise<void> {
    await (await this.launch(member)).ready();
  }

  async remove(member: TestMember): Promise<void> {
    this.#members.delete(member.name);
    await member.close();
    member.wipe();
  }

  /** Promotes a learner once it has caught up. */
  async promote(id: bigint): Promise<void> {
    await retried('promote', async () => {
      const found = (await this.list()).find((member) => member.id === id);
      // An earlier attempt may have worked without an answer.
      if (found?.isLearner !== false) await this.anyClient().cluster.memberPromote(id);
    });
  }

  /** The leader that all running members agree on. */
  async leader(): Promise<TestMember> {
    return await retried('a leader', async () => {
      const running = this.running;
      const statuses = await Promise.all(running.map((member) => member.status()));
      const leaders = new Set(statuses.map(({ leader }) => leader));
      const index = statuses.findIndex(({ header, leader }) => header?.memberId === leader);
      const found = running[index];
      if (found === undefined || leaders.size !== 1) throw new Error('no leader yet');
      return found;
    });
  }

  async followers(): Promise<readonly TestMember[]> {
    return (await this.leaderFirst()).slice(1);
  }

  /** Asks once, because an election could come between `leader` and `followers`. */
  async leaderFirst(): Promise<readonly [TestMember, ...TestMember[]]> {
    const leader = await this.leader();
    return [leader, ...this.running.filter((member) => member !== leader)];
  }

  async moveLeader(to: TestMember): Promise<void> {
    const targetId = (await to.status()).header?.memberId ?? 0n;
    await retried('move-leader', async () => {
      const leader = await this.leader();
      if (leader !== to) await leader.client.maintenance.moveLeader(targetId);
    });
    const now = await this.leader();
    if (now !== to) throw new Inconclusive(`${now.name} leads, not ${to.name}`);
  }

  async list(): Promise<readonly Member[]> {
    return (await this.anyClient().cluster.memberList()).members;
  }

  anyClient(): EtcdClient {
    return anyOf(this.running).client;
  }

  /** Requires equal hashes on all members up to the current revision, and returns that revision. */
  async compareHashes(): Promise<number> {
    const { header } = await this.anyClient().kv.get('hash', { timeoutMs: ANSWER_TIMEOUT_MS });
    const revision = header?.revision ?? 0;
    const told = await retried('a hash of each member', async () => {
      const asked = this.running.map(async (member) => ({
        name: member.name,
        ...(await member.hashKv(revision)),
      }));
      // Otherwise each retry for a member that is behind would add a hash to the others' work.
      await Promise.allSettled(asked);
      const all = await Promise.all(asked);
      const compacted = new Set(all.map(({ compactRevision }) => compactRevision));
      if (compacted.size > 1) throw new NotConverged(`compacted at ${[...compacted]}`);
      return all;
    });
    if (new Set(told.map(({ hash }) => hash)).size > 1) {
      const lines = told.map(({ name, hash }) => `${name}: ${hash}`);
      throw new InvariantViolation(`hashes at revision ${revision} differ\n${lines.join('\n')}`);
    }
    return revision;
  }

  async expectNoAlarms(): Promise<void> {
    const { alarms } = await this.anyClient().maintenance.alarms();
    if (alarms.length > 0)
      throw new InvariantViolation(`alarms: ${alarms.map(({ alarm }) => alarm)}`);
  }

  async #setUp(): Promise<void> {
    const { size = 0, kind = 'ours', users } = this.#options;
    await this.found(kind, [...'abcdefghi'.slice(0, size)]);
    if (users === undefined) return;
    // A client that has seen authentication off would go on to use its certificate's name.
    const client = this.member('a').connect();
    const { auth } = client;
    await auth.roleAdd('root');
    for (const [name, password] of Object.entries(users)) {
      await auth.userAdd(name, password);
      await auth.userGrantRole(name, 'root');
    }
    await auth.enable().finally(() => client.close());
  }

  /** Keeps data and logs, and returns an error that says where they are. */
  async #abandon(cause: unknown): Promise<Error> {
    for (const { name, log } of this.members) writeFileSync(join(this.root, `${name}.log`), log);
    await this.#killAll();
    const what = cause instanceof Error ? (cause.stack ?? cause.message) : String(cause);
    return new Error(`${what}\ndata and logs are in ${this.root}`, { cause });
  }

  async #killAll(): Promise<void> {
    await Promise.all(this.members.map((member) => member.close()));
    this.#options.network?.close();
  }
}

function initialCluster(members: readonly TestMember[]): string {
  return members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');
}

function anyOf(members: readonly TestMember[]): TestMember {
  const [first] = members;
  if (first === undefined) throw new Error('nobody is running');
  return first;
}
