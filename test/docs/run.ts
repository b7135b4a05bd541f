// Runs the procedures of the manual, each in namespaces of its own. Arguments name procedures;
// without any, all of them run. See README.md.
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Inconclusive } from '../support/failure.ts';
import { run } from '../support/run.ts';
import { Tally } from '../support/tally.ts';
import { runOperatorSteps } from './operator.ts';
import { PROCEDURES } from './procedures/all.ts';
import type { Procedure } from './site.ts';

const PROCEDURE_MS = 900_000;
/** Procedures mostly wait for members. */
const LANES = 2;
/** Whatever a procedure has started or mounted ends with it. */
const UNSHARE = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];

const known = new Map(PROCEDURES.map((procedure) => [procedure.name, procedure]));
for (const each of PROCEDURES) if (each.isCluster) known.set(`${each.name}-plain`, each);
const names = ['operator', ...known.keys()];
const waiting = process.argv.length > 2 ? process.argv.slice(2) : [...names];
if (process.getuid?.() !== 0) throw new Error('run this as root: it creates namespaces');

const tally = new Tally('manual');
await Promise.all(Array.from({ length: LANES }, runLane));
await tally.finish();
// Connections to the stopped API server may linger.
process.exit();

async function runLane(): Promise<void> {
  for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
    const [name, procedure] = [next, known.get(next)];
    if (name === 'operator') await tally.tell(name, runOperatorSteps);
    else if (procedure === undefined) tally.fail(name, `choose from: ${names.join(' ')}`);
    else await tally.runBeside(name, () => runIsolated(name, procedure));
  }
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
