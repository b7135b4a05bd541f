// The one decision about disk space and the NOSPACE alarm. A level is the free space in reserves.
// Below 1.5 a member deletes optional files and deleted records. With --quota-mode in-use it also
// has three states: `room`, `short` (it says so, and hands over the leadership) and `out` (it has
// stepped back, and is down to Raft and to clients). `nextState` has a case for each. A write that
// exceeds the quota raises the alarm in every mode (../propose/no-space-alarm.ts).

import { assert } from '../../../lib/base/assert.ts';
import { DISK_TIGHT_LEVEL } from './limits.ts';

/** The level at which a shortage ends. The margin keeps the next writes from starting another. */
const DISK_CLEARED_LEVEL = 1.25;

/** The level below which a member steps back. It leaves enough space to remove deleted records. */
const DISK_OUT_LEVEL = 0.5;

/** The level after catching up at which it returns. The margin keeps it from flapping. */
const DISK_REJOIN_LEVEL = 5 / 8;

/** The least level of a member that is about to free space, or that rejoins early. */
const DISK_LAST_LEVEL = 1 / 8;

/** NOSPACE clears below this share of the quota, so that the next few writes do not raise it. */
const QUOTA_CLEARED_FRACTION = 0.95;

/** The least gain, as a fraction of the reserve, that justifies ending a transfer or a rewrite. */
const WORTHWHILE_RESERVE_FRACTION = 1 / 8;

/** The least gain that justifies a rewrite which ends a shortage. */
const SHORT_GARBAGE_FRACTION = 1 / 64;

/** The gain, as a fraction of the free space, at which a rewrite starts while it still fits. */
const GAINED_FREE_FRACTION = 1 / 2;

/** The most log that is kept for an archive or a peer: twenty minutes of 500 Pods a second. */
const KEPT_LOG_BYTES_MAX = 8 * 1024 * 1024 * 1024;

/** The fraction of the quota for kept log beside a full store, so that a member can still join. */
const KEPT_LOG_QUOTA_FRACTION = 1 / 8;

export interface DiskRoom {
  readonly freeBytes: number;
  /** The free space that the member needs to keep serving reads, deletes and compactions. */
  readonly reserveBytes: number;
}

/** The disk of the store and that of the Raft log, which may be the same. */
export type Disks = Readonly<Record<'store' | 'log', DiskRoom>>;

/**
 * The kinds of optional files. `log`: old segments of the Raft log. `held`: log and tables that are
 * held for a peer or a backup. `aside`: damaged files. `archive`: unarchived segments.
 */
export type Spare = 'log' | 'held' | 'aside' | 'archive';

export type SpaceState = 'room' | 'short' | 'out';

export interface PeerSpace {
  readonly id: bigint;
  readonly isLearner: boolean;
  /** `absent`: the peer is down or unhealthy. `unknown`: its first answer is pending. */
  readonly state: SpaceState | 'absent' | 'unknown';
}

/** The most advanced peer. */
export interface Source {
  readonly storeBytes: number;
  /** The bytes that it would send this member. */
  readonly catchUpBytes: number;
  readonly isSnapshot: boolean;
}

export interface SpaceFacts {
  /** --quota-mode is in-use. */
  readonly isGuarded: boolean;
  readonly disks: Disks;
  readonly spareBytes: Readonly<Record<Spare, number>>;
  /** The size of the deleted records, and the free space that their removal needs. */
  readonly garbageBytes: number;
  reclaimNeedsBytes(): number;
  /** `waiting`: a compaction is still deleting. `blocked`: by damage, or by a recent failure. */
  readonly reclaiming: 'idle' | 'running' | 'waiting' | 'blocked';
  /** A backup or a join reads the tables, which would stay beside their replacements. */
  readonly isSending: boolean;
  readonly inUseBytes: number;
  /** The approximate size of this member's store on disk. */
  readonly storeBytes: number;
  /** Negative: none. */
  readonly quotaBytes: number;
  readonly localId: bigint;
  readonly role: 'leader' | 'voter' | 'learner';
  /** The state of the last plan. */
  readonly state: SpaceState;
  /** The members that have raised NOSPACE. */
  readonly alarmedIds: readonly bigint[];
  readonly peers: readonly PeerSpace[];
  readonly source: Source | undefined;
  /** The size of the table that writing `moreBytes` would make the store flush, or 0. */
  readonly flushBytesAfter: (moreBytes: number) => number;
}

