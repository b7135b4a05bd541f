// Measures a member's disk, and carries out the plans of node/space/plan-space.ts.

import type { Logger } from '../../../lib/base/logger.ts';
import type { Cancel } from '../../../lib/process/scheduler.ts';
import { AlarmAction, AlarmType, encodeAlarmRequest } from '../../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import { formatId } from '../../cluster/member.ts';
import type { PublishedStatus } from '../../cluster/member-status.ts';
import { bytesAfter } from '../../node/space/backlog.ts';
import { DISK_TIGHT_LEVEL } from '../../node/space/limits.ts';
import {
  type AlarmStep,
  type Disks,
  diskLevel,
  levelOf,
  type PeerSpace,
  planSpace,
  type Source,
  type SpaceFacts,
  type SpacePlan,
  type Spare,
} from '../../node/space/plan-space.ts';
import { SPACE_POLL_MS } from '../components/limits.ts';
import type { MemberLinks } from '../parts/member-edges.ts';
import type { MemberParts as Member } from '../parts/member-parts.ts';
import type { PeerAnswer, PeerSurvey } from '../peers/peer-survey.ts';
import type { HandOver } from './leadership-duties.ts';

/** A shorter interval, and the level below which it applies. A reserve may be only 64 MB. */
const HURRIED_SPACE_POLL_MS = 25;
const HURRIED_SPACE_LEVEL = 2.5;

/** Interval between free-space checks without writes, when only other programs fill the disk. */
const IDLE_SPACE_POLL_MS = 1000;

/** The wait before a failed attempt to free space is repeated, since each one loads the disk. */
const SPACE_RETRY_MS = 5000;

export interface SpaceHooks {
  readonly logger: Logger;
  readonly survey: PeerSurvey;
  readonly handOver: HandOver;
  readonly links: MemberLinks;
  readonly onRemoved: () => void;
  readonly onFatal: (error: unknown) => void;
}

type Answers = ReadonlyMap<bigint, PeerAnswer>;

const NO_DISK = { freeBytes: 0, reserveBytes: 0 };
const NO_SPARES = { log: 0, held: 0, aside: 0, archive: 0 };

export function startSpaceDuties(member: Member, hooks: SpaceHooks): Cancel {
  if (member.config.quotaMode !== 'in-use' && member.storage.space === undefined) return nothing;
  const duties = new SpaceDuties(member, hooks);
  return () => duties.stop();
}

class SpaceDuties {
  readonly #member: Member;
  readonly #hooks: SpaceHooks;
  /** For each member, the last time at which the leader listed it as an active follower. */
  readonly #lastActiveMs: Map<unknown, number> = new Map();
  #cancel: Cancel = nothing;
  #isStopped = false;
  #level = Infinity;
  #checked = { index: -1, atMs: Number.NEGATIVE_INFINITY };
  #isReclaiming = false;
  #isProposing = false;
  /** The earliest time for the next reclaim, and for the next deletion of set-aside files. */
  readonly #nextMs = { reclaim: 0, aside: 0 };

  constructor(member: Member, hooks: SpaceHooks) {
    this.#member = member;
    this.#hooks = hooks;
    this.#poll();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  get #nowMs(): number {
    return this.#member.host.clock.monotonicMs();
  }

  #poll(): void {
    const { host, node, disk } = this.#member;
    const next = (): void => {
      const delayMs = this.#level < HURRIED_SPACE_LEVEL ? HURRIED_SPACE_POLL_MS : SPACE_POLL_MS;
      if (!this.#isStopped) this.#cancel = host.scheduler.after(delayMs, () => this.#poll());
    };
    const isWritten = node.appliedIndex !== this.#checked.index;
    const isDue = this.#nowMs - this.#checked.atMs >= IDLE_SPACE_POLL_MS;
    if (isWritten || isDue || disk.space !== 'room' || node.applier.hasNoSpace) {
      this.#checked = { index: node.appliedIndex, atMs: this.#nowMs };
      this.#check(isWritten).then(next, this.#hooks.onFatal);
    } else next();
  }

