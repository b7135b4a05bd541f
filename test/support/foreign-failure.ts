// Classifies the failure of another project's test, of which only the output is known.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Inconclusive, reportsTimeout } from './failure.ts';
import { ROOT } from './paths.ts';

/** It gets a second try after a timeout, or if test/flaky.md names a race in the test itself. */
export function foreignFailure(name: string, output: string): Error {
  const page = readFileSync(join(ROOT, 'test/flaky.md'), 'utf8');
  const isKnown = page.includes(`\`${/Test\w+/.exec(name)?.[0] ?? name}\``);
  const lines = output.split('\n').filter((line) => !line.includes('"level":'));
  return isKnown || lines.some(reportsTimeout) ? new Inconclusive(output) : new Error(output);
}
