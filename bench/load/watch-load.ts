// The watch workload. Each client watches all keys on its own stream while one connection puts keys
// at a fixed rate. Latency runs from the start of a put, recorded in its value, to each watcher's
// event.

import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { createPutRequest, encodePutRequest } from '../../lib/proto/gen/rpc.ts';
import { Connection } from './connection.ts';
import type { DriverHooks, DriverOptions, DriverResult } from './driver.ts';
import { makeValue, placeOf, Random } from './keys.ts';
import { LatencyHistogram } from './latency-histogram.ts';
import { type LoadOptions, Path } from './task.ts';
import { type EventListener, openWatchers } from './watchers.ts';

const START_BYTES = 8;
const START = new DataView(new ArrayBuffer(START_BYTES));
const DEFAULT_RATE = 100;
/** Puts beyond this are skipped, so a lagging server shows a lower rate instead of errors. */
const UNANSWERED_MAX = 1000;
const TIMER_MS = 1;

export async function runWatchLoad(
  options: LoadOptions,
  driver: DriverOptions,
  connections: readonly Connection[],
  hooks: DriverHooks,
): Promise<DriverResult> {
  const counter = new EventCounter();
  const { keys, clients: count } = options;
  const all = { key: keys.make(0), rangeEnd: keys.make(keys.count) };
  await openWatchers(connections, { count, perStream: 1, requestOf: () => all, listener: counter });
  const writer = await Connection.open(options.endpoints[0] ?? '');
  const puts = new PutTimer(writer, options, driver.rate > 0 ? driver.rate : DEFAULT_RATE, counter);
  await sleep(driver.warmupMs);
  hooks.onCounting();
  const countedFrom = performance.now();
  counter.countFrom(countedFrom);
  await sleep(driver.durationMs);
  puts.stop();
  const elapsedMs = performance.now() - countedFrom;
  counter.countFrom(Number.POSITIVE_INFINITY);
  hooks.onCounted();
  writer.close();
  const { histogram, errorCount, firstError } = counter;
  return { histogram, elapsedMs, errorCount, firstError };
}

/** Counts events, and records their latencies once measuring starts. */
export class EventCounter implements EventListener {
  eventCount = 0;
  readonly histogram: LatencyHistogram;
  errorCount: number;
  firstError: string;
  #countedFrom: number;
  #arrivedAt = 0;

  constructor() {
    this.histogram = new LatencyHistogram();
    this.errorCount = 0;
    this.firstError = '';
    this.#countedFrom = Number.POSITIVE_INFINITY;
  }

  countFrom(time: number): void {
    this.#countedFrom = time;
  }

  onResponse(): void {
    this.#arrivedAt = performance.now();
  }

  onValue(bytes: Uint8Array, at: number): void {
    this.eventCount += 1;
    for (let i = 0; i < START_BYTES; i++) START.setUint8(i, bytes[at + i] as number);
    const now = this.#arrivedAt;
    // By arrival: a server that is seconds behind would otherwise have its worst events left out.
    if (now >= this.#countedFrom) this.histogram.add((now - START.getFloat64(0)) * 1000);
  }

  fail(reason: string): void {
    this.errorCount += 1;
    if (this.firstError === '') this.firstError = reason;
  }
}

type PutOptions = Pick<LoadOptions, 'keys' | 'valueBytes'>;

/** Puts keys at a rate, the time of each in its value. */
export class PutTimer {
  /** From the start of a put to its answer. */
  readonly histogram: LatencyHistogram = new LatencyHistogram();
  readonly #listener: EventListener;
  readonly #connection: Connection;
  readonly #message: Uint8Array;
  readonly #keyPlace: number;
  readonly #view: DataView;
  readonly #valuePlace: number;
  readonly #options: PutOptions;
  readonly #rate: number;
  readonly #random: Random;
  readonly #startedAt: number;
  readonly #timer: NodeJS.Timeout;
  #count: number;
  #dueCount = 0;

  constructor(connection: Connection, options: PutOptions, rate: number, listener: EventListener) {
    this.#listener = listener;
    const key = options.keys.make(0);
    const value = makeValue(Math.max(START_BYTES, options.valueBytes), 1);
    this.#connection = connection;
    this.#message = Uint8Array.from(encodePutRequest(createPutRequest({ key, value })));
    this.#keyPlace = placeOf(this.#message, key);
    this.#valuePlace = placeOf(this.#message, value);
    this.#view = new DataView(this.#message.buffer);
    this.#options = options;
    this.#rate = rate;
    this.#random = new Random(1);
    this.#startedAt = performance.now();
    this.#count = 0;
    this.#timer = setInterval(() => this.#putDue(), TIMER_MS);
  }

  /** Puts started so far. */
  get count(): number {
    return this.#count;
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #putDue(): void {
    const due = ((performance.now() - this.#startedAt) * this.#rate) / 1000;
    for (; this.#dueCount < due; this.#dueCount++) {
      if (this.#count - this.histogram.count >= UNANSWERED_MAX) continue;
      this.#count++;
      const { keys } = this.#options;
      keys.write(this.#random.below(keys.count), this.#message, this.#keyPlace);
      const startedAt = performance.now();
      this.#view.setFloat64(this.#valuePlace, startedAt);
      this.#connection.unary(Path.put, this.#message, {
        onMessage: () => this.histogram.add((performance.now() - startedAt) * 1000),
        onEnd: (status, message) => {
          if (status > 0) this.#listener.fail(`put failed with status ${status}: ${message}`);
        },
      });
    }
  }
}
