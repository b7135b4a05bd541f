// Implements the MemberPort of operator/controller. Uses only etcd's own API, so that it works with
// any etcd.
//
// Cluster queries are sent to all members concurrently and the first good response wins, so a hung
// member causes no delay. Only the member list, which every round needs, is first asked of one.
// Changes are sent to one member, preferably the leader. They are not retried, since the response
// may be lost after the change took effect. The next round observes the result.

import { once } from 'node:events';
import type { EtcdClient } from '../../client/client.ts';
import { memberAddress } from '../../client/member-address.ts';
import type { CallOptions } from '../../client/method.ts';
import { DISK_NEARLY_FULL } from '../../lib/base/member-report.ts';
import type { MemberAct } from '../model/action.ts';
import type { Account, MarkedUsers, ObservedAuth, SeenAccount } from '../model/auth.ts';
import type { LoadedCertificates } from '../model/loaded.ts';
import type {
  Alarm,
  ArchiveFigures,
  ClusterKey,
  DiskReport,
  MemberAnswer,
  MemberEndpoint,
  MemberList,
  RestoreProgress,
  Restrictions,
  SilentReport,
} from '../model/observed.ts';
import { parseArchiveFigures } from './archive-figures.ts';
import type { PasswordSource, Way } from './cluster-tokens.ts';
import { ClusterUsers, wayOf } from './cluster-users.ts';
import { isCompacted } from './compaction.ts';
import { compareData } from './compare-data.ts';
import { codeOf } from './error-code.ts';
import { parseLoaded } from './loaded-certificates.ts';
import { maintain, type ReachedMember } from './maintain.ts';
import { type MaterialSource, MemberClients } from './member-clients.ts';
import { readMetrics } from './metrics-text.ts';
import { isolateLookups } from './name-lookups.ts';
import { connected, succeedsWithin } from './own-delay.ts';
import { parseRestoreProgress } from './restore-progress.ts';
import { readSilentReport } from './silent-report.ts';
import { tryAccess } from './try-access.ts';
import { verifyLearner } from './verify-learner.ts';

/** How long a change waits for the leader's status: the rest of its deadline is for a follower. */
const LEADER_SEARCH_MS = 3_000;
/** The caller's signal ends a query far sooner. This ends one that nobody awaits any more. */
const QUERY_TIMEOUT_MS = 60_000;
/** A healthy member lists the members sooner, so the others are rarely asked too. */
const FIRST_LIST_PATIENCE_MS = 100;
/** etcd's alarm type numbers. */
const ALARM_NUMBERS = { NOSPACE: 1, CORRUPT: 2 } as const;

/**
 * The errors of a status that are not alarms. Versions word their alarms differently, so alarms are
 * not parsed here. etcd: server/etcdserver/api/v3rpc/maintenance.go (Status).
 */
const NOT_AN_ALARM = /^etcdserver: (no leader|the disk is stalled|the store is damaged)/;

/** cluster-users.ts handles user changes. */
type Asked = Exclude<MemberAct, { readonly kind: 'changeAuth' }>;
/** maintain.ts handles database maintenance. */
type Change = Exclude<Asked, { readonly kind: 'maintain' }>;

/** Errors that mean the change is already done or needs more time. The next round sees which. */
const NO_FAILURES: Readonly<Record<Change['kind'], readonly string[]>> = {
  // The ID derives from the URL and the current second, so a quick repeat conflicts on the ID
  // first.
  memberAdd: ['peerUrlExist', 'memberExist'],
  memberPromote: ['learnerNotReady', 'memberNotLearner'],
  memberRemove: ['memberNotFound'],
  memberUpdate: [],
  moveLeader: [],
  disarmAlarm: [],
};

export class EtcdMembers {
  readonly #clients: MemberClients;
  readonly #users: ClusterUsers;
  readonly #materialOf: MaterialSource;

  /**
   * `materialOf` supplies certificates for members with TLS, and `passwordOf` passwords for members
   * with authentication.
   */
  constructor(
    materialOf: MaterialSource = () => undefined,
    passwordOf: PasswordSource = () => undefined,
  ) {
    isolateLookups();
    this.#materialOf = materialOf;
    this.#users = new ClusterUsers(passwordOf);
    this.#clients = new MemberClients(materialOf, this.#users);
  }

