// Processes an incoming message: validation, then the term rules common to all roles (paper 5.1),
// then the role's handler.

import { equalBytes } from '../../lib/base/bytes.ts';
import { stepCandidate } from './candidate.ts';
import type { RaftCore } from './core.ts';
import { answerVoteRequest, sendVoteAnswer, TRANSFER_CONTEXT } from './election.ts';
import { stepFollower } from './follower.ts';
import { stepLeader } from './leader.ts';
import { GONE_RETRY_TICKS } from './limits.ts';
import { ignored, type StepResult, TAKEN } from './step-result.ts';
import { type Message, MessageType, NO_MEMBER } from './types.ts';
import { messageProblem } from './validate.ts';

export function stepMessage(core: RaftCore, message: Message): StepResult {
  const problem = messageProblem(core, message);
  if (problem !== undefined) return ignored(problem);
  // Forwarded requests have term 0 and bypass the term rules.
  if (message.term !== 0) {
    if (message.term > core.term) {
      if (isHeldOff(core, message)) return holdOff(core, message);
      adoptTerm(core, message);
    } else if (message.term < core.term) {
      return answerOldTerm(core, message);
    }
  }
  return stepRole(core, message);
}

function stepRole(core: RaftCore, message: Message): StepResult {
  if (message.type === MessageType.vote || message.type === MessageType.preVote) {
    answerVoteRequest(core, message);
    return TAKEN;
  }
  switch (core.role) {
    case 'follower':
      return stepFollower(core, message);
    case 'preCandidate':
    case 'candidate':
      return stepCandidate(core, message);
    case 'leader':
      return stepLeader(core, message);
  }
}

/**
 * A member with a live leader ignores vote requests, except in a leadership transfer (thesis
 * 4.2.3).
 */
function isHeldOff(core: RaftCore, message: Message): boolean {
  if (message.type !== MessageType.vote && message.type !== MessageType.preVote) return false;
  if (equalBytes(message.context, TRANSFER_CONTEXT)) return false;
  return (
    core.config.checkQuorum &&
    core.leader !== NO_MEMBER &&
    core.electionElapsed < core.config.electionTicks
  );
}

function holdOff(core: RaftCore, message: Message): StepResult {
  if (message.type === MessageType.preVote && core.role === 'follower') {
    core.earlyPreVote = { message, ticksLeft: GONE_RETRY_TICKS };
  }
  return ignored('leaderAlive');
}

/** Steps down on a higher term. Pre-votes are exempt because they only ask about a future term. */
function adoptTerm(core: RaftCore, message: Message): void {
  if (message.type === MessageType.preVote) return;
  if (message.type === MessageType.preVoteResp && !message.reject) return;
  const isFromLeader =
    message.type === MessageType.app ||
    message.type === MessageType.heartbeat ||
    message.type === MessageType.snap;
  core.becomeFollower(message.term, isFromLeader ? message.from : NO_MEMBER);
}

function answerOldTerm(core: RaftCore, message: Message): StepResult {
  const { checkQuorum, preVote } = core.config;
  if (
    (checkQuorum || preVote) &&
    (message.type === MessageType.heartbeat || message.type === MessageType.app)
  ) {
    // This member may be stuck at a higher term that the others never see, because they ignore its
    // vote requests. An empty response informs the leader, and a new election lets this member
    // rejoin.
    core.send(core.draft(MessageType.appResp, message.from));
    return TAKEN;
  }
  if (message.type === MessageType.preVote) {
    // Ignoring it could deadlock the cluster if a member raised its term before pre-vote was
    // enabled.
    sendVoteAnswer(core, message, false);
    return TAKEN;
  }
  return ignored('oldTerm');
}
