// Goal: a program that has run for a year works as a new one does. Method: see README.md. A failure
// means a leak, or work that grows with the age of a cluster.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { printLine } from '../../lib/process/output.ts';
import { stopAll } from '../kubernetes/processes.ts';
import { runSuite } from '../support/suite.ts';
import { repeatOnMember, repeatOnProxies } from './repeat-calls.ts';
import { repeatOnOperator } from './repeat-rounds.ts';
import { startOld } from './start-old.ts';

const PARTS = {
  old: startOld,
  member: repeatOnMember,
  proxy: repeatOnProxies,
  operator: repeatOnOperator,
};
const setting = { folder: '', isShort: process.argv.includes('--short') };

await runSuite({
  title: 'age',
  parts: Object.entries(PARTS).map(([name, run]) => ({
    name,
    run: (tally) => run(tally, setting),
  })),
  around: async (tally, runParts) => {
    setting.folder = mkdtempSync(join(tmpdir(), 'etcd-ts-age-'));
    await runParts().finally(stopAll);
    if (tally.isSpotless) rmSync(setting.folder, { recursive: true });
    else printLine(`logs are in ${setting.folder}`);
  },
});
