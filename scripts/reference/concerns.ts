// Replaces the table of concerns on the page about the operator's decisions.
import { readFileSync } from 'node:fs';
import { CONCERNS } from '../../operator/reconcile/concerns.ts';

export const DECISIONS_PAGE = 'docs/operator/decisions.md';

export function decisionsPage(): string {
  const rows = CONCERNS.map(({ run, does }) => `| \`${run.name}\` | ${does} |\n`);
  const table = `| concern | does |\n|---|---|\n${rows.join('')}`;
  return readFileSync(DECISIONS_PAGE, 'utf8').replace(/(?:^\|.*\n)+/m, () => table);
}
