// Builds a Go client, and runs a trial with it in new network and mount namespaces.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Inconclusive, InvariantViolation } from '../../support/failure.ts';
import { mustRun } from '../../support/run.ts';
import { TIED } from '../../support/tied.ts';

const BUILD_TIMEOUT_MS = 900_000;
const TRIAL_TIMEOUT_MS = 600_000;

export async function builtLoad(source: string): Promise<string> {
  const build = join(import.meta.dirname, 'build-load.sh');
  return (await mustRun(build, [source], { timeoutMs: BUILD_TIMEOUT_MS })).trim();
}

/** Resolves with the JSON that `script` prints. */
export async function runTrial<T>(
  script: string,
  row: string,
  server: string,
  load: string,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-network-'));
  const node = [process.execPath, ...process.execArgv, join(import.meta.dirname, script)];
  const [command, ...args] = [...TIED, 'unshare', '--net', '--mount', ...node];
  const options = { timeoutMs: TRIAL_TIMEOUT_MS };
  const outcome = JSON.parse(await mustRun(command, [...args, folder, row, server, load], options));
  if (outcome.error !== undefined) {
    const Failure = outcome.kind === 'inconclusive' ? Inconclusive : InvariantViolation;
    throw new Failure(`${server}: ${outcome.error}\ndata and logs are in ${folder}`);
  }
  // The members are killed as the trial ends, and may still write.
  rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  return outcome;
}
