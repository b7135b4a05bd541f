// Generates and measures the load for `etcdctl check`: random puts over many connections at a
// steady rate. etcd: check.go and pkg/report.
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdClient } from '../../client/client.ts';
import { concatBytes, utf8Bytes } from '../../lib/base/bytes.ts';
import { errorText } from '../failure.ts';

const RANDOM_BYTES = 8;

export interface Load {
  readonly prefix: string;
  readonly keyBytes: number;
  readonly valueBytes: number;
  /** Puts a second; Infinity for as fast as they are answered. */
  readonly rate: number;
  readonly countMax: number;
  readonly signal: AbortSignal;
  readonly onPut: () => void;
}

export interface LoadReport {
  readonly perSecond: number;
  readonly slowestSeconds: number;
  readonly deviationSeconds: number;
  /** The number of occurrences of each error. */
  readonly errors: ReadonlyMap<string, number>;
}

/** Each client keeps one put in flight until the signal aborts or the count is reached. */
export async function runLoad(clients: readonly EtcdClient[], load: Load): Promise<LoadReport> {
  const startMs = performance.now();
  const seconds: number[] = [];
  const errors = new Map<string, number>();
  const value = new Uint8Array(load.valueBytes);
  let begun = 0;
  const putAll = async (client: EtcdClient): Promise<void> => {
    while (!load.signal.aborted && begun < load.countMax) {
      const dueMs = startMs + (begun++ * 1000) / load.rate;
      await until(dueMs, load.signal);
      if (load.signal.aborted) return;
      const sentMs = performance.now();
      try {
        await client.kv.put(randomKey(load), value);
        seconds.push((performance.now() - sentMs) / 1000);
      } catch (error) {
        const text = errorText(error);
        errors.set(text, (errors.get(text) ?? 0) + 1);
      }
      load.onPut();
    }
  };
  await Promise.all(clients.map(putAll));
  return { ...summary(seconds, (performance.now() - startMs) / 1000), errors };
}

/** Summarizes the response times. */
export function summary(
  seconds: readonly number[],
  totalSeconds: number,
): Omit<LoadReport, 'errors'> {
  const count = Math.max(seconds.length, 1);
  const average = seconds.reduce((sum, one) => sum + one, 0) / count;
  const variance = seconds.reduce((sum, one) => sum + (one - average) ** 2, 0) / count;
  return {
    perSecond: seconds.length / totalSeconds,
    slowestSeconds: seconds.reduce((most, one) => Math.max(most, one), 0),
    deviationSeconds: Math.sqrt(variance),
  };
}

function randomKey({ prefix, keyBytes }: Load): Uint8Array {
  const filling = new Uint8Array(keyBytes - RANDOM_BYTES);
  return concatBytes([utf8Bytes(prefix), randomBytes(RANDOM_BYTES), filling]);
}

async function until(dueMs: number, signal: AbortSignal): Promise<void> {
  const waitMs = dueMs - performance.now();
  if (waitMs > 0) await sleep(waitMs, undefined, { signal }).catch(() => undefined);
}
