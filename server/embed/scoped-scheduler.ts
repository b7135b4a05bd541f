// Scopes the timers of an embedded member. They are canceled when it stops, and an exception in a
// task stops the member rather than the process.
import { type Cancel, PROCESS_SCHEDULER, type Scheduler } from '../../lib/process/scheduler.ts';

export class ScopedScheduler implements Scheduler {
  readonly #onError: (error: unknown) => void;
  readonly #timers: Set<Cancel> = new Set();
  #isClosed = false;

  constructor(onError: (error: unknown) => void) {
    this.#onError = onError;
  }

  soon(task: () => void): void {
    PROCESS_SCHEDULER.soon(() => this.#run(task));
  }

  after(delayMs: number, task: () => void): Cancel {
    const cancel = this.#keep(
      PROCESS_SCHEDULER.after(delayMs, () => {
        cancel();
        this.#run(task);
      }),
    );
    return cancel;
  }

  every(intervalMs: number, task: () => void): Cancel {
    return this.#keep(PROCESS_SCHEDULER.every(intervalMs, () => this.#run(task)));
  }

  /** No task runs from now on. */
  close(): void {
    this.#isClosed = true;
    for (const cancel of this.#timers) cancel();
    this.#timers.clear();
  }

  #keep(cancel: Cancel): Cancel {
    if (this.#isClosed) cancel();
    else this.#timers.add(cancel);
    return () => {
      this.#timers.delete(cancel);
      cancel();
    };
  }

  #run(task: () => void): void {
    if (this.#isClosed) return;
    try {
      task();
    } catch (error) {
      this.#onError(error);
    }
  }
}
