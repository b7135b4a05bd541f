// Keeps the history that a restore has given up out of the restored cluster. The restored members
// are its founders. This member exchanges no Raft message with a founder that has not served yet,
// until that founder's view of the cluster shows the same history. It hears an unknown sender only
// once a trusted member lists it. See ADR 31.

import { createHash, randomUUID } from 'node:crypto';
import { must } from '../../../lib/base/assert.ts';
import { type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { resultOf } from '../../../lib/base/result-of.ts';
import type { Cancel } from '../../../lib/process/scheduler.ts';
import type { OwnHash } from '../../cluster/corruption.ts';
import { formatId, type Member, maybeParseId } from '../../cluster/member.ts';
import { clusterIdOf } from '../../cluster/member-id.ts';
import { hasPublished, type Kinship, kinshipOf } from '../../cluster/restored-founders.ts';
import {
  ClusterQuestionError,
  fetchMembers,
  type RemoteCluster,
} from '../../cluster/transport/cluster-queries.ts';
import type { PeerConnector } from '../../cluster/transport/peer-connector.ts';
import { type Message, MessageType } from '../../raft/types.ts';
import {
  type RestoreRecord,
  readRestoreRecord,
  writeRestoreRecord,
} from '../../storage/disk-records.ts';
import { isUnstartedRestore } from '../boot/missing-members.ts';
import { FOUNDING_QUESTION_MS } from '../components/limits.ts';
import type { PeerPorts } from '../parts/member-edges.ts';
import type { Parts } from '../parts/member-parts.ts';

/** A machine that is kept out of a restored cluster is asked too often to log each answer. */
const KEPT_OUT_REPORT_MS = 30_000;

type Restored = Parts<'host' | 'config' | 'storage' | 'store' | 'membership' | 'node' | 'raft'>;

const PROBLEMS: Readonly<Record<Exclude<Kinship, 'sibling'>, string>> = {
  ahead: 'it has served, but nothing shows that it did so after this restore',
  otherData: 'it was restored from other data, or with another --bump-revision',
  earlier: 'it has the data from before this restore, or its cluster has removed this member',
  otherId: 'it has missed this restore, or was restored from other data or with other flags',
};

const ADVICE =
  'never restore a machine that serves the right data; restore those that do not serve, which may ' +
  'include this one, from the same file with the same flags and release of etcdutl, or run etcdctl ' +
  'member replace on them; if a cluster has served and has lost its quorum, start its stopped ' +
  'members instead (docs/restore.md)';

export class FounderCheck {
  readonly #member: Restored;
  readonly #connector: () => PeerConnector;
  readonly #logger: Logger;
  /** Undefined unless this member was restored. */
  #record: RestoreRecord | undefined = undefined;
  #isUnsaved = false;
  #maySave = false;
  #founders: readonly bigint[] = [];
  /** False if no cluster before the restore can have had this one's ID. */
  #hasDoubles = false;
  /** The founders that have not served, as far as this member knew at the last poll. */
  #awaited: ReadonlySet<bigint> = new Set();
  readonly #kinships: Map<bigint, Kinship> = new Map();
  readonly #pending: Set<bigint> = new Set();
  readonly #reportedMs: Map<bigint, number> = new Map();
  #vouchingMs = Number.NEGATIVE_INFINITY;

  constructor(member: Restored, connector: () => PeerConnector, logger: Logger) {
    this.#connector = connector;
    this.#member = member;
    this.#logger = logger;
  }

  get isRestored(): boolean {
    return this.#record !== undefined;
  }

  /** Adds the check to the ports, and this member's lineage to its answers. */
  guard(ports: PeerPorts): PeerPorts {
    const raft = {
      ...ports.raft,
      admits: (message: Message) => this.#admits(message),
      trusts: (id: bigint) => this.trusts(id),
    };
    return { ...ports, raft, node: { ...ports.node, lineage: () => this.#record } };
  }

  /** Call it before the peer port opens. Returns the function that stops it. */
  async start(): Promise<Cancel> {
    const { host, config, membership, storage } = this.#member;
    const record = await recordOf(this.#member);
    this.#record = record;
    this.#founders = record?.founders.flatMap((id) => maybeParseId(id) ?? []) ?? [];
    this.#isUnsaved = isUnstartedRestore(storage.snapshotIndex, storage.hardState);
    // The ID of a lone member is random, unless it is etcd's.
    this.#hasDoubles =
      this.#founders.length > 1 || clusterIdOf(this.#founders) === membership.clusterId;
    const poll = (): void => {
      const awaited = membership
        .members()
        .filter((member) => this.#founders.includes(member.id) && !hasPublished(member));
      this.#awaited = new Set(awaited.map(({ id }) => id));
      if (awaited.length === 0) cancel();
      for (const founder of awaited) if (!this.trusts(founder.id)) void this.#judge(founder);
    };
    const cancel = host.scheduler.every(config.heartbeatIntervalMs, poll);
    poll();
    return cancel;
  }

  /** Call it before Raft starts, but after the refusals, which leave the directory as it was. */
  save(): void {
    this.#maySave = true;
    const { files } = this.#member.storage;
    if (files && this.#isUnsaved && this.#record) writeRestoreRecord(files.paths, this.#record);
    this.#isUnsaved = false;
  }

  /** False for a member that may have another history. */
  trusts(id: bigint): boolean {
    return !this.#awaited.has(id) || this.#kinships.get(id) === 'sibling';
  }

  /** The messages that may be sent. */
  filter(messages: readonly Message[]): readonly Message[] {
    return this.#awaited.size === 0 ? messages : messages.filter(({ to }) => this.trusts(to));
  }

  #admits({ from, type }: Message): boolean {
    if (!this.#hasDoubles) return true;
    const kinship = this.#kinships.get(from);
    if (this.#member.membership.member(from) === undefined) {
      if (kinship !== 'sibling') this.#askWhoWasAdded();
      return kinship === 'sibling';
    }
    // Once the restored members have had a quorum, the old history has none, and so no leader.
    const isLeader = type === MessageType.app || type === MessageType.heartbeat;
    if (kinship === 'ahead' && isLeader) this.#kinships.set(from, 'sibling');
    return this.trusts(from);
  }

  /** An unknown sender was added while this member was behind, or in the old history. */
  #askWhoWasAdded(): void {
    const { host, config, membership } = this.#member;
    const nowMs = host.clock.monotonicMs();
    if (nowMs - this.#vouchingMs < config.electionTimeoutMs) return;
    this.#vouchingMs = nowMs;
    for (const member of membership.members()) {
      // An old machine may still run at the URL of a member that has not started.
      if (!hasPublished(member) && this.#kinships.get(member.id) !== 'sibling') continue;
      void this.#ask(member).then((peer) => {
        if (peer?.clusterId !== membership.clusterId) return;
        for (const { id } of peer.members) {
          if (!this.#founders.includes(id)) this.#kinships.set(id, 'sibling');
        }
      });
    }
  }

  async #judge(founder: Member): Promise<void> {
    const { localId, clusterId } = this.#member.membership;
    const { id } = founder;
    const peer = await this.#ask(founder);
    if (peer === undefined || this.trusts(id)) return;
    const hasBegun = this.#member.raft.lastIndex > this.#founders.length;
    const own = { id: localId, clusterId, lineage: this.#record, hasBegun };
    const kinship = kinshipOf(own, { ...peer, id });
    // Only the second time, because a sibling is ahead for a moment when it has just published.
    if (kinship !== 'sibling' && kinship === this.#kinships.get(id)) {
      this.#report(founder, PROBLEMS[kinship]);
    }
    if (kinship === 'sibling') this.#collect(peer.lineage?.marks ?? []);
    this.#kinships.set(id, kinship);
  }

  #collect(marks: readonly string[]): void {
    const record = must(this.#record, 'only a restored member has founders');
    if (marks.every((mark) => record.marks.includes(mark))) return;
    this.#record = { ...record, marks: [...new Set([...record.marks, ...marks])] };
    this.#isUnsaved = true;
    if (this.#maySave) this.save();
  }

  /** Undefined without an answer, and while an earlier question is open. */
  async #ask({ id, peerUrls }: Member): Promise<RemoteCluster | undefined> {
    if (id === this.#member.membership.localId || this.#pending.has(id)) return undefined;
    this.#pending.add(id);
    try {
      const asker = { connector: this.#connector(), logger: SILENT_LOGGER };
      return await fetchMembers(asker, peerUrls, FOUNDING_QUESTION_MS);
    } catch (error) {
      if (error instanceof ClusterQuestionError) return undefined;
      throw error;
    } finally {
      this.#pending.delete(id);
    }
  }

  #report({ id, peerUrls }: Member, problem: string): void {
    const nowMs = this.#member.host.clock.monotonicMs();
    if (nowMs - (this.#reportedMs.get(id) ?? -Infinity) < KEPT_OUT_REPORT_MS) return;
    this.#reportedMs.set(id, nowMs);
    this.#logger.error('keeping a member out of the restored cluster', {
      'remote-member-id': formatId(id),
      'remote-peer-urls': peerUrls,
      error: problem,
      hint: ADVICE,
    });
  }
}

/** The member makes the record at its first start, since any tool may have restored it. */
async function recordOf(member: Restored): Promise<RestoreRecord | undefined> {
  const { files, snapshotIndex, hardState } = member.storage;
  if (files === undefined) return undefined;
  if (!isUnstartedRestore(snapshotIndex, hardState)) return readRestoreRecord(files.paths);
  const founders = member.membership.members().map(({ id }) => formatId(id));
  const source = founders.length > 1 ? await fingerprintOf(member) : '';
  // A start that is repeated keeps the marks that its siblings know.
  const marks = readRestoreRecord(files.paths)?.marks ?? [randomUUID()];
  return { source, marks, founders };
}

/** Covers the keys, the leases and the users, and is the same for the restores of both tools. */
async function fingerprintOf({ store, node }: Restored): Promise<string> {
  const keys = await resultOf<OwnHash>((done) => node.background.hashKv(0, done));
  const hash = createHash('sha256').update(`${keys.revision} ${keys.hash}`);
  for (const bucket of ['lease', 'auth', 'authUsers', 'authRoles'] as const) {
    for (const [key, value] of store.backend.entries(bucket)) hash.update(key).update(value);
  }
  return hash.digest('hex');
}
