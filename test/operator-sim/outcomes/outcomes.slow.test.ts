// Goal: no change to the operator alters what node maintenance costs without showing it. Method:
// every row runs on the model, and is compared with outcomes.txt. `UPDATE=1` rewrites that file.
import { readFileSync, writeFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { outcomeOf } from './procedures.ts';
import { SECTIONS } from './rows.ts';

const FILE = new URL('outcomes.txt', import.meta.url);

it('gives the outcomes of the checked-in table', { timeout: 1_200_000 }, async () => {
  const lines = [];
  for (const [title, rows] of Object.entries(SECTIONS)) {
    lines.push(`# ${title}`);
    for (const row of rows) {
      expect(() => lines.push(`${row}: ${outcomeOf(row)}`), row).not.toThrow();
      // Vitest's worker has to answer its parent.
      await setImmediate();
    }
    lines.push('');
  }
  if (process.env.UPDATE === '1') writeFileSync(FILE, lines.join('\n'));
  expect(lines).toEqual(readFileSync(FILE, 'utf8').split('\n'));
});
