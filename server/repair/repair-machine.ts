// Decides what a member does about damage to its store. Each input returns the effects to perform,
// in order. One review, survey or copy runs at a time, and its result is the next input. README.md
// has the diagram.

import { assert } from '../../lib/base/assert.ts';
import type { Clock } from '../../lib/base/clock.ts';
import { RECHECK_PAUSE_MS, REPAIRS_MAX, SURVEY_INTERVAL_MS } from './limits.ts';
import {
  type ClusterSurvey,
  type PeerState,
  planRepair,
  type RepairFacts,
  type RepairPlan,
  repairObstacle,
} from './repair-plan.ts';
import { NO_DAMAGE, NO_RECORD, type RepairRecord } from './repair-record.ts';

/**
 * The wait between two reviews of a damaged store doubles within these bounds. It is also at least
 * REVIEW_PAUSE_FACTOR times as long as the last review, which may read gigabytes.
 */
const REVIEW_MS_MIN = 1000;
const REVIEW_MS_MAX = 30_000;
const REVIEW_PAUSE_FACTOR = 3;

/** Unlike a wrong checksum, a read error may pass, so it gets ten seconds before a repair. */
const READ_ERROR_SURVEYS = 20;

export type RepairState =
  /** The record is not read yet. */
  | 'closed'
  | 'healthy'
  /** A read has failed. The member serves while it takes a second look. */
  | 'suspect'
  /** The member runs and votes, but refuses clients. */
  | 'damaged'
  /** The store is closed, and the member answers only probes. */
  | 'waiting'
  | 'repairing'
  /** This process ends; the next one continues from the record. */
  | 'ended';

const NEXT: Readonly<Record<RepairState, readonly RepairState[]>> = {
  closed: ['healthy', 'waiting'],
  healthy: ['suspect', 'ended'],
  suspect: ['healthy', 'damaged', 'ended'],
  damaged: ['healthy', 'ended'],
  waiting: ['healthy', 'damaged', 'repairing'],
  repairing: ['healthy', 'waiting'],
  ended: [],
};

export type RepairEffect =
  /** Reads all records, and then calls `reviewed`. */
  | { readonly kind: 'review'; readonly delayMs: number }
  /** Asks the peers, and then calls `surveyed`. */
  | { readonly kind: 'survey'; readonly delayMs: number }
  /** Replaces the store, calling `replacing` before the first change, and then `copied`. */
  | { readonly kind: 'copy'; readonly source: PeerState }
  | { readonly kind: 'record'; readonly record: RepairRecord }
  /** Lets the start open the store. */
  | { readonly kind: 'open' }
  /** `isUrgent`: memory can no longer be trusted, so nothing may run first. */
  | { readonly kind: 'restart'; readonly isUrgent: boolean }
  | {
      readonly kind: 'log';
      readonly level: 'info' | 'warn' | 'error';
      readonly message: string;
      readonly fields: Readonly<Record<string, string>>;
    };

export interface RepairOptions {
  readonly mode: RepairFacts['mode'];
  /** The host can start the member again, and a start may wait for a repair. */
  readonly canRestart: boolean;
  /** False with --force-new-cluster, which keeps the member's own data. */
  readonly mayCopy: boolean;
}

/** What the peers and the disk say, or why that could not be found out. */
export type SurveyResult =
  | { readonly hasPeers: boolean; readonly cluster: ClusterSurvey; readonly freeBytes: number }
  | { readonly problem: string };

/** The result of reading all records. A read error may be temporary, unlike a wrong checksum. */
export type Review =
  | { readonly kind: 'intact' }
  | { readonly kind: 'unknown' }
  | { readonly kind: 'unreadable' | 'corrupt'; readonly damage: string };

type Effects = readonly RepairEffect[];

const NOT_REPAIRED = 'the damaged store is not repaired';

export class RepairMachine {
  readonly #options: RepairOptions;
  readonly #clock: Clock;
  #state: RepairState = 'closed';
  #record: RepairRecord = NO_RECORD;
  #advice = '';
  #review = { dueMs: 0, waitMs: 0 };
  #surveyCount = 0;
  /** The last verdict was a read error. */
  #wasReadError = false;
  /** This start has found the recorded damage gone, and the member has not served since. */
  #wasCleared = false;

  constructor(options: RepairOptions, clock: Clock) {
    this.#options = options;
    this.#clock = clock;
  }

  get state(): RepairState {
    return this.#state;
  }

