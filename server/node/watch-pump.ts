// Runs watcher catch-up, one slice per turn while there is work.

import type { Clock } from '../../lib/base/clock.ts';
import { acceptedCount } from '../../lib/process/accepted-connections.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import type { WatchHub } from '../mvcc/watch-hub.ts';
import { ACCEPTING_SLICE_INTERVAL_MS, BACKGROUND_SLICE_MS } from './limits.ts';

/** A client's stream whose watchers may be reading old revisions. */
export interface Replay {
  readonly isReplaying: boolean;
  addWork(tookMs: number): void;
}

export class WatchPump {
  /** They share the reading, so each slice is charged to the next of them in rotation. */
  readonly replays: Set<Replay> = new Set();
  readonly #hub: WatchHub;
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  readonly #flush: () => void;
  #isScheduled = false;
  #isStopped = false;
  /** The start of the last slice, and the connections that were accepted until the last turn. */
  #startedMs: number = Number.NEGATIVE_INFINITY;
  #acceptedCount = 0;
  /** The watchers that the last slice left behind. */
  #slowCount = 0;

  constructor(
    hub: WatchHub,
    time: { readonly clock: Clock; readonly scheduler: Scheduler },
    flush: () => void,
  ) {
    this.#hub = hub;
    this.#clock = time.clock;
    this.#scheduler = time.scheduler;
    this.#flush = flush;
    hub.onWork = () => this.#schedule();
  }

  stop(): void {
    this.#isStopped = true;
    this.#hub.onWork = undefined;
  }

  #schedule(): void {
    if (this.#isScheduled || this.#isStopped) return;
    this.#isScheduled = true;
    this.#scheduler.soon(() => this.#slice());
  }

  #slice(): void {
    this.#isScheduled = false;
    if (this.#isStopped) return;
    const startMs = this.#clock.monotonicMs();
    const hasAccepted = this.#acceptedCount !== acceptedCount();
    this.#acceptedCount = acceptedCount();
    // More clients may be waiting to connect, and their watchers can then share a slice.
    const isCrowdArriving = hasAccepted && this.#hub.slowCount > this.#slowCount;
    if (isCrowdArriving && startMs - this.#startedMs < ACCEPTING_SLICE_INTERVAL_MS) {
      this.#schedule();
      return;
    }
    this.#startedMs = startMs;
    const endMs = startMs + BACKGROUND_SLICE_MS;
    const payer = this.#nextReplay();
    let more = true;
    while (more && this.#clock.monotonicMs() < endMs) more = this.#hub.step();
    this.#slowCount = this.#hub.slowCount;
    const tookMs = this.#clock.monotonicMs() - startMs;
    payer?.addWork(tookMs);
    this.#flush();
    if (more) this.#schedule();
  }

  #nextReplay(): Replay | undefined {
    for (const replay of this.replays) {
      this.replays.delete(replay);
      if (!replay.isReplaying) continue;
      this.replays.add(replay);
      return replay;
    }
    return undefined;
  }
}
