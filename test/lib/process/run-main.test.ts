// Goal: a program on an older Node.js says so and does nothing. Method: a process that reports
// another version. A failure means a member that starts and then fails on a missing function.
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

it.each([
  ['24.24.0', 1, '', /^Error: etcd-ts needs Node.js 26 or newer, and \S+ is v24.24.0\n$/],
  ['26.0.0', 0, 'ran\n', /^$/],
  ['100.0.0', 0, 'ran\n', /^$/],
])('on Node.js %s, a program ends with %i', (version, status, stdout, message) => {
  const program = `
    import { runMain } from './lib/process/run-main.ts';
    Object.defineProperty(process.versions, 'node', { value: '${version}' });
    runMain(async () => console.log('ran'));`;
  const ended = spawnSync(process.execPath, ['-e', program], { encoding: 'utf8' });
  expect(ended).toMatchObject({ status, stdout, stderr: expect.stringMatching(message) });
});
