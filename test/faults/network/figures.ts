// Turns what the loads saw into figures, and decides whether ours are clearly worse.

import { invariant } from '../../support/failure.ts';

/** A request or a watch event, as load.go prints it. Times are those of the wall clock. */
export interface Line {
  readonly kind: string;
  readonly key: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly error?: string;
}

/** Less is better in each. A figure is clearly worse above `factor` times another plus `margin`. */
export const RULES = {
  // Election timeouts are drawn from 1 to 2 s.
  pause: { title: 'longest pause (s)', factor: 1.25, margin: 1.5 },
  writes: { title: 'failed writes (%)', factor: 1.25, margin: 5 },
  reads: { title: 'failed reads (%)', factor: 1.25, margin: 5 },
  own: { title: 'our client (%)', factor: 1.25, margin: 5 },
  single: { title: 'one endpoint (%)', factor: 1.25, margin: 5 },
  watch: { title: 'watch delay (s)', factor: 1.25, margin: 2 },
  plainWatch: { title: 'plain watch delay (s)', factor: 1.25, margin: 2 },
  elections: { title: 'elections', factor: 1, margin: 1 },
  leases: { title: 'live leases lost', factor: 1, margin: 0 },
  late: { title: 'dead lease late (s)', factor: 1.25, margin: 2 },
  join: { title: 'join (s)', factor: 1.25, margin: 5 },
} as const;

export type Figure = keyof typeof RULES;
/** The last two count what began five seconds into the fault or later. */
export type Figures = Readonly<Record<Figure | 'settledFailed' | 'settledWatch', number>>;

export const FIGURES = Object.keys(RULES) as readonly Figure[];
const SETTLED_MS = 5000;

/** Requests count if they began during the fault. Throws if a watch has missed a write. */
export function figuresOfLoad(lines: readonly Line[], fault: { fromMs: number; toMs: number }) {
  const begun = (kinds: RegExp, fromMs = fault.fromMs) =>
    lines.filter(
      ({ kind, startMs }) => kinds.test(kind) && startMs >= fromMs && startMs < fault.toMs,
    );
  const failed = (some: readonly Line[]) =>
    (100 * some.filter(({ error }) => error !== undefined).length) / some.length;
  const written = lines.filter(({ kind, error }) => kind === 'put' && error === undefined);
  const times = [fault.fromMs, ...written.map(({ endMs }) => endMs), fault.toMs].sort(
    (a, b) => a - b,
  );
  const watchers = watchersOf(lines);
  for (const [kind, seen] of watchers) {
    const missed = written.filter(({ key }) => !seen.has(key)).map(({ key }) => key);
    invariant(missed.length === 0, `${kind} has missed ${missed}`);
  }
  const watchDelay = (prefix: string, fromMs: number) => {
    const puts = begun(/^put$/, fromMs).filter(({ error }) => error === undefined);
    const delays = [...watchers]
      .filter(([kind]) => kind.startsWith(prefix))
      .flatMap(([, seen]) => puts.map(({ key, endMs }) => seen.get(key) - endMs));
    return Math.max(0, ...delays) / 1000;
  };
  invariant(failed(begun(/^serializable$/)) === 0, 'a serializable read has failed');
  return {
    pause: Math.max(...times.slice(1).map((ms, i) => ms - times[i])) / 1000,
    writes: failed(begun(/^put$/)),
    reads: failed(begun(/^get$/)),
    own: failed(begun(/^own-/)),
    single: failed(begun(/^single-/)),
    watch: watchDelay('watch-leader', fault.fromMs),
    plainWatch: watchDelay('watch-plain', fault.fromMs),
    settledFailed: failed(begun(/^(put|get)$/, fault.fromMs + SETTLED_MS)),
    settledWatch: watchDelay('watch-leader', fault.fromMs + SETTLED_MS),
  };
}

/** When each watcher saw each key. */
export function watchersOf(lines: readonly Line[]): Map<string, Map<string, number>> {
  const watchers = new Map<string, Map<string, number>>();
  for (const { kind, key, endMs, error } of lines) {
    if (!kind.startsWith('watch')) continue;
    const seen = watchers.get(kind) ?? new Map();
    invariant(error === undefined && !seen.has(key), `${kind}: ${error ?? `${key} came twice`}`);
    watchers.set(kind, seen.set(key, endMs));
  }
  return watchers;
}

/** The last of `others` is Go etcd. A figure that is missing or NaN counts as worse. */
export function worseFigures(
  ours: Figures,
  others: readonly Figures[],
  accepted: Partial<Figures> = {},
): Figure[] {
  return FIGURES.filter((figure) => {
    if (ours[figure] <= accepted[figure]) return false;
    const { factor, margin } = RULES[figure];
    return others.some((other) => !(ours[figure] <= other[figure] * factor + margin));
  });
}

/** From five seconds after a cut, Go clients with all endpoints hardly notice it. */
export function meetsGoal({ settledFailed, settledWatch }: Figures): boolean {
  return settledFailed < 1 && settledWatch < 2;
}

export function medians(runs: readonly Figures[]): Figures {
  const median = (name: string) =>
    runs.map((run) => run[name]).sort((a, b) => a - b)[runs.length >> 1];
  return Object.fromEntries(Object.keys(runs[0]).map((name) => [name, median(name)])) as Figures;
}
