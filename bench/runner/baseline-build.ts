// Builds the baseline for `bench:compare` from the commit in bench/baseline.json, and caches it
// under .cache.

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { printErrorLine } from '../../lib/process/output.ts';

/** Returns its launcher. Throws when the commit is not in the history, or cannot be built. */
export function buildBaseline(root: string): string {
  const commit = readCommit(path.join(root, 'bench/baseline.json'));
  const directory = path.join(root, '.cache/bench-baseline', commit);
  // A build writes this file last.
  if (!existsSync(path.join(directory, 'dist/built-from'))) {
    printErrorLine(`building the baseline, commit ${commit}`);
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true });
    const run = (command: string, ...argv: string[]): void => {
      execFileSync(command, argv, { cwd: directory, stdio: ['ignore', 'ignore', 'inherit'] });
    };
    run('git', 'clone', '--quiet', '--shared', '--no-checkout', root, '.');
    run('git', 'checkout', '--quiet', '--detach', commit);
    run('npm', 'ci');
    run('npm', 'run', 'build');
  }
  return path.join(directory, 'bin/etcd');
}

function readCommit(file: string): string {
  const commit: unknown = JSON.parse(readFileSync(file, 'utf8'))?.commit;
  if (typeof commit === 'string' && /^[0-9a-f]{40}$/.test(commit)) return commit;
  throw new Error(`${file} must name a "commit" by its 40 digits`);
}
