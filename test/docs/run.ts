// Runs the procedures of the manual, each in namespaces of its own. See README.md.
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Inconclusive } from '../support/failure.ts';
import { run } from '../support/run.ts';
import { type Part, runSuite } from '../support/suite.ts';
import { runOperatorSteps } from './operator.ts';
import { PROCEDURES } from './procedures/all.ts';
import type { Procedure } from './site.ts';

const PROCEDURE_MS = 900_000;
/** Whatever a procedure has started or mounted ends with it. */
const UNSHARE = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];

if (process.getuid?.() !== 0) throw new Error('run this as root: it creates namespaces');

await runSuite({
  title: 'manual',
  // Procedures mostly wait for members.
  lanes: 2,
  shares: 2,
  parts: [
    { name: 'operator', run: (tally) => tally.tell('operator', runOperatorSteps) },
    ...PROCEDURES.map((each) => partOf(each.name, each)),
    ...PROCEDURES.flatMap((each) => (each.isCluster ? partOf(`${each.name}-plain`, each) : [])),
  ],
});

function partOf(name: string, procedure: Procedure): Part {
  return { name, run: (tally) => tally.runBeside(name, () => runIsolated(name, procedure)) };
}

async function runIsolated(name: string, procedure: Procedure): Promise<string> {
  const prepared = await procedure.prepare?.().catch((cause: unknown) => {
    throw new Inconclusive(`set-up: ${cause}`, { cause });
  });
  const folder = mkdtempSync(join(tmpdir(), 'etcd-manual-'));
  chmodSync(folder, 0o755);
  const startMs = performance.now();
  const node = [process.execPath, ...process.execArgv, 'test/docs/run-procedure.ts'];
  const args = ['--pdeathsig=KILL', 'unshare', ...UNSHARE, ...node, name, folder, prepared ?? ''];
  const { code, stdout, stderr, timedOut } = await run('setpriv', args, {
    timeoutMs: PROCEDURE_MS,
  });
  if (code !== 0) {
    const text = `the machines' files are in ${folder}\n${stderr}exit code ${code}`;
    throw timedOut || stdout.trim() === 'inconclusive' ? new Inconclusive(text) : new Error(text);
  }
  rmSync(folder, { recursive: true });
  return `${stdout.trim()}, ${((performance.now() - startMs) / 1000).toFixed()} s`;
}
