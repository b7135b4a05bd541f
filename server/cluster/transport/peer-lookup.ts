// Resolves the names of peers, and backs off from those that do not resolve. Streams redial ten
// times a second, and with Kubernetes' search path one failed lookup is eight or more DNS queries.
// Addresses are not cached: a peer may come back with another one.
import dns from 'node:dns';
import type { LookupFunction } from 'node:net';
import type { Clock } from '../../../lib/base/clock.ts';
import { setImmediate } from '../../../lib/process/real-timers.ts';
import { FAILED_LOOKUPS_MAX, LOOKUP_PAUSE_MS_MAX, LOOKUP_PAUSE_MS_MIN } from './limits.ts';

interface Failure {
  readonly error: Error;
  readonly pauseMs: number;
  readonly untilMs: number;
}

/** `onUnanswered` is called when DNS fails, as opposed to not knowing a name. */
export function lookupWithBackoff(
  clock: Pick<Clock, 'monotonicMs'>,
  onUnanswered?: () => void,
): LookupFunction {
  const failures = new Map<string, Failure>();
  const running = new Map<string, Parameters<LookupFunction>[2][]>();
  return (host, options, done) => {
    const key = `${host} ${options.family} ${options.all}`;
    const last = failures.get(key);
    if (last !== undefined && clock.monotonicMs() < last.untilMs) {
      setImmediate(() => done(last.error, []));
      return;
    }
    const waiting = running.get(key) ?? [];
    waiting.push(done);
    if (waiting.length > 1) return;
    dns.lookup(host, options, (error, address, family) => {
      running.delete(key);
      failures.delete(key);
      if (error !== null) {
        if (error.code === 'EAI_AGAIN') onUnanswered?.();
        if (failures.size >= FAILED_LOOKUPS_MAX) failures.clear();
        const pauseMs = last
          ? Math.min(2 * last.pauseMs, LOOKUP_PAUSE_MS_MAX)
          : LOOKUP_PAUSE_MS_MIN;
        failures.set(key, { error, pauseMs, untilMs: clock.monotonicMs() + pauseMs });
      }
      for (const each of waiting) each(error, address, family);
    });
    running.set(key, waiting);
  };
}
