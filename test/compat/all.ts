// Owns running all suites of this folder, one after the other; a failure of one does not keep the
// others from running.

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { printLine } from '../../lib/process/output.ts';
import { Tally } from '../support/tally.ts';

const SUITES = ['transcripts', 'clientv3', 'e2e'];

const tally = new Tally('compatibility', 0);
for (const suite of SUITES) {
  printLine(`== ${suite}`);
  const program = join(import.meta.dirname, `${suite}.js`);
  const { status } = spawnSync(process.execPath, ['--enable-source-maps', program], {
    stdio: 'inherit',
  });
  if (status === 0) tally.pass(suite);
  else tally.fail(suite, `ended with ${status}`);
}
await tally.finish();
