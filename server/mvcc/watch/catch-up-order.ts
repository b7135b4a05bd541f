// Chooses the watchers of a catch-up step. Watchers are in bands by the revisions that they lack:
// 1, 2 to 3, 4 to 7, and so on. The bands take turns, so a watcher that is slightly behind waits
// for no crowd further back. A band's turn goes to its hindmost watcher, which takes along those
// that it reaches, so that scattered watchers share one reading of the history. After the bands,
// one turn goes round the list, so that newcomers at the back of a band cannot starve the rest.
//
// Watchers that fill a step with their events gain nothing from company, and under writes a crowd
// of them catches up only part by part. So such a part keeps going for a streak of steps, in which
// only nearer bands have their turns.

import { WATCH_STEP_RECORDS, WATCH_STEP_WATCHERS } from '../limits.ts';
import type { Watcher } from './watcher.ts';

/**
 * Full catch-up steps after which watchers further behind have their turns. The streak then has
 * most of the time, and they wait less than 0.1 s.
 */
const WATCH_STREAK_STEPS = 16;

/** Waiting watchers that a catch-up step examines to find those near its first revision. */
export const WATCH_STEP_CANDIDATES = 8192;

export class CatchUpOrder {
  /** Where the candidates begin in the list of ready watchers. */
  #position = 0;
  /** The next turn goes to the first band beyond this one. */
  #band = -1;
  /** The last turn was the one that goes round the list. */
  #isCycleOver = false;
  /** The full steps since the last turn round the list, and the revision after the latest. */
  #streak = 0;
  #streakRevision = 0;

  /** A copy of the part of the list that the next step looks at. */
  candidates(ready: readonly Watcher[]): Watcher[] {
    this.#position %= ready.length || 1;
    const first = ready.slice(this.#position, this.#position + WATCH_STEP_CANDIDATES);
    const count = Math.min(ready.length, WATCH_STEP_CANDIDATES);
    return first.concat(ready.slice(0, count - first.length));
  }

  /**
   * The watchers that the next step may reach, beginning with its members, hindmost first.
   * `behind` is not empty, and has the candidates that need records, out of `readyCount` watchers.
   */
  choose(behind: readonly Watcher[], revision: number, readyCount: number): Watcher[] {
    const from = this.#start(behind, revision, readyCount);
    const hindmost: Watcher[] = [];
    const ahead: Watcher[] = [];
    for (const watcher of behind) {
      const distance = watcher.minRevision - from;
      if (distance === 0) hindmost.push(watcher);
      else if (distance > 0 && distance <= WATCH_STEP_RECORDS) ahead.push(watcher);
    }
    if (hindmost.length < WATCH_STEP_WATCHERS) ahead.sort((a, b) => a.minRevision - b.minRevision);
    return hindmost.concat(ahead);
  }

  /** The step was full of events, and its watchers go on at `revision`. */
  noteFull(revision: number): void {
    if (this.#isCycleOver || this.#streak === WATCH_STREAK_STEPS) return;
    this.#streak++;
    this.#streakRevision = revision;
    this.#band = -1;
  }

  /** Takes a turn, and returns the revision at which its step starts. */
  #start(behind: readonly Watcher[], revision: number, readyCount: number): number {
    if (this.#isCycleOver) this.#streak = 0;
    const favoured = this.#streak < WATCH_STREAK_STEPS ? this.#streakRevision : 0;
    let band = Number.POSITIVE_INFINITY;
    let from = 0;
    for (const { minRevision } of behind) {
      const own = 32 - Math.clz32(Math.min(revision - minRevision + 1, 2 ** 31));
      if (own <= this.#band || own > band) continue;
      if (own < band || minRevision === favoured || (minRevision < from && from !== favoured))
        from = minRevision;
      band = own;
    }
    this.#isCycleOver = from === 0;
    this.#band = from === 0 ? -1 : band;
    if (from !== 0) return from;
    // A long list is seen part by part, and a prime stride lets each part begin elsewhere.
    this.#position += readyCount > WATCH_STEP_CANDIDATES ? WATCH_STEP_CANDIDATES - 1 : 1;
    return (behind[0] as Watcher).minRevision;
  }
}
