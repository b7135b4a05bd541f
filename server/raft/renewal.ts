// Sends the leader's state to a member whose log is complete but whose applied state is wrong. A
// follower ignores a snapshot at or below its commit index, so the leader lets it fall behind:
//
//   1. nothing more is sent to the member, and an empty entry is appended that it does not have
//   2. once that entry is applied here, a snapshot is newer than all the member was ever sent
//   3. the member installs that snapshot, as it would after a long outage
//
// Meanwhile the cluster runs without the member. If it cannot commit that way, replication resumes
// after an election timeout and the member keeps its state.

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

/** Called on a heartbeat response, which shows that the member can receive a snapshot. */
export function maybeSendRenewal(core: RaftCore, member: Progress): void {
  if (core.log.applied >= member.next) maybeSendSnapshot(core, member);
  else member.renewalWaits();
}