export type AlarmStep = { readonly kind: 'raise' | 'clear'; readonly memberId: bigint } | undefined;

export interface SpacePlan {
  readonly drop: readonly Spare[];
  readonly reclaims: boolean;
  /** Writers would use up the reserve before the removal ends, so they are slowed down. */
  readonly paces: boolean;
  readonly state: SpaceState;
  readonly alarm: AlarmStep;
}

export function planSpace(facts: SpaceFacts): SpacePlan {
  const { disks, reclaiming, isGuarded } = facts;
  const drop = filesToDrop(facts);
  const droppedBytes = drop.reduce((sum, spare) => sum + facts.spareBytes[spare], 0);
  const isDue = reclaiming === 'running' || isWorthReclaiming(facts, droppedBytes);
  const reclaims = isDue && reclaiming === 'idle';
  if (!isGuarded) return { drop, reclaims, paces: false, state: 'room', alarm: undefined };
  const comingBytes = droppedBytes + (isDue ? facts.garbageBytes : 0);
  const state = nextState(facts, comingBytes);
  const isMakingRoom = state === 'room' && isDue && reclaiming !== 'blocked';
  const alarm = state === 'out' ? undefined : alarmStep(facts, state, isMakingRoom, comingBytes);
  assert(state === 'room' || levelOf(disks) < DISK_CLEARED_LEVEL, 'a member with room is short');
  assert(alarm?.kind !== 'raise' || !isDispensable(facts), 'NOSPACE stops a quorum that has room');
  return { drop, reclaims, paces: isMakingRoom && diskLevel(disks.store) < 1, state, alarm };
}

/** `comingBytes` are about to be freed. */
function nextState(facts: SpaceFacts, comingBytes: number): SpaceState {
  if (levelOf(facts.disks) >= DISK_CLEARED_LEVEL) return 'room';
  switch (facts.state) {
    case 'room':
      if (keepsRoom(facts, comingBytes)) return 'room';
      return mustStepBack(facts, comingBytes) ? 'out' : 'short';
    case 'short':
      return mustStepBack(facts, comingBytes) ? 'out' : 'short';
    case 'out':
      return mayRejoin(facts) ? 'short' : 'out';
  }
}

function keepsRoom(facts: SpaceFacts, comingBytes: number): boolean {
  // Its own alarm shows that the member was short before a restart.
  if (isAlarmed(facts)) return false;
  return levelOf(facts.disks) >= DISK_OUT_LEVEL && levelOf(facts.disks, comingBytes) >= 1;
}

function mustStepBack(facts: SpaceFacts, comingBytes: number): boolean {
  const level = levelOf(facts.disks);
  if (level >= DISK_OUT_LEVEL) return false;
  if (holdsQuorum(facts) && survivesBacklog(facts)) return false;
  // NOSPACE does not stop entries that are already committed.
  if (facts.role !== 'leader' && caughtUpLevel(facts) < 0) return true;
  if (isNeeded(facts) || isAlarmed(facts)) return false;
  return level < DISK_LAST_LEVEL || !(willShrink(facts) || isDip(facts, comingBytes));
}

/** Whether the member will have half its reserve again once it has freed what it is freeing. */
function isDip(facts: SpaceFacts, comingBytes: number): boolean {
  const { disks, reclaiming } = facts;
  if (reclaiming === 'blocked' || levelOf(disks) < DISK_LAST_LEVEL) return false;
  // A removal frees nothing on a disk that has only the log.
  if (disks.log !== disks.store && diskLevel(disks.log) < DISK_OUT_LEVEL) return false;
  // A removal writes its new tables before it deletes the old ones.
  const borrowedBytes = reclaiming === 'running' ? facts.reclaimNeedsBytes() : 0;
  return diskLevel(disks.store, comingBytes + borrowedBytes) >= DISK_OUT_LEVEL;
}

function mayRejoin(facts: SpaceFacts): boolean {
  const { disks, source } = facts;
  // The backlog is unknown, as among members of Go etcd.
  if (source === undefined) return levelOf(disks) >= 1;
  const levelAfter = caughtUpLevel(facts);
  // No margin is worth the quorum.
  if (holdsQuorum(facts)) return survivesBacklog(facts);
  if (levelOf(disks) >= 1) return levelAfter >= 0;
  if (levelAfter >= DISK_REJOIN_LEVEL) return true;
  return levelAfter >= DISK_LAST_LEVEL && (willShrink(facts) || isNeeded(facts));
}

