// What the watchdog's thread concludes about the main thread. A failure means that a busy member
// drops its clients, or that one with a hung disk keeps them.

import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

const MODULE = new URL('../../../lib/process/thread-states.ts', import.meta.url).href;

/** The worker looks until it has seen the expected state ten times in a row. */
const program = (block: string, expected: boolean) => `
  import { Worker } from 'node:worker_threads';
  const done = new Int32Array(new SharedArrayBuffer(4));
  const look = \`import(${JSON.stringify(MODULE)}).then(async ({ isShortOfProcessor }) => {
    const { workerData } = await import('node:worker_threads');
    for (let run = 0; run < 10; ) run = isShortOfProcessor() === ${expected} ? run + 1 : 0;
    Atomics.store(workerData, 0, 1);
    Atomics.notify(workerData, 0);
  })\`;
  const worker = new Worker(look, {
    eval: true, workerData: done, execArgv: [],
  });
  worker.once('online', () => { ${block}; process.exit(0); });`;

it.runIf(process.platform === 'linux').each([
  ['computes', 'while (Atomics.load(done, 0) === 0);', true],
  ['waits', 'Atomics.wait(done, 0, 0)', false],
])('sees a main thread that %s', (_, block, expected) => {
  const args = ['--input-type=module', '--eval', program(block, expected)];
  const { status, stderr } = spawnSync(process.execPath, args, { timeout: 25_000 });
  expect([status, String(stderr)]).toEqual([0, '']);
});
