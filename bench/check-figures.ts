// `npm run check:figures`: fails if a published figure is from another release than this one.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { RELEASE } from '../lib/base/release.ts';
import { printErrorLine, printLine } from '../lib/process/output.ts';
import { rootDirectory } from './runner/environment.ts';
import { readPublished } from './runner/publish.ts';
import { MEASURED_PAGES, staleFigures } from './runner/stale-figures.ts';

const root = rootDirectory();
const pages = new Map(
  MEASURED_PAGES.map((page) => [page, readFileSync(path.join(root, page), 'utf8')]),
);
const stale = staleFigures(RELEASE, readPublished(root), pages);
if (stale.length === 0) {
  printLine(`All published figures are of ${RELEASE}.`);
} else {
  printErrorLine([`Measure these on ${RELEASE}, or delete them:`, ...stale].join('\n  '));
  process.exitCode = 1;
}
