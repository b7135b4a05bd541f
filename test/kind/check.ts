// A named check with its duration.

import type { Tally } from '../support/tally.ts';
import { seconds } from '../support/until.ts';

export function check(tally: Tally, name: string, body: () => Promise<unknown>): Promise<boolean> {
  return tally.run(name, async () => {
    const sinceMs = performance.now();
    await body();
    return seconds(performance.now() - sinceMs);
  });
}
