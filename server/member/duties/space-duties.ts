// Measures a member's disk, and carries out the plans of node/space/plan-space.ts.

import type { Logger } from '../../../lib/base/logger.ts';
import type { Cancel } from '../../../lib/process/scheduler.ts';
import { AlarmAction, AlarmType, encodeAlarmRequest } from '../../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import type { SurveyedPeers } from '../../cluster/damage-survey.ts';
import { formatId, type Member as Peer } from '../../cluster/member.ts';
import {
  type AlarmStep,
  type Disks,
  diskLevel,
  levelOf,
  planSpace,
  type SpaceFacts,
  type SpacePlan,
  type Spare,
  spareRoomBytes,
} from '../../node/space/plan-space.ts';
import {
  HURRIED_SPACE_LEVEL,
  HURRIED_SPACE_LOOK_MS,
  IDLE_SPACE_LOOK_MS,
  QUIET_STORE_BYTES,
  QUIET_STORE_MS,
  SPACE_LOOK_MS,
  SPACE_RETRY_MS,
} from '../parts/limits.ts';
import type { Parts } from '../parts/member-parts.ts';
import { PeerSpaces } from './peer-spaces.ts';

type Member = Parts<
  | 'host'
  | 'config'
  | 'storage'
  | 'alarms'
  | 'membership'
  | 'raft'
  | 'node'
  | 'disk'
  | 'store'
  | 'snapshots'
  | 'exports'
>;

