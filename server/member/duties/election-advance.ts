// Implements --initial-election-tick-advance: a starting member that has peers but no leader
// shortens its first election timeout. etcd: server/etcdserver/server.go adjustTicks.

import type { Logger } from '../../../lib/base/logger.ts';
import type { Cancel, Scheduler } from '../../../lib/process/scheduler.ts';

/** How often, and how many times, a starting member checks whether its peers are connected. */
const ELECTION_POLL_INTERVAL_MS = 50;
const ELECTION_POLLS_MAX = 100;

/** Peers that must be connected before the ticks are advanced. */
const PEERS_MIN = 2;

/** Ticks left in the election timeout, so that a heartbeat in flight still arrives in time. */
const TICKS_LEFT = 2;

export interface ElectionAdvanceDeps {
  readonly isEnabled: boolean;
  readonly electionTicks: number;
  readonly activePeers: () => number;
  readonly hasLeader: () => boolean;
  readonly advanceTicks: (ticks: number) => void;
  readonly scheduler: Scheduler;
  readonly logger: Logger;
}

/** Polls until the peers are connected. Returns a function that cancels it. */
export function startElectionAdvance(deps: ElectionAdvanceDeps): Cancel {
  const { logger, electionTicks } = deps;
  if (!deps.isEnabled) {
    logger.info('skipping initial election tick advance', { 'election-ticks': electionTicks });
    return () => undefined;
  }
  logger.info('starting initial election tick advance', { 'election-ticks': electionTicks });
  let polls = 0;
  const cancel = deps.scheduler.every(ELECTION_POLL_INTERVAL_MS, () => {
    polls++;
    const peers = deps.activePeers();
    // etcd advances the ticks even with a leader. We do not, to avoid disturbing a leader's own
    // clock.
    if (deps.hasLeader() || polls === ELECTION_POLLS_MAX) cancel();
    else if (peers >= PEERS_MIN) {
      cancel();
      const ticks = Math.max(0, electionTicks - TICKS_LEFT);
      logger.info('initialized peer connections; fast-forwarding election ticks', {
        'forward-ticks': ticks,
        'election-ticks': electionTicks,
        'active-remote-members': peers,
      });
      deps.advanceTicks(ticks);
    }
  });
  return cancel;
}
