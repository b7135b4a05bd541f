// Repeats an operation N and then 10 N times, and requires that nothing grows. Caches fill and code
// is compiled meanwhile, so a resource that grew gets further rounds: a leak grows in all of them.

import { invariant } from '../support/failure.ts';
import type { Held } from './resources.ts';

const ROUNDS_MAX = 12;

/** Growth in one round that counts as noise, in bytes. Resources that are counted get 2. */
const NOISE: Held = { heap: 128 * 1024, native: 512 * 1024 };

export interface Repetition {
  /** N. */
  readonly count: number;
  readonly run: (count: number) => Promise<unknown>;
  readonly measure: (planted?: string) => Promise<Held>;
}

export async function expectLevel(repetition: Repetition): Promise<string> {
  const { leaks, rounds } = await findLeaks(repetition);
  const each = 10 * repetition.count;
  const texts = [...leaks].map(([name, growths]) => `${name} grows by ${growths.join(', ')}`);
  invariant(leaks.size === 0, `in rounds of ${each}, ${texts.join('; ')}`);
  return `level in round ${rounds} of ${each} each`;
}

/** The control: with a leak of this resource, the same rounds must name it. */
export async function expectLeak(repetition: Repetition, planted: string): Promise<string> {
  const { leaks } = await findLeaks(repetition, planted);
  await repetition.measure();
  invariant(leaks.has(planted), `the leak of ${planted} was not found`);
  return `${planted} grows by ${leaks.get(planted)?.join(', ')}`;
}

async function findLeaks({ count, run, measure }: Repetition, planted?: string) {
  await run(count);
  let before = await measure(planted);
  const leaks = new Map(Object.keys(before).map((name): [string, number[]] => [name, []]));
  let rounds = 0;
  for (; rounds < ROUNDS_MAX && leaks.size > 0; rounds++) {
    await run(10 * count);
    const after = await measure(planted);
    for (const [name, growths] of leaks) {
      const growth = after[name] - before[name];
      if (growth <= (NOISE[name.split(' ')[1]] ?? 2)) leaks.delete(name);
      else growths.push(growth);
    }
    before = after;
  }
  return { leaks, rounds };
}