  async #check(isWritten: boolean): Promise<void> {
    // A disk that cannot be asked is the stall guard's business.
    const measured = await this.#measure().catch(() => undefined);
    if (measured === undefined || this.#isStopped) return;
    const { disks, spareBytes } = measured;
    this.#level = levelOf(disks);
    const answers = this.#surveyPeers();
    if (this.#isRemoved(answers)) this.#hooks.onRemoved();
    const facts = this.#facts(disks, spareBytes, answers);
    const plan = planSpace(facts);
    for (const spare of plan.drop) this.#drop(spare, spareBytes[spare], isWritten);
    if (plan.reclaims) this.#reclaim(facts.garbageBytes);
    this.#member.node.screen.isPaced = plan.paces;
    this.#enter(plan, disks);
    if (plan.alarm !== undefined) this.#alarm(plan.alarm, disks);
  }

  async #measure(): Promise<Pick<SpaceFacts, 'disks' | 'spareBytes'>> {
    const { storage, config, exports } = this.#member;
    const disks = (await storage.space?.disks()) ?? { store: NO_DISK, log: NO_DISK };
    if (levelOf(disks) >= DISK_TIGHT_LEVEL) return { disks, spareBytes: NO_SPARES };
    // With --max-wals=0 the user keeps the whole log.
    const { spare = 0, kept = 0 } = config.maxWalFiles === 0 ? {} : storage.wal.oldBytes;
    const held = (storage.spill?.sizeBytes ?? 0) + ((await exports.heldBytes?.()) ?? 0);
    const aside = (await storage.space?.asideBytes()) ?? 0;
    return { disks, spareBytes: { log: spare, archive: kept, held, aside } };
  }

