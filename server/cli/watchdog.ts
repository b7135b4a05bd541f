// Starts the thread that watches the event loop. Reads, commits and some syncs run on the loop, so
// a hung disk can block it, and then only another thread can react (watchdog-worker.ts).

import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { Logger } from '../../lib/base/logger.ts';
import { PROCESS_SCHEDULER } from '../../lib/process/scheduler.ts';
import type { ServerConfig } from '../config/config.ts';
import { WATCHDOG_BEAT_MS } from './limits.ts';

/** A shorter block of the event loop may be a garbage collection on a busy machine. */
const BLOCKED_MS_MIN = 2000;

export interface WatchdogOrder {
  /** Incremented by the event loop. */
  readonly beats: Int32Array;
  /** For how long the loop has been blocked since its last beat. */
  readonly silentMs: Int32Array;
  /** 1 while clients have other members to go to. */
  readonly mayDisconnect: Int32Array;
  readonly clientPorts: readonly number[];
  readonly blockedMs: number;
  /** 0: never. */
  readonly exitMs: number;
}

export function startWatchdog(
  config: ServerConfig,
  mayDisconnect: () => boolean,
  onUnblocked: (blockedMs: number) => void,
  logger: Logger,
): Worker {
  const shared = (): Int32Array => new Int32Array(new SharedArrayBuffer(4));
  const urls = [...config.listenClientUrls, ...config.listenClientHttpUrls];
  const order: WatchdogOrder = {
    beats: shared(),
    silentMs: shared(),
    mayDisconnect: shared(),
    clientPorts: urls.map(({ text }) => Number(text.split(':').at(-1))),
    // By then the others have elected a leader.
    blockedMs: Math.max(2 * config.electionTimeoutMs, BLOCKED_MS_MIN),
    exitMs: config.disk.stallTimeoutMs,
  };
  const script = new URL(`./watchdog-worker${extname(import.meta.url)}`, import.meta.url);
  const worker = new Worker(script, { workerData: order, name: 'watchdog', execArgv: [] });
  worker.on('error', (error) => logger.warn('the watchdog thread has failed', { error })).unref();
  PROCESS_SCHEDULER.every(WATCHDOG_BEAT_MS, () => {
    Atomics.add(order.beats, 0, 1);
    const blockedMs = Atomics.exchange(order.silentMs, 0, 0);
    if (blockedMs > 0) onUnblocked(blockedMs);
    Atomics.store(order.mayDisconnect, 0, Number(mayDisconnect()));
  });
  return worker;
}
