// Repeats an operation N times and then in rounds of 10 N, and requires that nothing grows. Caches
// fill and code is compiled in the first rounds, so only the total growth of the others counts.

import { invariant } from '../support/failure.ts';
import type { Held } from './resources.ts';

/** In the short form, a member's heap levels in round four to six. */
const WARM_UP_ROUNDS = 6;
const JUDGED_ROUNDS = 6;

/** Growth per round that counts as noise, in bytes. Resources that are counted get 2. */
const NOISE: Held = { heap: 128 * 1024, native: 512 * 1024 };

export interface Repetition {
  /** N. */
  readonly count: number;
  readonly run: (count: number) => Promise<unknown>;
  readonly measure: (planted?: string) => Promise<Held>;
  /** Waits until the program has released what it holds only for a while. */
  readonly settle?: () => Promise<unknown>;
}

export async function expectLevel(repetition: Repetition): Promise<string> {
  const leaks = leaksOf(await measureRounds(repetition));
  const each = 10 * repetition.count;
  const texts = [...leaks].map(([name, growths]) => `${name} grows by ${growths.join(', ')}`);
  invariant(leaks.size === 0, `in rounds of ${each}, ${texts.join('; ')}`);
  return `level in ${JUDGED_ROUNDS} rounds of ${each} each`;
}

/** The control: with a leak of this resource, the same rounds must name it. */
export async function expectLeak(repetition: Repetition, planted: string): Promise<string> {
  const leaks = leaksOf(await measureRounds(repetition, planted));
  await repetition.measure();
  invariant(leaks.has(planted), `the leak of ${planted} was not found`);
  return `${planted} grows by ${leaks.get(planted)?.join(', ')}`;
}

/**
 * The resources that leak, each with its growth in the rounds after the warm-up. `samples` are what
 * was held before the first round, and after each.
 */
export function leaksOf(samples: readonly Held[]): Map<string, number[]> {
  const [warm, ...judged] = samples.slice(WARM_UP_ROUNDS);
  const leaks = new Map<string, number[]>();
  for (const name of Object.keys(warm)) {
    const growths = judged.map((held, i) => held[name] - (judged[i - 1] ?? warm)[name]);
    const total = growths.reduce((sum, growth) => sum + growth);
    const isLevel = total <= growths.length * (NOISE[name.split(' ')[1]] ?? 2);
    if (!isLevel) leaks.set(name, growths);
  }
  return leaks;
}

async function measureRounds(
  { count, run, measure, settle }: Repetition,
  planted?: string,
): Promise<Held[]> {
  await run(count);
  const samples = [await measure(planted)];
  const lastRound = WARM_UP_ROUNDS + JUDGED_ROUNDS;
  for (let round = 1; round <= lastRound; round++) {
    await run(10 * count);
    // The total growth is the difference of these two samples.
    if (round === WARM_UP_ROUNDS || round === lastRound) await settle?.();
    samples.push(await measure(planted));
  }
  return samples;
}