/**
 * Entries that do not fit end the member. A snapshot that does not fit only fails, and the member
 * still answers the heartbeats that reads need.
 */
function survivesBacklog(facts: SpaceFacts): boolean {
  const { catchUpBytes = 0, isSnapshot = false } = facts.source ?? {};
  const levelAfter = caughtUpLevel(facts);
  if (isSnapshot || levelAfter >= DISK_LAST_LEVEL) return true;
  // A few entries can fill the memtable, whose flush takes far more than they do.
  const neededBytes = 2 * catchUpBytes + facts.flushBytesAfter(catchUpBytes);
  return levelAfter >= 0 && diskLevel(facts.disks.store, -neededBytes) >= 0;
}

/** The level after the backlog. Entries are written twice, to the log and to the store. */
function caughtUpLevel({ disks, source }: SpaceFacts): number {
  return levelOf(disks, -2 * (source?.catchUpBytes ?? 0));
}

/** Whether deletions that the member has missed will give it room, as a peer's store shows. */
function willShrink({ disks, storeBytes, source }: SpaceFacts): boolean {
  if (source === undefined) return false;
  return diskLevel(disks.store, storeBytes - source.storeBytes) >= DISK_CLEARED_LEVEL;
}

/** Whether the other voters that have room are too few for a quorum. */
function isNeeded(facts: SpaceFacts): boolean {
  // After a restart, a follower's backlog could fill the disk before the others have answered.
  return !isDispensable(facts, facts.role === 'leader' ? [] : ['unknown']);
}

/** Whether the other voters that serve are too few for a quorum, so that even reads would stop. */
function holdsQuorum(facts: SpaceFacts): boolean {
  return !isDispensable(facts, ['short', 'unknown']);
}

function alarmStep(
  facts: SpaceFacts,
  state: SpaceState,
  isMakingRoom: boolean,
  comingBytes: number,
): AlarmStep {
  if (isDispensable(facts)) return clearStep(facts, true);
  // Writes that resume during a removal would take the room that it needs, and be refused again.
  const waits = isMakingRoom && spareRoomBytes(facts.disks.store) < 0;
  if (state === 'room') return clearStep(facts, !waits);
  if (isDispensable(facts, ['unknown'])) return undefined;
  // Writes that still fit continue if a peer is merely absent, or the only other voter has space.
  const voters = facts.peers.filter(({ isLearner }) => !isLearner);
  const isPair = voters.length === 1 && voters[0]?.state !== 'short';
  const raiseLevel = isPair || isDispensable(facts, ['unknown', 'absent']) ? DISK_OUT_LEVEL : 1;
  const level = levelOf(facts.disks);
  const isFull =
    level < raiseLevel && !(raiseLevel === DISK_OUT_LEVEL && isDip(facts, comingBytes));
  // Without the snapshot, only a peer's return would commit the alarm, and then it is needless.
  const mayStayBehind = facts.source?.isSnapshot === true && caughtUpLevel(facts) < 0;
  if (isFull && !isAlarmed(facts) && !mayStayBehind)
    return { kind: 'raise', memberId: facts.localId };
  return clearStep(facts, level >= raiseLevel + DISK_CLEARED_LEVEL - 1);
}

/**
 * How much log may be kept for an archive and for peers together: half of the unused quota, since a
 * volume may be no larger than the quota. Free space is no bound, since it shows no sizeLimit.
 */
export function keptLogBytesMax(quotaBytes: number, storeBytes: number): number {
  const leftBytes = Math.max((quotaBytes - storeBytes) / 2, KEPT_LOG_QUOTA_FRACTION * quotaBytes);
  return Math.min(KEPT_LOG_BYTES_MAX, quotaBytes < 0 ? Infinity : leftBytes);
}

/** The free space of the fuller disk, in multiples of its reserve. */
export function levelOf({ store, log }: Disks, moreBytes: number = 0): number {
  return Math.min(diskLevel(store, moreBytes), diskLevel(log, moreBytes));
}

/** Bytes that optional files may use before the member starts deleting them. */
export function spareRoomBytes({ freeBytes, reserveBytes }: DiskRoom): number {
  return freeBytes - DISK_TIGHT_LEVEL * reserveBytes;
}

export function diskLevel({ freeBytes, reserveBytes }: DiskRoom, moreBytes: number = 0): number {
  return reserveBytes === 0 ? Infinity : (freeBytes + moreBytes) / reserveBytes;
}

