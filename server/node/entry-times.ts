// Remembers for how long recent entries waited for the disk and for their turn, so that a slow
// write can be explained afterwards. It works per batch, and records nothing for fast ones.

import type { Clock } from '../../lib/base/clock.ts';
import type { Entry } from '../raft/types.ts';
import type { LogWriter } from './ready-loop.ts';

/** The waits that are remembered for traces. A request is answered within a few of them. */
const TRACED_WAITS_MAX = 128;

/** A shorter wait explains nothing about a request of 100 ms. */
const TRACED_WAIT_MS_MIN = 2;

interface Span {
  readonly first: number;
  last: number;
}

/** The entries that one sync made durable, with the times of the first of them. */
interface Saved extends Span {
  readonly diskMs: number;
  /** The rest of the wait, in which the event loop did other work. */
  readonly loopMs: number;
  /** The total time of the disk afterwards, which identifies the sync. */
  readonly totalMs: number;
}

export class EntryTimes {
  /** The time of all writes and syncs of the log. */
  diskMs = 0;
  readonly #saved: Saved[] = [];
  readonly #queued: (Span & { readonly sinceMs: number })[] = [];

  /** Returns the log with timed appends. */
  timed(log: LogWriter, clock: Clock): LogWriter {
    return {
      append: (entries, hardState, mustSync, done, isLone) => {
        const first = entries[0]?.index;
        const timed = first === undefined ? done : this.#timer(first, entries.length, clock, done);
        log.append(entries, hardState, mustSync, timed, isLone);
      },
    };
  }

  /** Notes committed entries that wait behind others to be applied. */
  onQueued(entries: readonly Entry[], sinceMs: number): void {
    const first = entries[0]?.index;
    const last = entries.at(-1)?.index ?? 0;
    if (first === undefined || last <= (this.#queued.at(-1)?.last ?? 0)) return;
    remember(this.#queued, { first, last, sinceMs });
  }

  /** The waits of an entry whose apply began at `applyMs`. */
  waitsOf(index: number, applyMs: number): { diskMs: number; queueMs: number } {
    const covers = ({ first, last }: Span): boolean => first <= index && index <= last;
    const { diskMs = 0, loopMs = 0 } = this.#saved.findLast(covers) ?? {};
    return { diskMs, queueMs: loopMs + applyMs - (this.#queued.find(covers)?.sinceMs ?? applyMs) };
  }

  #timer(first: number, count: number, clock: Clock, done: () => void): () => void {
    const startMs = clock.monotonicMs();
    const beforeMs = this.diskMs;
    return () => {
      const tookMs = clock.monotonicMs() - startMs;
      if (tookMs >= TRACED_WAIT_MS_MIN) {
        const [last, totalMs] = [first + count - 1, this.diskMs];
        const diskMs = Math.min(tookMs, totalMs - beforeMs);
        const newest = this.#saved.at(-1);
        if (newest?.totalMs === totalMs) newest.last = last;
        else remember(this.#saved, { first, last, diskMs, loopMs: tookMs - diskMs, totalMs });
      }
      done();
    };
  }
}

function remember<T>(list: T[], item: T): void {
  if (list.push(item) > TRACED_WAITS_MAX) list.shift();
}
