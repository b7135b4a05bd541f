// Runs the tasks of store-tasks.ts in a worker thread, one after another, and keeps their databases
// open meanwhile. Work that is too small to repay a thread runs on the event loop, in slices.

import { Worker } from 'node:worker_threads';
import type { Revision } from '../../../../lib/base/revision-key.ts';
import { processBudget } from '../../../../lib/process/memory-tuning.ts';
import type { Borrower } from '../generations/borrowers.ts';
import type { Generation } from '../generations/generation.ts';
import { VIEW_GATE_MS } from '../limits.ts';
import { StoreTasks } from './store-tasks.ts';
import { threadScript } from './thread-script.ts';
import { ViewGate } from './view-gate.ts';

/** Work on less data is over before a thread has started, which takes 40 ms and 10 MB. */
export const THREAD_WORK_BYTES_MIN: number = 8 * 1024 * 1024;

export type TaskName = keyof StoreTasks;
type InputOf<N extends TaskName> = Parameters<StoreTasks[N]>[0];
type OutputOf<N extends TaskName> = Awaited<ReturnType<StoreTasks[N]>>;

export interface TaskCall {
  readonly name: TaskName;
  readonly input: unknown;
}

export type TaskReply = { readonly output: unknown } | { readonly error: string };

/** Lets a thread attach to an open generation. */
export type GenerationHandle = Pick<Generation, 'handle' | 'path' | 'flushBytes'>;

let threadCount = 0;
let threadCountMax = Infinity;

/**
 * Limits threads because each has its own heap. Without a free thread, work runs on the event loop.
 */
export function limitStoreThreads(count: number): void {
  threadCountMax = count;
}

function isThreadFree(): boolean {
  return threadCount < Math.min(threadCountMax, processBudget()?.threadCount ?? Infinity);
}

/** A large snapshot always takes a thread, since its reads would block the event loop. */
export function streamThreadsMax(): number {
  return threadCountMax + 1;
}

export function isWorthThread(workBytes: number): boolean {
  return workBytes >= THREAD_WORK_BYTES_MIN;
}

export function runTask(tasks: StoreTasks, { name, input }: TaskCall): unknown {
  // StoreThread.call has checked the input against the name.
  return tasks[name](input as never);
}

export class StoreThread implements Borrower {
  readonly whenClosed: Promise<void>;
  readonly #abort: AbortController = new AbortController();
  readonly #runner: Worker | StoreTasks;
  readonly #waiting: ((reply: TaskReply) => void)[] = [];
  readonly #noteFailure: (message: string) => void;
  #hasCrashed = false;
  /** The last task on the event loop. */
  #running: Promise<unknown> = Promise.resolve();

  /** The tasks read `source` and write `target`, which may be the same. */
  constructor(source: Generation, target: Generation, inThread: boolean) {
    const { signal } = this.#abort;
    this.#noteFailure = (message): void =>
      (message.includes(target.path) ? target : source).noteFailure(message);
    this.#runner = inThread
      ? this.#start([source, target])
      : new StoreTasks(source, target, signal);
    this.whenClosed = new Promise((resolve) => {
      signal.addEventListener('abort', () => resolve(this.#stop()));
    });
    source.lend(this);
    target.lend(this);
  }

  /**
   * Chooses a runner for about `workBytes` of data. Falls back to the event loop if a thread fails
   * to start.
   */
  static async open(
    source: Generation,
    target: Generation,
    workBytes: number,
  ): Promise<StoreThread> {
    if (isWorthThread(workBytes) && isThreadFree()) {
      const thread = new StoreThread(source, target, true);
      await thread.call('ping', undefined).catch(() => thread.close());
      if (!thread.#hasCrashed) return thread;
    }
    return new StoreThread(source, target, false);
  }

  get isClosed(): boolean {
    return this.#abort.signal.aborted;
  }

  /** Rejects when the task fails, or the thread is closed first. */
  async call<N extends TaskName>(
    name: N,
    input: InputOf<N>,
    transfer: ArrayBuffer[] = [],
  ): Promise<OutputOf<N>> {
    this.#abort.signal.throwIfAborted();
    // The task of that name has returned it.
    return (await this.#run({ name, input }, transfer)) as OutputOf<N>;
  }

  /** Fixes the view that an export reads, in this turn. False if the thread was late. */
  openView(first: Revision): boolean {
    const gate = new ViewGate();
    const view = { gate: gate.buffer, first };
    const runner = this.#runner;
    const opening =
      runner instanceof StoreTasks ? runner.openView(view) : this.call('openView', view);
    opening.catch(() => this.close());
    return gate.wait(VIEW_GATE_MS);
  }

  close(): Promise<void> {
    this.#abort.abort(new Error('the store was closed while it was read'));
    return this.whenClosed;
  }

  #run(call: TaskCall, transfer: ArrayBuffer[]): Promise<unknown> {
    const runner = this.#runner;
    if (runner instanceof StoreTasks) {
      this.#running = this.#running.then(() => {
        this.#abort.signal.throwIfAborted();
        return runTask(runner, call);
      });
      return this.#running;
    }
    return new Promise((resolve, reject) => {
      runner.postMessage(call, transfer);
      this.#waiting.push((reply) => {
        if ('error' in reply) reject(new Error(reply.error));
        else resolve(reply.output);
      });
    });
  }

  #start(generations: readonly Generation[]): Worker {
    const workerData = generations.map(
      ({ handle, path, flushBytes }): GenerationHandle => ({ handle, path, flushBytes }),
    );
    const worker = new Worker(threadScript('store-worker'), { workerData, name: 'store' });
    threadCount++;
    worker.once('exit', () => threadCount--);
    worker.on('message', (reply: TaskReply) => {
      if ('error' in reply) this.#noteFailure(reply.error);
      this.#waiting.shift()?.(reply);
    });
    worker.on('error', (error) => {
      this.#hasCrashed = !this.isClosed;
      this.#abort.abort(error);
    });
    return worker;
  }

  async #stop(): Promise<void> {
    const error: string = this.#abort.signal.reason.message;
    for (const reply of this.#waiting.splice(0)) reply({ error });
    if (this.#runner instanceof StoreTasks) {
      await this.#running.catch(() => undefined);
      await this.#runner.closeView();
    } else await this.#runner.terminate();
  }
}