/** The level from which the member has room. An alarm and its margin outlast a restart. */
function roomLevel(facts: SpaceFacts): number {
  if (!facts.isGuarded) return DISK_OUT_LEVEL;
  return facts.state === 'room' && !isAlarmed(facts) ? 1 : DISK_CLEARED_LEVEL;
}

/** Chooses the files to delete, least valuable first, until enough space is free. */
function filesToDrop(facts: SpaceFacts): Spare[] {
  const { disks, spareBytes } = facts;
  // A failed backup or a gap in the archive is worse than a disk that is merely tight.
  const levels: Partial<Record<Spare, number>> = {
    held: roomLevel(facts),
    archive: DISK_CLEARED_LEVEL,
  };
  const freedBytes: Map<DiskRoom, number> = new Map();
  return (['log', 'aside', 'held', 'archive'] as const).filter((spare) => {
    const disk = spare === 'log' || spare === 'archive' ? disks.log : disks.store;
    const freed = freedBytes.get(disk) ?? 0;
    const leastBytes = spare === 'log' ? 1 : WORTHWHILE_RESERVE_FRACTION * disk.reserveBytes;
    if (spareBytes[spare] < leastBytes) return false;
    freedBytes.set(disk, freed + spareBytes[spare]);
    return diskLevel(disk, freed) < (levels[spare] ?? DISK_TIGHT_LEVEL);
  });
}

/** A removal may rewrite the whole store, so its gain must be in proportion, or end a shortage. */
function isWorthReclaiming(facts: SpaceFacts, droppedBytes: number): boolean {
  const { garbageBytes, inUseBytes, isGuarded, state } = facts;
  const { store } = facts.disks;
  const { freeBytes, reserveBytes } = store;
  if (facts.isSending || spareRoomBytes(store) >= 0) return false;
  if (garbageBytes < SHORT_GARBAGE_FRACTION * reserveBytes) return false;
  const costBytes = Math.max(inUseBytes, WORTHWHILE_RESERVE_FRACTION * reserveBytes);
  // A short member must begin early with a removal that would hardly fit into half a reserve.
  const neededBytes = state === 'short' ? facts.reclaimNeedsBytes() : 0;
  const canWait = neededBytes <= (DISK_OUT_LEVEL - DISK_LAST_LEVEL) * reserveBytes;
  const usableBytes = freeBytes - (canWait ? 0 : neededBytes);
  const isInProportion = garbageBytes >= Math.min(costBytes, GAINED_FREE_FRACTION * usableBytes);
  const restores = (level: number): boolean => {
    const missingBytes = level * reserveBytes - freeBytes - droppedBytes;
    return missingBytes > 0 && garbageBytes >= missingBytes;
  };
  const endsShortage = isGuarded && (restores(roomLevel(facts)) || restores(DISK_OUT_LEVEL));
  // A member that has stepped back deletes nothing more, so it rewrites its store once at most.
  return (
    (isInProportion || endsShortage || state === 'out') && facts.reclaimNeedsBytes() <= freeBytes
  );
}

function clearStep(facts: SpaceFacts, mayClearOwn: boolean): AlarmStep {
  const { alarmedIds, localId, quotaBytes, peers, role } = facts;
  if (quotaBytes >= 0 && facts.inUseBytes > QUOTA_CLEARED_FRACTION * quotaBytes) return undefined;
  // A member that is down cannot clear its alarm. It raises another if it returns without room.
  const isGone = (id: bigint): boolean =>
    ['absent', 'out'].includes(peers.find((peer) => peer.id === id)?.state ?? 'absent');
  const memberId = alarmedIds.find((id) =>
    id === localId ? mayClearOwn : role === 'leader' && isGone(id),
  );
  return memberId === undefined ? undefined : { kind: 'clear', memberId };
}

function isAlarmed({ alarmedIds, localId }: SpaceFacts): boolean {
  return alarmedIds.includes(localId);
}

/** Whether the other voters that have room, or one of these states, are a quorum by themselves. */
function isDispensable({ peers, role }: SpaceFacts, states: PeerSpace['state'][] = []): boolean {
  const voters = peers.filter(({ isLearner }) => !isLearner);
  const counted = voters.filter(({ state }) => state === 'room' || states.includes(state));
  return role === 'learner' || 2 * counted.length > voters.length + 1;
}
