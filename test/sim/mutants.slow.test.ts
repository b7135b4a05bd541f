// Goal: the simulator sees what it is there for. Method: each deliberate error of mutants.ts is put
// into the server, and a bounded number of seeds must find it. A failure means that schedules or
// checks have become too weak, or that the text of an error is not in the sources any more.

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { MUTANTS } from './mutants.ts';

const MAIN = fileURLToPath(new URL('./main.ts', import.meta.url));

const ALL = Object.entries(MUTANTS);
const OF_SIMULATOR = ALL.filter(([, { tests }]) => tests === undefined);
const OF_TESTS = ALL.filter(([, { tests }]) => tests !== undefined);

describe('a deliberate error', () => {
  it.each(OF_SIMULATOR)('%s is found', (name, { flags: runs = ['--plots'] }) => {
    const flags = ['--seeds', '1-40', '--ticks', '600', ...runs, '--once', '--quiet', '--stop'];
    const args = [MAIN, ...flags, '--mutant', name];
    const { stdout, stderr, status } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    expect(stderr).toBe('');
    expect(stdout).toMatch(/^seed \d+ failed: /m);
    expect(status).toBe(1);
  });

  it.each(OF_TESTS)('%s fails a test', (name, { tests }) => {
    const env = { PATH: process.env['PATH'], MUTANT: name, NO_COLOR: '1' };
    const args = ['vitest', 'run', '--maxWorkers=1', '--bail=1', tests];
    // A file that cannot be loaded, as when the text is gone, counts no failed test.
    expect(spawnSync('npx', args, { encoding: 'utf8', env }).stdout).toMatch(/Tests +1 failed/);
  });
});
