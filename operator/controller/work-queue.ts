// Schedules the rounds of clusters. A key is queued at most once and processed by one round at a
// time. If it is added while being processed, it runs again afterwards. Each key has its own
// failure backoff.
//
//    add -> waiting (soonest time wins) -> due -> running -> done -> (waiting again, if added meanwhile)
import { backoffMs } from '../../lib/base/backoff.ts';
import type { ControllerClock } from './ports.ts';

/** controller-runtime's exponential backoff. */
const BACKOFF_MS_MIN = 5;
const BACKOFF_MS_MAX = 1_000_000;
/** Doublings after which the backoff has reached its maximum. */
const BACKOFF_DOUBLINGS_MAX = 18;

interface Waiting {
  readonly dueMs: number;
  readonly cancel: () => void;
}

/** Receives queue events, for metrics. */
export interface QueueListener {
  readonly added: () => void;
  /** `waitedMs` counts from when the key became due. */
  readonly taken: (waitedMs: number) => void;
  readonly done: (workedMs: number) => void;
  readonly failed: () => void;
}

export class WorkQueue {
  readonly #clock: ControllerClock;
  readonly #onDue: () => void;
  readonly #listener: QueueListener | undefined;
  readonly #waiting: Map<string, Waiting> = new Map();
  /** Due keys in order, with the time when each became due. */
  readonly #due: Map<string, number> = new Map();
  /** Keys being processed, with their start times. */
  readonly #working: Map<string, number> = new Map();
  readonly #askedAgain: Set<string> = new Set();
  readonly #failures: Map<string, number> = new Map();
  #isClosed: boolean = false;

  /** `onDue` is called whenever something can be taken. */
  constructor(clock: ControllerClock, onDue: () => void, listener?: QueueListener) {
    this.#clock = clock;
    this.#onDue = onDue;
    this.#listener = listener;
  }

  /** Keys that could be taken. */
  get depth(): number {
    return this.#due.size;
  }

  get activeCount(): number {
    return this.#working.size;
  }

  /** The start time of each key being processed. */
  workingSinceMs(): readonly number[] {
    return [...this.#working.values()];
  }

  add(key: string): void {
    if (this.#isClosed || this.#due.has(key)) return;
    this.#listener?.added();
    if (this.#working.has(key)) {
      this.#askedAgain.add(key);
      return;
    }
    this.#stopWaiting(key);
    this.#due.set(key, this.#clock.nowMs());
    this.#onDue();
  }

  /** If the key is already scheduled, the earlier time wins. */
  addAfter(key: string, delayMs: number): void {
    if (this.#isClosed || this.#due.has(key)) return;
    const dueMs = this.#clock.nowMs() + delayMs;
    const before = this.#waiting.get(key);
    if (before !== undefined && before.dueMs <= dueMs) return;
    this.#stopWaiting(key);
    const cancel = this.#clock.after(delayMs, () => {
      this.#waiting.delete(key);
      this.add(key);
    });
    this.#waiting.set(key, { dueMs, cancel });
  }

  /** Schedules a retry with exponential backoff, and returns the delay. */
  addAfterFailure(key: string): number {
    this.#listener?.failed();
    const failures = this.#failures.get(key) ?? 0;
    this.#failures.set(key, Math.min(failures + 1, BACKOFF_DOUBLINGS_MAX));
    const delayMs = backoffMs(BACKOFF_MS_MIN, failures, BACKOFF_MS_MAX);
    this.addAfter(key, delayMs);
    return delayMs;
  }

  forgetFailures(key: string): void {
    this.#failures.delete(key);
  }

  /** Returns the next key to process. The caller must call `done` afterwards. */
  take(): string | undefined {
    const [entry] = this.#due;
    if (entry === undefined) return undefined;
    const [key, dueMs] = entry;
    const nowMs = this.#clock.nowMs();
    this.#due.delete(key);
    this.#working.set(key, nowMs);
    this.#listener?.taken(nowMs - dueMs);
    return key;
  }

  done(key: string): void {
    const nowMs = this.#clock.nowMs();
    this.#listener?.done(nowMs - (this.#working.get(key) ?? nowMs));
    this.#working.delete(key);
    if (this.#askedAgain.delete(key)) this.add(key);
  }

  /**
   * Forgets the key of a deleted object. An add in the meantime is kept: it is for a new object.
   */
  drop(key: string): void {
    this.#stopWaiting(key);
    this.#failures.delete(key);
  }

  open(): void {
    this.#isClosed = false;
  }

  close(): void {
    this.#isClosed = true;
    for (const key of [...this.#waiting.keys()]) this.#stopWaiting(key);
    this.#due.clear();
    this.#askedAgain.clear();
  }

  #stopWaiting(key: string): void {
    this.#waiting.get(key)?.cancel();
    this.#waiting.delete(key);
  }
}
