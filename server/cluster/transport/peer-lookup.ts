// Resolves the names of peers, and backs off from those that do not resolve. Streams redial ten
// times a second, and with Kubernetes' search path one failed lookup is eight or more DNS queries.
// A peer may come back with another address, so its last one is used only while DNS is silent.
import dns, { type LookupAddress } from 'node:dns';
import type { LookupFunction } from 'node:net';
import type { Clock } from '../../../lib/base/clock.ts';
import { clearTimeout, setImmediate, setTimeout } from '../../../lib/process/real-timers.ts';
import {
  LOOKUP_PAUSE_MS_MAX,
  LOOKUP_PAUSE_MS_MIN,
  NAMES_REMEMBERED_MAX,
  SLOW_LOOKUP_MS,
} from './limits.ts';

type Done = Parameters<LookupFunction>[2];

interface Name {
  /** Forgotten once DNS says that the name does not exist. */
  known?: readonly [address: string | LookupAddress[], family: number] | undefined;
  failure?:
    | { readonly error: Error; readonly pauseMs: number; readonly untilMs: number }
    | undefined;
  running?: { readonly waiting: Done[]; isSlow: boolean } | undefined;
}

/** `onUnanswered` is called when DNS fails, as opposed to not knowing a name. */
export function lookupWithBackoff(
  clock: Pick<Clock, 'monotonicMs'>,
  onUnanswered?: () => void,
): LookupFunction {
  const names = new Map<string, Name>();
  const start = (name: Name, host: string, options: dns.LookupOptions): Done[] => {
    const running = { waiting: [] as Done[], isSlow: false };
    name.running = running;
    const timer = setTimeout(() => {
      running.isSlow = true;
      if (name.known !== undefined)
        for (const done of running.waiting.splice(0)) answer(name, done);
    }, SLOW_LOOKUP_MS).unref();
    dns.lookup(host, options, (error, address, family) => {
      clearTimeout(timer);
      name.running = undefined;
      const pauseMs = name.failure
        ? Math.min(2 * name.failure.pauseMs, LOOKUP_PAUSE_MS_MAX)
        : LOOKUP_PAUSE_MS_MIN;
      name.failure = error ? { error, pauseMs, untilMs: clock.monotonicMs() + pauseMs } : undefined;
      if (error?.code === 'EAI_AGAIN') onUnanswered?.();
      else name.known = error ? undefined : [address, family];
      for (const done of running.waiting) answer(name, done);
    });
    return running.waiting;
  };
  return (host, options, done) => {
    const key = `${host} ${options.family} ${options.all}`;
    if (names.size >= NAMES_REMEMBERED_MAX) names.clear();
    const name = names.getOrInsert(key, {});
    const isPaused = clock.monotonicMs() < (name.failure?.untilMs ?? Number.NEGATIVE_INFINITY);
    if (isPaused || (name.running?.isSlow === true && name.known !== undefined)) {
      setImmediate(() => answer(name, done));
    } else (name.running?.waiting ?? start(name, host, options)).push(done);
  };
}

function answer({ known, failure }: Name, done: Done): void {
  if (known === undefined) done(failure?.error ?? null, []);
  else done(null, ...known);
}