export interface SpaceHooks {
  readonly logger: Logger;
  readonly peers: SurveyedPeers;
  readonly onFatal: (error: unknown) => void;
}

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
  readonly #peers: PeerSpaces;
  #cancel: Cancel = nothing;
  #isStopped = false;
  #level = Infinity;
  #looked = { index: -1, atMs: Number.NEGATIVE_INFINITY };
  /** The sizes of the store when it last changed by much. */
  #changed = { inUseBytes: 0, garbageBytes: 0, atMs: 0 };
  #isReclaiming = false;
  #isProposing = false;
  /** When a step that is slow or disturbing may be taken again. */
  readonly #nextMs = { reclaim: 0, handOver: 0, ask: 0, aside: 0 };

  constructor(member: Member, hooks: SpaceHooks) {
    this.#member = member;
    this.#hooks = hooks;
    this.#peers = new PeerSpaces(hooks.peers, member.host.clock, member.config.electionTimeoutMs);
    this.#changed.atMs = this.#nowMs;
    this.#lookAfter(0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  get #nowMs(): number {
    return this.#member.host.clock.monotonicMs();
  }

  #lookAfter(delayMs: number): void {
    if (this.#isStopped) return;
    const { host, node, disk } = this.#member;
    this.#cancel = host.scheduler.after(delayMs, () => {
      const isWritten = node.appliedIndex !== this.#looked.index;
      const isDue = this.#nowMs - this.#looked.atMs >= IDLE_SPACE_LOOK_MS;
      const isHurried = (): boolean => this.#level < HURRIED_SPACE_LEVEL;
      if (!isWritten && !isDue && disk.space === 'room' && !node.applier.hasNoSpace) {
        this.#lookAfter(isHurried() ? HURRIED_SPACE_LOOK_MS : SPACE_LOOK_MS);
        return;
      }
      this.#looked = { index: node.appliedIndex, atMs: this.#nowMs };
      this.#look(isWritten).then(
        () => this.#lookAfter(isHurried() ? HURRIED_SPACE_LOOK_MS : SPACE_LOOK_MS),
        this.#hooks.onFatal,
      );
    });
  }

  async #look(isWritten: boolean): Promise<void> {
    const { space } = this.#member.storage;
    let disks: Disks = { store: NO_DISK, log: NO_DISK };
    let spareBytes = NO_SPARES;
    try {
      disks = (await space?.disks()) ?? disks;
      if (Object.values(disks).some((one) => spareRoomBytes(one) < 0)) {
        spareBytes = await this.#spareBytes();
      }
    } catch {
      // A disk that cannot be asked is the stall guard's business.
      return;
    }
    if (this.#isStopped) return;
    this.#level = levelOf(disks);
    const facts = this.#facts(disks, spareBytes);
    const plan = planSpace(facts);
    for (const spare of plan.drop) this.#drop(spare, spareBytes[spare], isWritten);
    if (plan.reclaims) this.#reclaim(facts.garbageBytes);
    this.#member.node.screen.isPaced = plan.paces;
    this.#enter(plan, disks);
    this.#handOver(plan.successors);
    if (plan.alarm !== undefined) this.#alarm(plan.alarm, disks);
    const mayClear = facts.isGuarded && facts.role === 'leader' && facts.alarmedIds.length > 0;
    if (plan.state === 'room' && !mayClear) this.#peers.forget();
    else if (this.#takeTurn('ask', SPACE_LOOK_MS)) this.#peers.ask(this.#others());
  }

  async #spareBytes(): Promise<Record<Spare, number>> {
    const { storage, config, exports } = this.#member;
    // With --max-wals=0 the user keeps the whole log.
    const { spare = 0, kept = 0 } = config.maxWalFiles === 0 ? {} : storage.wal.oldBytes;
    return {
      log: spare,
      archive: kept,
      held: (storage.spill?.sizeBytes ?? 0) + ((await exports.heldBytes?.()) ?? 0),
      aside: (await storage.space?.asideBytes()) ?? 0,
    };
  }

  #facts(disks: Disks, spareBytes: SpaceFacts['spareBytes']): SpaceFacts {
    const { config, storage, alarms, membership, raft, node, disk, store } = this.#member;
    const inUseBytes = storage.backend.sizeInUseBytes();
    const garbageBytes = storage.backend.garbage?.sizeBytes ?? 0;
    const changedBytes =
      Math.abs(inUseBytes - this.#changed.inUseBytes) + garbageBytes - this.#changed.garbageBytes;
    if (Math.abs(changedBytes) > QUIET_STORE_BYTES) {
      this.#changed = { inUseBytes, garbageBytes, atMs: this.#nowMs };
    }
    const unblocked = store.pendingCompaction === undefined ? 'idle' : 'waiting';
    // RocksDB stops writing once a compaction has read a damaged table.
    const isBlocked = disk.isSuspect || this.#nowMs < this.#nextMs.reclaim;
    return {
      isGuarded: config.quotaMode === 'in-use',
      disks,
      spareBytes,
      garbageBytes,
      reclaimNeedsBytes: () => storage.backend.garbage?.neededBytes ?? 0,
      reclaiming: this.#isReclaiming ? 'running' : isBlocked ? 'blocked' : unblocked,
      isQuiet: this.#nowMs - this.#changed.atMs >= QUIET_STORE_MS,
      inUseBytes,
      storeBytes: Math.min(inUseBytes, storage.files?.backend.diskBytes() ?? Infinity),
      quotaBytes: config.quotaBackendBytes,
      localId: membership.localId,
      role: node.isLeader ? 'leader' : membership.isLocalLearner() ? 'learner' : 'voter',
      state: disk.space,
      alarmedIds: alarms.list(AlarmType.nospace).map(({ memberId }) => memberId),
      peers: this.#others().map((peer) => this.#peers.of(peer)),
      leader: this.#peers.leader(raft.lastIndex),
    };
  }

  #others(): Peer[] {
    const { membership } = this.#member;
    return membership.members().filter(({ id }) => id !== membership.localId);
  }

  #takeTurn(step: 'handOver' | 'ask' | 'aside', restMs: number): boolean {
    if (this.#nowMs < this.#nextMs[step]) return false;
    this.#nextMs[step] = this.#nowMs + restMs;
    return true;
  }

  #drop(spare: Spare, sizeBytes: number, isWritten: boolean): void {
    const { storage, snapshots, exports, disk } = this.#member;
    const { logger } = this.#hooks;
    if (spare === 'log' || spare === 'archive') {
      // The archive loses one segment at a time, since it may be about to take the others.
      storage.wal.purgeOld(spare === 'log' ? Infinity : sizeBytes - 1);
      if (!storage.wal.needsOld) return;
      // The rest is released by a Raft snapshot, which needs an entry. This one changes nothing.
      snapshots.saveSoon();
      if (!isWritten && disk.space !== 'out') this.#propose(AlarmAction.get, 0n);
    } else if (spare === 'held') {
      logger.warn('the disk is filling; ending snapshot transfers', { 'held-bytes': sizeBytes });
      storage.spill?.clear();
      exports.yieldSpace?.();
    } else if (this.#takeTurn('aside', SPACE_RETRY_MS)) {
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
    const { disk, node } = this.#member;
    const { logger } = this.#hooks;
    const before = disk.space;
    disk.space = state;
    if (state === before) return;
    if (state === 'room') logger.info('the disk has room again');
    else if (before === 'out') logger.warn('the disk is nearly full; rejoining', fieldsOf(disks));
    else if (state === 'short') logger.warn('the disk is nearly full', fieldsOf(disks));
    else {
      logger.error(
        'the disk is nearly full; the cluster continues without this member',
        fieldsOf(disks),
      );
      node.stalls.failRequests();
    }
  }

  #handOver(successors: readonly bigint[]): void {
    const { raft, node } = this.#member;
    if (successors.length === 0 || raft.leadingTerm === 0) return;
    const { members, committed } = raft.status();
    const ready = members.filter(({ id, match }) => successors.includes(id) && match >= committed);
    const next = raft.successorAmong(ready.map(({ id }) => id));
    if (next === undefined || !this.#takeTurn('handOver', SPACE_RETRY_MS)) return;
    this.#hooks.logger.warn('handing over leadership because the disk is nearly full', {
      'transferee-member-id': formatId(next),
    });
    raft.transferLeadership(next);
    node.wake();
  }

  #alarm(step: AlarmStep, disks: Disks): void {
    const { logger } = this.#hooks;
    if (step.kind === 'clear') {
      if (!this.#propose(AlarmAction.deactivate, step.memberId)) return;
      logger.info('there is room again; clearing alarm', { 'member-id': formatId(step.memberId) });
    } else if (this.#propose(AlarmAction.activate, this.#member.membership.localId)) {
      logger.warn('the disk is nearly full; raising alarm', fieldsOf(disks));
    }
  }

  /** One at a time, and none without a leader, since it would be out of date when it is applied. */
  #propose(action: number, memberId: bigint): boolean {
    const { node } = this.#member;
    if (this.#isProposing || node.leader === 0n) return false;
    this.#isProposing = true;
    const request = encodeAlarmRequest({ action, memberId, alarm: AlarmType.nospace });
    node.proposeOwn(PayloadField.alarm, request, () => (this.#isProposing = false));
    return true;
  }
}

function fieldsOf({ store, log }: Disks): Record<string, number> {
  const { freeBytes, reserveBytes } = diskLevel(store) <= diskLevel(log) ? store : log;
  return { 'free-bytes': freeBytes, 'reserve-bytes': reserveBytes };
}

const nothing = (): void => undefined;
