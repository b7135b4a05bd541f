// Sends a leader's appends, snapshots and heartbeats, and advances the commit index. Appends are
// sent once per Ready, so everything proposed, acknowledged and committed in one turn shares a
// message.
//
// A new commit index may be piggybacked on the next entries. Otherwise each write of a sequential
// client would cost two more messages, two responses and four wake-ups, for information that its
// next write carries anyway:
//
//   held:     put 7 -> append 7, commit 6 -> ack 7 | put 8 -> append 8, commit 7 -> ack 8 | ...
//   at once:  put 7 -> append 7, commit 6 -> ack 7 -> append nothing, commit 7 -> ack 7 | put 8 -> ...
//
// The commit index is not delayed if a request is waiting for it or if it affects membership or
// leadership. The node calls `sendCommit` when proposals pause. Heartbeats always carry it.

import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import type { RaftCore } from './core.ts';
import { ENTRY_OVERHEAD_BYTES } from './limits.ts';
import { UNKNOWN_TERM } from './memory-log.ts';
import { NO_ENTRIES } from './messages.ts';
import type { Progress } from './progress.ts';
import { type Entry, EntryType, type MemberId, MessageType, NO_MEMBER } from './types.ts';

/**
 * Append messages per member in one Ready. etcd fills the whole window at once, but here that
 * blocks all requests, and a learner may be 700 000 entries behind after its snapshot.
 */
const APPENDS_PER_READY_MAX = 8;

/**
 * Appends an entry of the leader's own term. It counts for the leader itself once it is durable.
 */
export function appendOwn(core: RaftCore, type: number, data: Uint8Array): void {
  core.log.push(type, core.term, data);
  core.uncommittedBytes += data.length;
  core.owesAppends = true;
}

/**
 * Becomes leader and appends an empty entry, which lets entries of older terms commit (thesis
 * 3.6.2).
 */
export function startLeading(core: RaftCore): void {
  core.becomeLeader();
  appendOwn(core, EntryType.normal, EMPTY_BYTES);
  // Reads on every member wait for this entry, and earlier entries may change the configuration.
  core.urgentTo = core.log.lastIndex;
}

/** The entries to send from `from` on: as many as one message holds, at least one. */
function entriesToSend(core: RaftCore, from: number): { entries: readonly Entry[]; bytes: number } {
  const memory = core.log.memory;
  const last = memory.lastIndex;
  const limit = core.config.maxSizePerMessageBytes;
  let bytes = 0;
  let to = from;
  while (to <= last) {
    const size = memory.entry(to).data.length + ENTRY_OVERHEAD_BYTES;
    if (to > from && bytes + size > limit) break;
    bytes += size;
    to++;
  }
  return { entries: to > from ? memory.slice(from, to) : NO_ENTRIES, bytes };
}

/**
 * Sends one append to `member` if flow control allows; an empty one only when `evenEmpty`. True if
 * one was sent.
 */
export function maybeSendAppend(core: RaftCore, member: Progress, evenEmpty: boolean): boolean {
  if (member.isPaused) return false;
  const log = core.log;
  const previous = member.next - 1;
  const hasRoom = member.state !== 'replicate' || !member.isWindowFull;
  let previousTerm = log.term(previous);
  let entries: readonly Entry[] = NO_ENTRIES;
  let bytes = 0;
  if (previousTerm === UNKNOWN_TERM) {
    // Every proposal comes here, and would read the disk for nothing.
    if (!hasRoom && !evenEmpty && member.next >= core.oldestIndex) return false;
    const spilled = core.spill?.after(previous);
    if (spilled === undefined) return maybeSendSnapshot(core, member);
    previousTerm = spilled.term;
    if (hasRoom) entries = spilled.entries;
    for (const { data } of entries) bytes += data.length + ENTRY_OVERHEAD_BYTES;
  } else if (previous < log.lastIndex && hasRoom) {
    const batch = entriesToSend(core, member.next);
    entries = batch.entries;
    bytes = batch.bytes;
  }
  if (entries.length === 0 && !evenEmpty) return false;
  const message = core.draft(MessageType.app, member.id);
  message.index = previous;
  message.logTerm = previousTerm;
  message.entries = entries;
  message.commit = log.committed;
  core.send(message);
  member.sent(entries.length, bytes, log.committed);
  return true;
}

/**
 * The member needs entries that are compacted away: sends the state as of the last applied entry
 * instead.
 */
export function maybeSendSnapshot(core: RaftCore, member: Progress): boolean {
  // An unresponsive member would only tie up a snapshot, so wait for a heartbeat response.
  if (!member.recentActive) return false;
  const index = core.log.applied;
  const message = core.draft(MessageType.snap, member.id);
  message.snapshot = {
    data: EMPTY_BYTES,
    metadata: { confState: core.members.confState(), index, term: core.log.term(index) },
  };
  member.becomeSnapshot(index);
  core.send(message);
  return true;
}

/** Sends each member its new entries, or just the commit index if there are none. */
export function flushAppends(core: RaftCore): void {
  if (!core.owesAppends) return;
  const mayHold = core.config.savesMessages && !core.isNoticeDue && core.transferee === NO_MEMBER;
  core.owesAppends = false;
  core.isNoticeDue = false;
  core.hasUnsentCommit = false;
  for (const member of core.members.all) {
    if (member.id === core.id) continue;
    const commitIsNews = member.canBumpCommit(core.log.committed);
    const isHeld = commitIsNews && mayHold && member.mayWaitForCommit(core.urgentTo);
    if (!maybeSendAppend(core, member, commitIsNews && !isHeld)) {
      if (isHeld) core.hasUnsentCommit = true;
      continue;
    }
    // The remaining entries are sent as the member responds.
    let count = 1;
    while (count < APPENDS_PER_READY_MAX && maybeSendAppend(core, member, false)) count++;
  }
}

/** Sends heartbeats, which also confirm the leadership for pending reads. */
export function broadcastHeartbeat(core: RaftCore): void {
  const context = core.readOnly.heartbeatContext();
  const committed = core.log.committed;
  for (const member of core.members.all) {
    if (member.id === core.id) continue;
    const message = core.draft(MessageType.heartbeat, member.id);
    // A member must not commit beyond what its log is known to share with this one.
    message.commit = Math.min(member.match, committed);
    message.context = context;
    core.send(message);
    member.sentHeartbeat(message.commit);
  }
}

/**
 * Commits up to the last current-term entry stored on a quorum (paper 5.4.2). Returns true if the
 * index advanced.
 */
export function maybeCommit(core: RaftCore): boolean {
  const index = core.members.committedIndex();
  if (index <= core.log.committed || !core.log.matches(index, core.term)) return false;
  core.log.commitTo(index);
  core.owesAppends = true;
  return true;
}

/**
 * The lowest match index among members in state replicate. Compacting past it would force a
 * snapshot.
 */
export function streamedIndex(core: RaftCore): number {
  let index = core.log.lastIndex;
  for (const member of core.members.all) {
    if (member.id !== core.id && member.state === 'replicate')
      index = Math.min(index, member.match);
  }
  return index;
}

/** Tells the chosen successor to campaign at once. */
export function sendTimeoutNow(core: RaftCore, to: MemberId): void {
  core.send(core.draft(MessageType.timeoutNow, to));
}
