// Executes the learner keeper's decisions: one promotion or removal at a time, on the leader, with
// every check of a client's request. Off unless a --learner-... flag asks for it.

import { type EtcdError, isEtcdError } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { Cancel } from '../../../lib/process/scheduler.ts';
import { type LearnerDecision, LearnerKeeper } from '../../node/duties/learner-keeper.ts';
import type { Parts } from '../parts/member-parts.ts';

/**
 * How often the leader checks its learners. It is cheap, and precise enough for durations in
 * seconds.
 */
const LEARNER_POLL_INTERVAL_MS = 500;

type Member = Parts<'host' | 'config' | 'membership' | 'raft' | 'node' | 'changes'>;

/** Starts the periodic check. Returns a function that stops it. */
export function startLearnerDuties(
  member: Member,
  activeSinceMs: (id: bigint) => number | undefined,
  logger: Logger,
): Cancel {
  const keeper = new LearnerKeeper(member.config.learners);
  if (keeper.isOff) return () => undefined;
  let isBusy = false;
  return member.host.scheduler.every(LEARNER_POLL_INTERVAL_MS, () => {
    if (!member.node.isLeader) {
      keeper.reset();
      return;
    }
    if (isBusy) return;
    const decision = decide(keeper, member, activeSinceMs);
    if (decision === undefined) return;
    isBusy = true;
    execute(member, decision, logger, () => {
      isBusy = false;
    });
  });
}

function decide(
  keeper: LearnerKeeper,
  { raft, membership, host }: Member,
  activeSinceMs: (id: bigint) => number | undefined,
): LearnerDecision | undefined {
  const { members, lastIndex } = raft.status();
  const views = members.map(({ id, isLearner, match }) => ({
    id,
    isLearner,
    match,
    isActive: id === membership.localId || activeSinceMs(id) !== undefined,
  }));
  return keeper.decide(host.clock.monotonicMs(), lastIndex, views);
}

function execute(
  { changes }: Member,
  decision: LearnerDecision,
  logger: Logger,
  done: () => void,
): void {
  const id = decision.id.toString(16);
  const report = (result: unknown): void => {
    if (isEtcdError(result)) {
      const error: EtcdError = result;
      logger.warn('automatic promotion or removal failed', {
        'member-id': id,
        error: error.message,
      });
    }
    done();
  };
  if (decision.kind === 'promote') {
    logger.info('promoting a learner', { 'member-id': id, reason: decision.reason });
    changes.promoteHere(decision.id, report);
  } else {
    logger.info('removing a silent voter that a learner has replaced', { 'member-id': id });
    changes.remove(decision.id, report);
  }
}
