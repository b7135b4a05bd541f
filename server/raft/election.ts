// Campaigning and voting (paper 5.2 and 5.4.1; thesis 9.6 for pre-vote). All roles vote by the same
// rules.

import { equalBytes, utf8Bytes } from '../../lib/base/bytes.ts';
import type { RaftCore } from './core.ts';
import { GONE_RETRY_TICKS } from './limits.ts';
import { newDraft } from './messages.ts';
import { startLeading } from './replication.ts';
import { type MemberId, type Message, MessageType, NO_MEMBER } from './types.ts';

/**
 * A `transfer` is requested by the leader: it skips the pre-vote, and voters respond even though
 * the leader is alive.
 */
export type CampaignKind = 'preElection' | 'election' | 'transfer';

/** Context of vote requests that a leadership transfer caused. etcd: campaignTransfer. */
export const TRANSFER_CONTEXT: Uint8Array = utf8Bytes('CampaignTransfer');

/** Campaigns if this member may. */
export function maybeCampaign(core: RaftCore, kind: CampaignKind): void {
  if (core.role === 'leader') return;
  if (!core.isPromotable) {
    core.logger.warn(`${core.id.toString(16)} is unpromotable and can not campaign`);
    return;
  }
  if (core.log.hasUnappliedConfChange) {
    // With an old configuration this member could win against a majority of the new one.
    core.logger.warn(
      `${core.id.toString(16)} cannot campaign at term ${core.term} since there are still pending configuration changes to apply`,
    );
    return;
  }
  core.logger.info(`${core.id.toString(16)} is starting a new election at term ${core.term}`);
  campaign(core, kind);
}

/**
 * Handles a report that member `id` refuses connections. Its followers treat the election timeout
 * as elapsed, so they grant votes and campaign in turn. A live leader survives a false report at a
 * minority, because voters that hear from it ignore pre-votes.
 */
export function leaderGone(core: RaftCore, id: MemberId): void {
  if (!core.config.fastFailover || !core.config.preVote || !core.falseAlarms.refused(id)) return;
  if (core.role !== 'follower' || core.leader !== id) return;
  core.isLeaderGone = true;
  core.electionElapsed = Math.max(core.electionElapsed, core.config.electionTicks);
  const early = core.earlyPreVote?.message;
  core.earlyPreVote = undefined;
  if (core.isPromotable && turnOf(core, core.id) === 0) campaignAtOnce(core);
  else if (early !== undefined) answerVoteRequest(core, early);
}

/**
 * Runs at most once per term, because a leader that refuses connections may still send messages and
 * is then reported repeatedly. Voters that have not noticed yet respond once they do; Go members
 * are asked again at the next tick.
 */
function campaignAtOnce(core: RaftCore): void {
  if (core.immediateCampaignTerm === core.term) return;
  core.immediateCampaignTerm = core.term;
  maybeCampaign(core, 'preElection');
  if (core.role === 'preCandidate') core.electionElapsed = GONE_RETRY_TICKS - 1;
}

/**
 * The number of voters that campaign before member `id` when the leader is down. All followers
 * notice at the same time, so a fixed order avoids split votes faster than random timeouts.
 */
export function turnOf(core: RaftCore, id: MemberId): number {
  return successorsOf(core).filter((other) => {
    const order = core.priorities.compare(other, id);
    return order < 0 || (order === 0 && other < id);
  }).length;
}

/** The voters other than the leader. */
export function successorsOf({ members, leader }: RaftCore): readonly MemberId[] {
  return members.all.filter(({ id, isLearner }) => !isLearner && id !== leader).map(({ id }) => id);
}

function campaign(core: RaftCore, kind: CampaignKind): void {
  if (kind === 'preElection') {
    core.becomePreCandidate();
    // Its own pre-vote promises nothing, so it need not be durable.
    recordVote(core, core.id, true);
    if (core.role !== 'preCandidate') return;
    requestVotes(core, kind);
    return;
  }
  core.becomeCandidate();
  if (kind === 'transfer') core.transferredTerm = core.term;
  const own = core.draft(MessageType.voteResp, core.id);
  core.send(own);
  requestVotes(core, kind);
}

function requestVotes(core: RaftCore, kind: CampaignKind): void {
  const isPreVote = kind === 'preElection';
  for (const member of core.members.all) {
    if (member.id === core.id || member.isLearner) continue;
    const request = core.draft(isPreVote ? MessageType.preVote : MessageType.vote, member.id);
    // A pre-vote names the term the election would have; this member's own stays as it is.
    if (isPreVote) request.term = core.term + 1;
    request.index = core.log.lastIndex;
    request.logTerm = core.log.lastTerm;
    if (kind === 'transfer') request.context = TRANSFER_CONTEXT;
    core.send(request);
  }
}

/**
 * Records the vote of `from` and acts once the election is decided. Only a member's first response
 * counts.
 */
export function recordVote(core: RaftCore, from: MemberId, granted: boolean): void {
  const member = core.members.find(from);
  if (member === undefined) return;
  if (member.vote === 'none') member.vote = granted ? 'granted' : 'rejected';
  const result = core.members.tally();
  if (result === 'won') {
    if (core.role === 'preCandidate') campaign(core, 'election');
    else startLeading(core);
  } else if (result === 'lost') {
    core.becomeFollower(core.term, NO_MEMBER);
  }
}

/**
 * Answers a vote or pre-vote request whose term has been dealt with. Learners vote too: see README.
 */
export function answerVoteRequest(core: RaftCore, message: Message): void {
  const isPreVote = message.type === MessageType.preVote;
  if (!isPreVote && equalBytes(message.context, TRANSFER_CONTEXT)) core.transferredTerm = core.term;
  const mayVote =
    core.vote === message.from ||
    (core.vote === NO_MEMBER && core.leader === NO_MEMBER) ||
    (isPreVote && message.term > core.term);
  const granted = mayVote && core.log.isUpToDate(message.logTerm, message.index);
  sendVoteAnswer(core, message, granted);
  if (granted && !isPreVote) {
    core.electionElapsed = 0;
    core.vote = message.from;
  }
  // Follower logs differ under load. The member with the longer log need not wait for the other's
  // campaign to fail.
  if (isPreVote && !granted && isNextAfter(core, message.from)) {
    core.electionElapsed = 0;
    maybeCampaign(core, 'preElection');
  }
}

function isNextAfter(core: RaftCore, id: MemberId): boolean {
  if (!core.isLeaderGone || core.role !== 'follower' || !core.isPromotable) return false;
  return turnOf(core, core.id) === turnOf(core, id) + 1;
}

/**
 * A grant carries the requested term. A rejection carries this member's term, so the candidate can
 * catch up.
 */
export function sendVoteAnswer(core: RaftCore, request: Message, granted: boolean): void {
  const type =
    request.type === MessageType.preVote ? MessageType.preVoteResp : MessageType.voteResp;
  const term = granted ? request.term : core.term;
  const answer = newDraft(type, { to: request.from, from: core.id, term });
  answer.reject = !granted;
  // A removed member never campaigns. If its log is the longer one, the last of two members can win
  // only once it knows that the removal is committed. Go etcd ignores these fields.
  if (!granted && core.members.find(core.id) === undefined) {
    answer.commit = core.log.committed;
    answer.logTerm = core.log.term(answer.commit);
  }
  core.send(answer);
}
