// Runs the files named *.slow.test.ts. Arguments go to Vitest, and `all` takes every file. Without
// arguments, the commit chooses a share, and adds the files that check its changed sources.

import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { printLine } from '../lib/process/output.ts';
import { slowFilesFor } from './slow-files.ts';
import { changedFiles, chooseToday } from './support/rotation.ts';

const SHARES = 3;

const args = process.argv.slice(2);
const chosen = args.length > 0 ? args.filter((word) => word !== 'all') : await filesOfToday();
const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--project=slow', ...chosen];
process.exitCode = spawnSync(process.execPath, vitest, { stdio: 'inherit' }).status ?? 1;

async function filesOfToday(): Promise<ReadonlySet<string>> {
  const files = readdirSync('test', { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.slow.test.ts'))
    .map((name) => `test/${name}`)
    .sort();
  const items = files.map((name) => ({ name, text: readFileSync(name, 'utf8').trimEnd() }));
  const share = await chooseToday({ title: 'slow test files', items, parts: SHARES, files });
  const due = slowFilesFor(await changedFiles(), files);
  if (due.length > 0) printLine(`slow test files for changed sources: ${due.join(', ')}`);
  return new Set([...share, ...due]);
}
