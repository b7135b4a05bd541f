// Tracks whether this member hears from a leader. While it does not, no proposal leaves it, so
// the requests that arrive meanwhile are certain to have had no effect.

import type { Clock } from '../../lib/base/clock.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { RawNode } from '../raft/raw-node.ts';
import { CUT_OFF_ELECTION_TIMEOUTS } from './limits.ts';

/** One unbroken period without a leader. Each period is another object. */
export interface LeaderAbsence {
  /** It has lasted longer than an election does. */
  readonly isCutOff: boolean;
}

export interface LeaderContactDeps {
  readonly raft: Pick<RawNode, 'leader' | 'isLeaderSilent'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called once per absence, with the time at which it began. */
  readonly onCutOff: (sinceMs: number) => void;
}

export class LeaderContact {
  readonly #deps: LeaderContactDeps;
  readonly #cutOffTicks: number;
  #absence: { readonly sinceMs: number; ticks: number; isCutOff: boolean } | undefined = undefined;

  constructor(deps: LeaderContactDeps, electionTicks: number) {
    this.#deps = deps;
    this.#cutOffTicks = CUT_OFF_ELECTION_TIMEOUTS * electionTicks;
  }

  /** Undefined while proposals may go to Raft. Whoever proposes must ask immediately before. */
  absence(): LeaderAbsence | undefined {
    const { raft, clock, logger } = this.#deps;
    if (raft.leader === 0n || raft.isLeaderSilent) {
      this.#absence ??= { sinceMs: clock.monotonicMs(), ticks: 0, isCutOff: false };
    } else if (this.#absence !== undefined) {
      if (this.#absence.isCutOff) logger.info('in contact with a leader again');
      this.#absence = undefined;
    }
    return this.#absence;
  }

  /** Counts ticks, not time, because a process that was paused has had no chance to listen. */
  tick(): void {
    this.absence();
    const absence = this.#absence;
    if (absence === undefined || absence.isCutOff || ++absence.ticks < this.#cutOffTicks) return;
    absence.isCutOff = true;
    this.#deps.logger.warn('no contact with a leader; this member is cut off, or quorum is lost');
    this.#deps.onCutOff(absence.sinceMs);
  }
}
