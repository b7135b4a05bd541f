// Encrypts off the event loop. The thread starts on demand, and ends when it is idle.
import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import { noteBuffers } from '../process/garbage.ts';
import { clearTimeout, setTimeout } from '../process/real-timers.ts';
import type { Batch } from './payload.ts';

/** A member that no longer leads, or has no writes, gives the thread's memory back. */
const THREAD_IDLE_MS = 60_000;

/** The thread keeps no objects, so it needs no larger young generation. */
const THREAD_YOUNG_MEBIBYTES = 1;

const EXTENSION = extname(import.meta.url);

export class SealThread {
  readonly #waiting: ((result: Uint8Array | Error) => void)[] = [];
  #worker: Worker | undefined = undefined;
  #idle: NodeJS.Timeout | undefined = undefined;

  /** Rejects if the thread fails. The next call starts another. */
  async seal(batch: Batch): Promise<Uint8Array> {
    clearTimeout(this.#idle);
    this.#worker ??= this.#start();
    this.#worker.ref();
    const bytes = new Uint8Array(batch.bytes);
    this.#worker.postMessage({ ...batch, bytes }, [bytes.buffer]);
    noteBuffers(batch.bytes.length);
    return await new Promise((resolve, reject) => {
      this.#waiting.push((result) => (result instanceof Error ? reject(result) : resolve(result)));
    });
  }

  stop(reason: Error = new Error('the encryption thread was stopped')): void {
    clearTimeout(this.#idle);
    void this.#worker?.terminate();
    this.#worker = undefined;
    for (const settle of this.#waiting.splice(0)) settle(reason);
  }

  #start(): Worker {
    const worker = new Worker(new URL(`./seal-worker${EXTENSION}`, import.meta.url), {
      name: 'encryption',
      execArgv: [],
      resourceLimits: { maxYoungGenerationSizeMb: THREAD_YOUNG_MEBIBYTES },
    });
    worker.on('message', (sealed: Uint8Array) => {
      if (worker !== this.#worker) return;
      this.#waiting.shift()?.(sealed);
      if (this.#waiting.length > 0) return;
      worker.unref();
      this.#idle = setTimeout(() => this.stop(), THREAD_IDLE_MS).unref();
    });
    return worker.on('error', (error: Error) => {
      if (worker === this.#worker) this.stop(error);
    });
  }
}