  async status(endpoint: MemberEndpoint, signal: AbortSignal): Promise<MemberAnswer> {
    const client = this.#clients.get(endpoint);
    const options = queryOptions(signal);
    const [reply, disk] = await connected(client, signal)
      .then(() =>
        Promise.all([client.maintenance.status(options), readDisk(client, endpoint.url, options)]),
      )
      .catch((error: unknown) => {
        this.#clients.forget(endpoint, client);
        throw error;
      });
    const { memberId = 0n, clusterId = 0n } = reply.header ?? {};
    return {
      kind: 'answered',
      memberId: hex(memberId),
      clusterId: hex(clusterId),
      ...(reply.leader === 0n ? {} : { leaderId: hex(reply.leader) }),
      isLearner: reply.isLearner,
      version: reply.version,
      dbSizeBytes: reply.dbSize,
      dbInUseBytes: reply.dbSizeInUse,
      ...(reply.dbSizeQuota > 0 ? { dbQuotaBytes: reply.dbSizeQuota } : {}),
      ...(reply.downgradeInfo?.enabled === true
        ? { downgradeTarget: reply.downgradeInfo.targetVersion }
        : {}),
      ...(reply.storageVersion === '' ? {} : { storageVersion: reply.storageVersion }),
      revision: reply.header?.revision ?? 0,
      raftTerm: reply.raftTerm,
      raftAppliedIndex: reply.raftAppliedIndex,
      hasAlarms: reply.errors.some((text) => !NOT_AN_ALARM.test(text)),
      ...(reply.errors.includes(DISK_NEARLY_FULL) && { isDiskNearlyFull: true }),
      ...(disk === undefined ? {} : { disk }),
    };
  }

