// Owns giving a member the leader's state although its log is complete: what it made of the log is
// wrong. A follower takes no snapshot of what it has committed, so the leader lets it fall behind:
//
//   1. nothing more is sent to the member, and an empty entry is appended that it does not have
//   2. once that entry is applied here, a snapshot is newer than all the member was ever sent
//   3. the member replaces log and state by it, as one that was away for long
//
// The cluster goes on without the member meanwhile. Where it cannot commit without it, the member
// takes entries again after an election timeout, and keeps what it has.

import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import type { RaftCore } from './core.ts';
import type { Progress } from './progress.ts';
import { appendOwn, maybeSendSnapshot } from './replication.ts';
import { EntryType, type MemberId, NO_MEMBER } from './types.ts';

export function renewMember(core: RaftCore, id: MemberId): boolean {
  const member = core.members.find(id);
  if (core.role !== 'leader' || core.transferee !== NO_MEMBER || id === core.id) return false;
  if (member?.state !== 'replicate' || !member.recentActive) return false;
  member.becomeRenewal(core.config.electionTicks);
  appendOwn(core, EntryType.normal, EMPTY_BYTES);
  return true;
}

/** The member answered a heartbeat: it is there to take a snapshot. */
export function maybeSendRenewal(core: RaftCore, member: Progress): void {
  if (core.log.applied >= member.next) maybeSendSnapshot(core, member);
  else member.renewalWaits();
}