  get record(): RepairRecord {
    return this.#record;
  }

  /** Why no repair starts; empty otherwise. */
  get advice(): string {
    return this.#advice;
  }

  /** The member starts. */
  start(record: RepairRecord): Effects {
    this.#record = record;
    this.#enter(record.damage === '' ? 'healthy' : 'waiting');
    if (record.damage === '') return [{ kind: 'open' }];
    this.#planReview(0);
    return [{ kind: record.isRecurring ? 'survey' : 'review', delayMs: 0 }];
  }

  /** The member has begun to serve. */
  served(): void {
    this.#wasCleared = false;
  }

  readFailed(damage: string): Effects {
    if (this.#state !== 'healthy') return [];
    this.#enter('suspect');
    return [
      log('warn', 'a read of the store has failed; verifying all records', { damage }),
      { kind: 'review', delayMs: RECHECK_PAUSE_MS },
    ];
  }

  reviewed(review: Review, tookMs: number): Effects {
    const before = this.#state;
    if (before === 'ended') return [];
    if (review.kind === 'intact') return this.#clear();
    if (review.kind !== 'unknown') this.#wasReadError = review.kind === 'unreadable';
    const waitMs = this.#planReview(tookMs);
    if (before === 'waiting' && !this.#options.mayCopy) return this.#openDamaged();
    if (before !== 'suspect') return [{ kind: 'survey', delayMs: 0 }];
    if (review.kind === 'unknown') return [{ kind: 'review', delayMs: waitMs }];
    const { damage } = review;
    this.#enter('damaged');
    return [
      log('error', 'the store is damaged', { damage }),
      this.#save({ damage }),
      { kind: 'survey', delayMs: 0 },
    ];
  }

  surveyed(result: SurveyResult): Effects {
    if (this.#state === 'ended') return [];
    assert(['damaged', 'waiting'].includes(this.#state), `a survey ends while ${this.#state}`);
    if ('problem' in result) {
      return this.#follow({ kind: 'refuse', advice: `the repair cannot begin: ${result.problem}` });
    }
    const { hasPeers, cluster, freeBytes } = result;
    return this.#follow(planRepair(this.#facts(hasPeers), cluster, freeBytes));
  }

  /** The copy is complete. From now on the old store may not fit the log. */
  replacing(): Effects {
    assert(this.#state === 'repairing', `a store is replaced while ${this.#state}`);
    return [this.#save({ isFatal: true })];
  }

  copied(isDone: boolean): Effects {
    assert(this.#state === 'repairing', `a copy ends while ${this.#state}`);
    const nowMs = this.#wallMs();
    this.#enter(isDone ? 'healthy' : 'waiting');
    if (!isDone) return [this.#save({ failedMs: nowMs }), { kind: 'survey', delayMs: 0 }];
    const { damage, attemptsMs } = this.#record;
    const repairs = { attemptsMs: [...attemptsMs, nowMs].slice(-REPAIRS_MAX), repairedMs: nowMs };
    return [this.#save({ ...NO_DAMAGE, ...repairs, repaired: damage }), { kind: 'open' }];
  }

  /** A damaged file other than a table was rewritten. */
  rewrote(damage: string): Effects {
    return [this.#save({ repairedMs: this.#wallMs(), repaired: damage })];
  }

  /** Damage has ended the member, or its start if it `wasRunning` not yet. */
  crashed(damage: string, facts: { wasRunning: boolean; hasPeers: boolean }): Effects {
    const before = this.#state;
    if (!NEXT[before].includes('ended')) return [];
    this.#enter('ended');
    // This start has already failed to repair it.
    if (this.#record.isFatal || !this.#options.mayCopy) return [];
    // A request that met the damage does not come again once clients are refused, so the member
    // first tries to come back as a voter.
    const isFatal = !facts.wasRunning || before === 'damaged';
    const advice = repairObstacle(this.#facts(facts.hasPeers));
    const isHopeless = isFatal || !facts.hasPeers || this.#options.mode === 'off';
    if (advice !== undefined && isHopeless) return [log('warn', NOT_REPAIRED, { advice })];
    const saved = this.#save({ damage, isFatal, isRecurring: this.#wasCleared });
    if (!this.#options.canRestart) {
      return [saved, log('error', 'the store is damaged; the next start repairs it', { damage })];
    }
    return [
      saved,
      log('error', 'the store is damaged; restarting to repair it from a peer', { damage }),
      { kind: 'restart', isUrgent: true },
    ];
  }

  #follow(plan: RepairPlan): Effects {
    const { canRestart } = this.#options;
    if (this.#state === 'waiting') {
      if (plan.kind === 'repair') return this.#copy(plan.source);
      // A member that can run contributes to the quorum in the meantime.
      const mayWait = plan.kind === 'wait' && this.#record.isFatal && canRestart;
      return [...this.#advise(plan.advice), ...(mayWait ? [this.#next()] : this.#openDamaged())];
    }
    // The first round only lets leadership move and calls in flight finish.
    const isEarly = this.#surveyCount++ < (this.#wasReadError ? READ_ERROR_SURVEYS : 1);
    if (plan.kind !== 'repair') return [...this.#advise(plan.advice), this.#next()];
    if (isEarly) return [this.#next()];
    if (!canRestart) {
      const advice = 'restart this member, without --force-new-cluster, to repair it from a peer';
      return [...this.#advise(advice), this.#next()];
    }
    this.#enter('ended');
    return [
      // The record may be missing, if the disk was full when the damage was found.
      this.#save({}),
      log('warn', 'restarting to repair the store from a peer', {}),
      { kind: 'restart', isUrgent: false },
    ];
  }

  /** The attempt counts as failed until it succeeds, so that a crash in it backs off too. */
  #copy(source: PeerState): Effects {
    const { damage, failures } = this.#record;
    this.#enter('repairing');
    this.#advice = '';
    const fields = { damage, 'remote-peer-id': source.id.toString(16) };
    return [
      this.#save({ failures: failures + 1, failedMs: this.#wallMs() }),
      log('warn', 'repairing the store from a peer', fields),
      { kind: 'copy', source },
    ];
  }

  /** The reviews and surveys of a running member resume with `resume`. */
  #openDamaged(): Effects {
    this.#enter('damaged');
    return [{ kind: 'open' }];
  }

  /** The member runs. */
  resume(): Effects {
    return this.#state === 'damaged' ? [{ kind: 'survey', delayMs: 0 }] : [];
  }

  #clear(): Effects {
    const isClosed = this.#state === 'waiting';
    const wasRecorded = this.#record.damage !== '';
    this.#enter('healthy');
    this.#wasCleared = isClosed;
    return [
      log('info', 'verified all records; the store is not damaged', {}),
      ...(wasRecorded ? [this.#save(NO_DAMAGE)] : []),
      ...(isClosed ? [{ kind: 'open' } as const] : []),
    ];
  }

  #next(): RepairEffect {
    const isDue = this.#clock.monotonicMs() >= this.#review.dueMs;
    return { kind: isDue ? 'review' : 'survey', delayMs: SURVEY_INTERVAL_MS };
  }

  #planReview(tookMs: number): number {
    const waitMs = Math.min(Math.max(REVIEW_MS_MIN, 2 * this.#review.waitMs), REVIEW_MS_MAX);
    const pauseMs = Math.max(waitMs, REVIEW_PAUSE_FACTOR * tookMs);
    this.#review = { dueMs: this.#clock.monotonicMs() + pauseMs, waitMs };
    return pauseMs;
  }

  #advise(advice: string): Effects {
    if (advice === this.#advice) return [];
    this.#advice = advice;
    return [log('error', NOT_REPAIRED, { damage: this.#record.damage, advice })];
  }

  #facts(hasPeers: boolean): RepairFacts {
    const isDown = this.#state === 'waiting' && this.#record.isFatal;
    return { ...this.#record, mode: this.#options.mode, hasPeers, isDown, nowMs: this.#wallMs() };
  }

  #save(change: Partial<RepairRecord>): RepairEffect {
    this.#record = { ...this.#record, ...change };
    return { kind: 'record', record: this.#record };
  }

  #enter(state: RepairState): void {
    assert(NEXT[this.#state].includes(state), `a store goes from ${this.#state} to ${state}`);
    this.#state = state;
    if (state !== 'healthy') return;
    this.#advice = '';
    this.#review = { dueMs: 0, waitMs: 0 };
    this.#surveyCount = 0;
  }

  #wallMs(): number {
    return Math.floor(this.#clock.wallMs());
  }
}

function log(
  level: 'info' | 'warn' | 'error',
  message: string,
  fields: Readonly<Record<string, string>>,
): RepairEffect {
  return { kind: 'log', level, message, fields };
}
