// Handles ticks: election timeouts, heartbeats, quorum checks and transfer timeouts.

import type { RaftCore } from './core.ts';
import { maybeCampaign, successorsOf, turnOf } from './election.ts';
import { GONE_RETRY_TICKS } from './limits.ts';
import { broadcastHeartbeat } from './replication.ts';
import { NO_MEMBER } from './types.ts';

/**
 * Ticks between the campaigns of followers whose leader is gone. Members do not tick together, so
 * two ticks leave each at least one whole tick for its election.
 */
const GONE_TURN_TICKS = 2;

export function tickCore(core: RaftCore): void {
  core.heldProposals.tick();
  core.falseAlarms.tick();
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
  if (!core.isLeaderGone) return silenceTimeoutOf(core);
  // Retry, because voters still waiting for that leader (as Go members do) ignore pre-votes.
  if (core.role === 'preCandidate') return GONE_RETRY_TICKS;
  return core.config.electionTicks + 1 + GONE_TURN_TICKS * turnOf(core, core.id);
}

/**
 * With unequal priorities, the best successors of a silent leader use the first half of the usual
 * range of timeouts and the others the second, so the longest wait stays the same.
 */
function silenceTimeoutOf(core: RaftCore): number {
  const { electionTimeout, priorities } = core;
  const { electionTicks } = core.config;
  if (core.leader === NO_MEMBER || core.electionElapsed < electionTicks) return electionTimeout;
  const orders = successorsOf(core).map((id) => priorities.compare(id, core.id));
  if (orders.every((order) => order === 0)) return electionTimeout;
  const isOutranked = orders.some((order) => order < 0);
  // The ticks of the others may be up to one behind, and they ignore a request that comes early.
  return electionTicks + Math.max(1, (electionTimeout - (isOutranked ? 0 : electionTicks)) >> 1);
}

function tickLeader(core: RaftCore): void {
  core.heartbeatElapsed++;
  core.electionElapsed++;
  const isRemoved = !core.members.isVoter(core.id);
  // Responses so far may be to messages sent before the removal was committed.
  if (isRemoved && core.electionElapsed === core.config.electionTicks >> 1) {
    core.members.clearActive(core.id);
  }
  if (core.electionElapsed >= core.config.electionTicks) {
    core.electionElapsed = 0;
    probeSilentMembers(core);
    if (isRemoved) {
      if (hasHandedOver(core)) return;
    } else if (core.config.checkQuorum && !checkQuorum(core)) return;
    // The transfer timed out. Accept proposals again.
    core.transferee = NO_MEMBER;
  }
  if (core.heartbeatElapsed >= core.config.heartbeatTicks) {
    core.heartbeatElapsed = 0;
    broadcastHeartbeat(core);
  }
}

/**
 * Moves members that were silent for an election timeout to state probe. Otherwise the entries they
 * lack would be retained in the log and in queues. (etcd's transport reports most such members as
 * unreachable.)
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
 * A removed leader steps down once a quorum of the remaining voters has responded recently, and so
 * has learned of the removal from heartbeats. If it stepped down earlier, the last of two members
 * would wait forever for its vote, which it must not grant to a shorter log.
 */
function hasHandedOver(core: RaftCore): boolean {
  if (!core.members.isQuorumActive()) return false;
  core.becomeFollower(core.term, NO_MEMBER);
  return true;
}

/**
 * Steps down if no quorum responded within an election timeout, since another member may already be
 * leader.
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
