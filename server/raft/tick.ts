// Owns the passing of time: election timeouts, heartbeats, quorum checks and giving up a transfer.

import type { RaftCore } from './core.ts';
import { maybeCampaign, turnOf } from './election.ts';
import { GONE_RETRY_TICKS, GONE_TURN_TICKS } from './limits.ts';
import { broadcastHeartbeat } from './replication.ts';
import { NO_MEMBER } from './types.ts';

/** One tick has passed. */
export function tickCore(core: RaftCore): void {
  core.heldProposals.tick();
  if (core.role === 'leader') tickLeader(core);
  else tickElection(core);
}

function tickElection(core: RaftCore): void {
  core.electionElapsed++;
  if (core.earlyPreVote !== undefined && --core.earlyPreVote.ticksLeft === 0) {
    core.earlyPreVote = undefined;
  }
  if (core.electionElapsed < timeoutOf(core) || !core.isPromotable) return;
  core.electionElapsed = 0;
  maybeCampaign(core, core.config.preVote ? 'preElection' : 'election');
}

function timeoutOf(core: RaftCore): number {
  if (!core.isLeaderGone) return core.electionTimeout;
  // Voters that still wait for that leader (Go members do) ignore pre-votes: they are asked again.
  if (core.role === 'preCandidate') return GONE_RETRY_TICKS;
  return core.config.electionTicks + 1 + GONE_TURN_TICKS * turnOf(core, core.id);
}

function tickLeader(core: RaftCore): void {
  core.heartbeatElapsed++;
  core.electionElapsed++;
  const isRemoved = !core.members.isVoter(core.id);
  // Until now they may have answered what was sent before the removal was committed.
  if (isRemoved && core.electionElapsed === core.config.electionTicks >> 1) {
    core.members.clearActive(core.id);
  }
  if (core.electionElapsed >= core.config.electionTicks) {
    core.electionElapsed = 0;
    probeSilentMembers(core);
    if (isRemoved) {
      if (hasHandedOver(core)) return;
    } else if (core.config.checkQuorum && !checkQuorum(core)) return;
    // Clients have waited long enough: the successor did not take over, proposals are taken again.
    core.transferee = NO_MEMBER;
  }
  if (core.heartbeatElapsed >= core.config.heartbeatTicks) {
    core.heartbeatElapsed = 0;
    broadcastHeartbeat(core);
  }
}

/**
 * Whoever has not answered for an election timeout gets no more entries on trust, but one message
 * until an answer comes: what it lacks would otherwise stay in the log for its sake, and in queues.
 * (etcd's transport reports most of them unreachable.)
 */
function probeSilentMembers(core: RaftCore): void {
  for (const member of core.members.all) {
    const isSilent = member.id !== core.id && !member.recentActive;
    if (isSilent && (member.state === 'replicate' || member.state === 'renewal')) {
      member.becomeProbe();
    }
  }
}

/**
 * A leader that was removed steps down when a quorum of those who stay answered of late: they know
 * by its heartbeats, and elect. While they do not answer it goes on: if it gave up, the last of two
 * members would wait for its vote for ever, which it must not give to a shorter log.
 */
function hasHandedOver(core: RaftCore): boolean {
  if (!core.members.isQuorumActive()) return false;
  core.becomeFollower(core.term, NO_MEMBER);
  return true;
}

/**
 * A leader that a quorum has not answered for an election timeout steps down; somebody else may
 * lead already.
 */
function checkQuorum(core: RaftCore): boolean {
  const isActive = core.members.isQuorumActive();
  if (!isActive) {
    core.logger.warn(`${core.id.toString(16)} stepped down to follower since quorum is not active`);
    core.becomeFollower(core.term, NO_MEMBER);
    return false;
  }
  core.members.clearActive(core.id);
  return true;
}
