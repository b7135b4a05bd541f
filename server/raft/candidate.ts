// Handles current-term messages on a candidate or pre-candidate.

import type { RaftCore } from './core.ts';
import { recordVote } from './election.ts';
import { handleAppend, handleHeartbeat, handleSnapshot } from './follower.ts';
import { ignored, type StepResult, TAKEN } from './step-result.ts';
import { type Message, MessageType, NO_MEMBER } from './types.ts';

export function stepCandidate(core: RaftCore, message: Message): StepResult {
  switch (message.type) {
    // This term already has a leader.
    case MessageType.app:
      core.becomeFollower(message.term, message.from);
      return handleAppend(core, message);
    case MessageType.heartbeat:
      core.becomeFollower(message.term, message.from);
      return handleHeartbeat(core, message);
    case MessageType.snap:
      core.becomeFollower(message.term, message.from);
      return handleSnapshot(core, message);
    case MessageType.preVoteResp:
      return handlePreVoteResp(core, message);
    case MessageType.voteResp:
      if (core.role !== 'candidate') return ignored('notForThisRole');
      return takeAnswer(core, message);
    case MessageType.prop:
      return core.holdProposal(message) ? TAKEN : ignored('dropped');
    case MessageType.readIndex:
    case MessageType.transferLeader:
      return ignored('dropped');
    default:
      return ignored('notForThisRole');
  }
}

function handlePreVoteResp(core: RaftCore, message: Message): StepResult {
  if (core.role !== 'preCandidate') return ignored('notForThisRole');
  // A grant carries the requested term. Ignore grants from earlier rounds.
  if (!message.reject && message.term !== core.term + 1) return ignored('oldTerm');
  return takeAnswer(core, message);
}

function takeAnswer(core: RaftCore, { from, reject, commit, logTerm }: Message): StepResult {
  // A removed member's rejection names its last committed entry. With that entry, this log has the
  // same ones before it (paper 5.3). They change the voters, so this campaign must not go on.
  if (reject && commit > core.log.committed && core.log.matches(commit, logTerm)) {
    core.log.commitTo(commit);
    core.becomeFollower(core.term, NO_MEMBER);
  } else recordVote(core, from, !reject);
  return TAKEN;
}