  #facts(disks: Disks, spareBytes: SpaceFacts['spareBytes'], answers: Answers): SpaceFacts {
    const { config, storage, alarms, membership, node, disk, store, exports } = this.#member;
    const inUseBytes = storage.backend.sizeInUseBytes();
    const unblocked = store.pendingCompaction === undefined ? 'idle' : 'waiting';
    // RocksDB stops writing once a compaction has read a damaged table.
    const isBlocked = disk.isSuspect || this.#nowMs < this.#nextMs.reclaim;
    return {
      isGuarded: config.quotaMode === 'in-use',
      disks,
      spareBytes,
      garbageBytes: storage.backend.garbage?.sizeBytes ?? 0,
      reclaimNeedsBytes: () => storage.backend.garbage?.neededBytes ?? 0,
      reclaiming: this.#isReclaiming ? 'running' : isBlocked ? 'blocked' : unblocked,
      isSending: exports.isReading === true || (storage.spill?.sizeBytes ?? 0) > 0,
      inUseBytes,
      storeBytes: Math.min(inUseBytes, storage.files?.backend.diskBytes() ?? Infinity),
      quotaBytes: config.quotaBackendBytes,
      localId: membership.localId,
      role: node.isLeader ? 'leader' : membership.isLocalLearner() ? 'learner' : 'voter',
      state: disk.space,
      alarmedIds: alarms.list(AlarmType.nospace).map(({ memberId }) => memberId),
      flushBytesAfter: (moreBytes) => storage.space?.flushBytesAfter(moreBytes) ?? 0,
      ...this.#peerFacts(answers),
    };
  }

  /** The status of the other members. Only a member that lacks space asks for it. */
  #surveyPeers(): Answers {
    const { config, membership, node, disk } = this.#member;
    const { survey } = this.#hooks;
    const isUnwell = this.#level < 1 || disk.space !== 'room' || node.applier.hasNoSpace;
    const answers: Map<bigint, PeerAnswer> = new Map();
    if (config.quotaMode !== 'in-use' || !isUnwell) return answers;
    for (const { id } of membership.members()) {
      if (id === membership.localId) continue;
      survey.refresh(id, disk.space !== 'room');
      answers.set(id, survey.statusOf(id));
    }
    const { followerIds = [], lostIds = [] } = newestOf(answers) ?? {};
    for (const id of followerIds) this.#lastActiveMs.set(id, this.#nowMs);
    // A leader without a quorum steps down within an election timeout or two, so do not wait.
    for (const id of lostIds) this.#lastActiveMs.delete(id);
    return answers;
  }

  /** Without Raft connections, only the leader's list can tell this member of its removal. */
  #isRemoved(answers: Answers): boolean {
    const { membership, raft, disk } = this.#member;
    const { memberIds = [], appliedIndex = 0 } = newestOf(answers) ?? {};
    const isListed = (id: bigint): boolean => memberIds.includes(formatId(id));
    const isLeftOut = [...answers.keys()].some(isListed) && !isListed(membership.localId);
    return disk.space === 'out' && isLeftOut && appliedIndex > raft.committed;
  }

  #peerFacts(answers: Answers): Pick<SpaceFacts, 'peers' | 'source'> {
    const { config, membership, raft } = this.#member;
    const others = membership.members().filter(({ id }) => id !== membership.localId);
    const stateOf = (id: bigint): PeerSpace['state'] => {
      const answer = answers.get(id) ?? 'unknown';
      const silentMs = this.#nowMs - (this.#lastActiveMs.get(formatId(id)) ?? -Infinity);
      // The leader still hears from that member, so only our link to it is down.
      if (answer === 'absent' && silentMs < config.electionTimeoutMs) return 'room';
      if (typeof answer === 'string') return answer;
      return answer.isHealthy === false && answer.space === 'room' ? 'absent' : answer.space;
    };
    const peers = others.map(({ id, isLearner }) => ({ id, isLearner, state: stateOf(id) }));
    const newest = newestOf(answers);
    return { peers, source: newest && sourceOf(newest, raft.lastIndex) };
  }

  #drop(spare: Spare, sizeBytes: number, isWritten: boolean): void {
    const { storage, snapshots, exports, disk } = this.#member;
    const { logger } = this.#hooks;
    if (spare === 'log' || spare === 'archive') {
      // Delete one unarchived segment at a time, since the archive may soon take the others.
      storage.wal.purgeOld(spare === 'log' ? Infinity : sizeBytes - 1);
      if (!storage.wal.needsOld) return;
      // Only a Raft snapshot releases the other segments. It needs a new entry, so propose a no-op.
      snapshots.saveSoon();
      if (!isWritten && disk.space !== 'out') this.#propose(AlarmAction.get, 0n);
    } else if (spare === 'held') {
      logger.warn('the disk is filling; ending snapshot transfers', { 'held-bytes': sizeBytes });
      storage.spill?.clear();
      exports.cancelForSpace?.();
    } else if (this.#nowMs >= this.#nextMs.aside) {
      this.#nextMs.aside = this.#nowMs + SPACE_RETRY_MS;
      logger.warn('the disk is filling; deleting files that were set aside', { bytes: sizeBytes });
      storage.space?.dropAside().catch((error: unknown) => {
        logger.warn('failed to delete files that were set aside', { error });
      });
    }
  }

  #reclaim(garbageBytes: number): void {
    const { logger } = this.#hooks;
    this.#isReclaiming = true;
    void this.#member.storage.backend.garbage
      ?.remove()
      .then(
        () => logger.info('removed deleted records from the disk', { bytes: garbageBytes }),
        (error: unknown) => {
          this.#nextMs.reclaim = this.#nowMs + SPACE_RETRY_MS;
          if (!this.#isStopped) logger.warn('failed to remove deleted records', { error });
        },
      )
      .finally(() => (this.#isReclaiming = false));
  }

  #enter({ state }: SpacePlan, disks: Disks): void {
    const { disk, node, raft } = this.#member;
    const { logger, links, handOver } = this.#hooks;
    const before = disk.space;
    if (state === before) return;
    // The transfer needs the connections until the next poll.
    if (state === 'out' && raft.leadingTerm !== 0 && handOver.start('leaving') !== undefined)
      return;
    disk.space = state;
    links.setSuspended(state === 'out');
    if (state === 'out') node.stalls.failRequests();
    const fields = fieldsOf(disks);
    if (state === 'room') logger.info('the disk has room again');
    else if (before === 'out') logger.warn('the disk is nearly full; rejoining', fields);
    else if (state === 'short') logger.warn('the disk is nearly full', fields);
    else logger.error('the disk is nearly full; the cluster continues without this member', fields);
  }

  #alarm(step: NonNullable<AlarmStep>, disks: Disks): void {
    const { logger } = this.#hooks;
    if (step.kind === 'clear') {
      if (!this.#propose(AlarmAction.deactivate, step.memberId)) return;
      logger.info('there is room again; clearing alarm', { 'member-id': formatId(step.memberId) });
    } else if (this.#propose(AlarmAction.activate, step.memberId)) {
      logger.warn('the disk is nearly full; raising alarm', fieldsOf(disks));
    }
  }

  /**
   * Proposes an alarm request, unless one is pending or there is no leader. A request that waited
   * would be out of date when it is applied.
   */
  #propose(action: number, memberId: bigint): boolean {
    const { node } = this.#member;
    if (this.#isProposing || node.leader === 0n) return false;
    this.#isProposing = true;
    const request = encodeAlarmRequest({ action, memberId, alarm: AlarmType.nospace });
    node.proposeOwn(PayloadField.alarm, request, () => (this.#isProposing = false));
    return true;
  }
}

/** The leader, or else the most advanced peer. Go etcd reports no backlog, and does not count. */
function newestOf(answers: Answers): PublishedStatus | undefined {
  return [...answers.values()]
    .filter((answer) => typeof answer !== 'string')
    .filter(({ backlog }) => backlog.length > 0)
    .sort((a, b) => +b.isLeader - +a.isLeader || (b.appliedIndex ?? 0) - (a.appliedIndex ?? 0))[0];
}

function sourceOf({ storeBytes, backlog }: PublishedStatus, lastIndex: number): Source {
  const entryBytes = bytesAfter(backlog, lastIndex);
  return {
    storeBytes,
    catchUpBytes: entryBytes ?? storeBytes,
    isSnapshot: entryBytes === undefined,
  };
}

function fieldsOf({ store, log }: Disks): Record<string, number> {
  const { freeBytes, reserveBytes } = diskLevel(store) <= diskLevel(log) ? store : log;
  return { 'free-bytes': freeBytes, 'reserve-bytes': reserveBytes };
}

const nothing = (): void => undefined;
