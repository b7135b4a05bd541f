// A named check with its duration.
import { seconds } from '../kubernetes/until.ts';
import type { Tally } from '../support/tally.ts';

export function check(tally: Tally, name: string, body: () => Promise<unknown>): Promise<boolean> {
  return tally.run(name, async () => {
    const sinceMs = performance.now();
    await body();
    return seconds(performance.now() - sinceMs);
  });
}