  /** Rejects unless a new connection works: name lookup, route and certificates. */
  async connectAnew(endpoint: MemberEndpoint, signal: AbortSignal): Promise<void> {
    const clients = new MemberClients(this.#materialOf, this.#users);
    await connected(clients.get(endpoint), signal)
      .then(({ maintenance }) => maintenance.status(queryOptions(signal)))
      .finally(() => clients.close());
  }

  silentReport({ url }: MemberEndpoint, signal: AbortSignal): Promise<SilentReport> {
    return readSilentReport(url, signal);
  }

  /**
   * The list of the cluster `clusterId` if any member answers for it, else of whichever cluster
   * answers.
   */
  async memberList(
    endpoints: readonly MemberEndpoint[],
    clusterId: string | undefined,
    signal: AbortSignal,
  ): Promise<MemberList> {
    const ask = async (endpoint: MemberEndpoint): Promise<MemberList> => {
      const { cluster } = await connected(this.#clients.get(endpoint), signal);
      const { header, members } = await cluster.memberList(queryOptions(signal));
      const entries = members.map(({ id, name, peerUrls, isLearner }) => {
        // Normalize the URLs, since later code compares them as strings.
        return { id: hex(id), name, peerUrls: peerUrls.map(memberAddress), isLearner };
      });
      return { kind: 'known', clusterId: hex(header?.clusterId ?? 0n), entries };
    };
    const ours = async (answer: Promise<MemberList>): Promise<MemberList> => {
      const list = await answer;
      if (clusterId === undefined || list.clusterId === clusterId) return list;
      throw new Error(`a member of cluster ${list.clusterId}`);
    };
    const asked = endpoints.slice(0, 1).map(ask);
    const first = firstOf(asked.map(ours));
    if (await succeedsWithin(FIRST_LIST_PATIENCE_MS, first)) return await first;
    asked.push(...endpoints.slice(1).map(ask));
    return await firstOf(asked.map(ours)).catch(() => firstOf(asked));
  }

  async hashKv(endpoint: MemberEndpoint, revision: number, signal: AbortSignal): Promise<number> {
    const client = this.#clients.get(endpoint);
    return (await client.maintenance.hashKv(endpoint.url, revision, { signal })).hash;
  }

  /** Linearizable and written to the log, so call it only when a status reports alarms. */
  async alarms(
    endpoints: readonly MemberEndpoint[],
    signal: AbortSignal,
  ): Promise<readonly Alarm[]> {
    const asked = endpoints.map((endpoint) =>
      this.#clients.get(endpoint).maintenance.alarms(queryOptions(signal)),
    );
    const { alarms } = await firstOf(asked);
    return alarms.flatMap(({ memberId, alarm }) => {
      const type = (['NOSPACE', 'CORRUPT'] as const).find((each) => ALARM_NUMBERS[each] === alarm);
      return type === undefined ? [] : { memberId: hex(memberId), type };
    });
  }

  /** Whether authentication is enabled, and the state of these users. */
  async auth(
    endpoints: readonly MemberEndpoint[],
    accounts: readonly Account[],
    signal: AbortSignal,
  ): Promise<ObservedAuth> {
    const way = wayOf(endpoints, this.#materialOf);
    if (way === undefined) return { kind: 'unknown', message: 'no member to ask' };
    return await this.#users.observe(way, accounts, signal);
  }

  async markedUsers(
    endpoints: readonly MemberEndpoint[],
    signal: AbortSignal,
  ): Promise<MarkedUsers> {
    const way = wayOf(endpoints, this.#materialOf);
    if (way === undefined) return { kind: 'unknown', message: 'no member to ask' };
    return await this.#users.marked(way, signal);
  }

  access({ url, secret }: MemberEndpoint, signal: AbortSignal): Promise<Restrictions> {
    return tryAccess(url, secret === undefined ? undefined : this.#materialOf(secret), signal);
  }

  async loaded({ url }: MemberEndpoint, signal: AbortSignal): Promise<LoadedCertificates> {
    return parseLoaded(await readMetrics(url, signal));
  }

  async archive({ url }: MemberEndpoint, signal: AbortSignal): Promise<ArchiveFigures | undefined> {
    return parseArchiveFigures(await readMetrics(url, signal));
  }

  async isCompacted(endpoint: MemberEndpoint, signal: AbortSignal): Promise<boolean> {
    return await isCompacted(this.#clients.get(endpoint), signal);
  }

  async restoreProgress(
    { url }: MemberEndpoint,
    signal: AbortSignal,
  ): Promise<RestoreProgress | undefined> {
    return parseRestoreProgress(await readMetrics(url, signal));
  }

  async account(
    endpoints: readonly MemberEndpoint[],
    account: Account,
    signal: AbortSignal,
  ): Promise<SeenAccount> {
    return await this.#users.look(this.#wayTo(endpoints), account, signal);
  }

  async perform(
    endpoints: readonly MemberEndpoint[],
    change: MemberAct,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    if (change.kind === 'changeAuth') {
      await this.#users.perform(this.#wayTo(endpoints), change.change, signal);
      return undefined;
    }
    if (change.kind === 'maintain') return await this.#maintain(endpoints, change, signal);
    const reached = await this.#find(endpoints, change, signal);
    try {
      await apply(reached.client, change, signal);
    } catch (error) {
      if (!NO_FAILURES[change.kind].includes(codeOf(error))) throw error;
      if (codeOf(error) === 'learnerNotReady') return 'the learner has not caught up yet';
    }
    return undefined;
  }

  keepOnly({ namespace, name }: ClusterKey, urls: readonly string[]): void {
    this.#clients.keepOnly(`${namespace}/${name}`, urls);
  }

  forget(key: ClusterKey): void {
    this.keepOnly(key, []);
    this.#users.forget(`${key.namespace}/${key.name}`);
  }

  close(): void {
    this.#clients.close();
  }

  #wayTo(endpoints: readonly MemberEndpoint[]): Way {
    const way = wayOf(endpoints, this.#materialOf);
    if (way === undefined) throw new Error('no member to ask');
    return way;
  }

  async #maintain(
    endpoints: readonly MemberEndpoint[],
    change: Asked & { readonly kind: 'maintain' },
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const { work } = change;
    if (work.kind === 'verify') {
      const reach = (name: string): ReachedMember => {
        const endpoint = endpoints.find((each) => each.name === name);
        if (endpoint === undefined) throw new Error(`${name} does not answer`);
        return { url: endpoint.url, client: this.#clients.get(endpoint) };
      };
      const source = work.source === undefined ? undefined : reach(work.source);
      return await verifyLearner(work, [reach(work.learner), source], signal);
    }
    if (work.kind !== 'compare') {
      return await maintain(await this.#find(endpoints, change, signal), work, signal);
    }
    const all = endpoints.map((endpoint) => {
      return { name: endpoint.name, url: endpoint.url, client: this.#clients.get(endpoint) };
    });
    return await compareData(all, signal);
  }

  /**
   * Finds the leader, or else the first capable member. Only the leader can promote, and a follower
   * forwards a token but not the identity in a client certificate. A follower is therefore used
   * only if the leader is unreachable.
   */
  async #find(
    endpoints: readonly MemberEndpoint[],
    change: Asked,
    signal: AbortSignal,
  ): Promise<ReachedMember> {
    const searching = AbortSignal.any([signal, AbortSignal.timeout(LEADER_SEARCH_MS)]);
    const asked = endpoints.map(async (endpoint) => {
      const answer = await this.status(endpoint, signal);
      const why = whyNot(change, answer);
      if (why !== undefined) throw new Error(`${endpoint.name} ${why}`);
      const isLeader = answer.memberId === answer.leaderId;
      return { client: this.#clients.get(endpoint), url: endpoint.url, isLeader };
    });
    if (change.kind === 'maintain' && change.work.kind === 'defragment')
      return await firstOf(asked);
    const leaders = asked.map(async (answer) => {
      const reached = await answer;
      if (!reached.isLeader) throw new Error('a follower');
      return reached;
    });
    const leader = await Promise.race([
      Promise.any(leaders).catch(() => undefined),
      once(searching, 'abort').then(() => undefined),
    ]);
    return leader ?? (await firstOf(asked));
  }
}

function queryOptions(signal: AbortSignal): CallOptions {
  return { signal, timeoutMs: QUERY_TIMEOUT_MS };
}

async function readDisk(
  client: EtcdClient,
  url: string,
  options: CallOptions,
): Promise<DiskReport | undefined> {
  try {
    const status = await client.maintenance.diskStatus(url, options);
    const { stalledMs, lastScrubMs: _, ...report } = status;
    return { ...report, isStalled: stalledMs > 0 };
  } catch {
    // Go etcd and earlier releases lack the method. The status call reports any other failure.
    return undefined;
  }
}

/** A learner refuses all changes, and only the leader can transfer leadership. */
function whyNot(change: Asked, answer: MemberAnswer): string | undefined {
  const { memberId, leaderId, isLearner } = answer;
  if (change.kind === 'maintain' && change.work.kind === 'defragment') {
    return memberId === change.work.memberId ? undefined : 'is another member';
  }
  if (isLearner || leaderId === undefined) return 'cannot change it';
  return change.kind === 'moveLeader' && memberId !== change.leaderId ? 'does not lead' : undefined;
}

async function apply(client: EtcdClient, change: Change, signal: AbortSignal): Promise<void> {
  const { cluster, maintenance } = client;
  switch (change.kind) {
    case 'memberAdd':
      await cluster.memberAdd([change.peerUrl], { isLearner: true, signal });
      return;
    case 'memberPromote':
      await cluster.memberPromote(fromHex(change.memberId), { signal });
      return;
    case 'memberRemove':
      await cluster.memberRemove(fromHex(change.memberId), { signal });
      return;
    case 'memberUpdate':
      await cluster.memberUpdate(fromHex(change.memberId), [change.peerUrl], { signal });
      return;
    case 'moveLeader':
      await maintenance.moveLeader(fromHex(change.targetId), { signal });
      return;
    case 'disarmAlarm': {
      const { memberId, type } = change.alarm;
      const alarm = { memberId: fromHex(memberId), alarm: ALARM_NUMBERS[type] };
      await maintenance.deactivateAlarm(alarm, { signal });
      return;
    }
  }
}

/** The first success; if there is none, the first failure, which says more than "all failed". */
async function firstOf<T>(asked: readonly Promise<T>[]): Promise<T> {
  try {
    return await Promise.any(asked);
  } catch (error) {
    const first: unknown = error instanceof AggregateError ? error.errors[0] : error;
    throw first instanceof Error ? first : new Error('no member to ask', { cause: error });
  }
}

/** As etcdctl prints it: without leading zeros. */
function hex(id: bigint): string {
  return id.toString(16);
}

function fromHex(id: string): bigint {
  return BigInt(`0x${id}`);
}
