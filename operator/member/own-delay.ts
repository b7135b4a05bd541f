// Waits for members without counting the operator's own delays. The client's timeouts use the
// wall clock, on which an operator that is short of processor time finds no member reachable.
import type { EtcdClient } from '../../client/client.ts';
import { notConnected } from '../../client/connection-pool.ts';
import { afterAttending } from '../../lib/base/attending.ts';
import { SYSTEM_TIMERS } from '../../lib/process/system-timers.ts';
import { DIAL_TIMEOUT_MS } from './limits.ts';

/** Resolves with the client once it is connected, or rejects with the reason why it is not. */
export async function connected(client: EtcdClient, signal?: AbortSignal): Promise<EtcdClient> {
  const { pool } = client.caller;
  if (pool.connections.some(({ ready }) => ready)) return client;
  const late = new AbortController();
  const cancel = afterAttending(SYSTEM_TIMERS, DIAL_TIMEOUT_MS, () => late.abort());
  try {
    const either = signal === undefined ? late.signal : AbortSignal.any([signal, late.signal]);
    await pool.pick({ deadlineMs: Infinity, dialTimeoutMs: Infinity, signal: either });
    return client;
  } catch {
    // Also if another call gave up first and closed the client, so that all name the same cause.
    throw notConnected(pool.connections);
  } finally {
    cancel();
  }
}

/** Whether `asked` succeeds within the delay. */
export function succeedsWithin(delayMs: number, asked: Promise<unknown>): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const cancel = afterAttending(SYSTEM_TIMERS, delayMs, () => resolve(false));
  void Promise.allSettled([asked]).then(([{ status }]) => resolve(status === 'fulfilled'));
  return promise.finally(cancel);
}
