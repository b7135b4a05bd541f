// Goal: `npm run cluster` fails when a member failed, and only then. Method: the script runs in a
// checkout of its own, whose Procfile has shell scripts that end in each possible way; the real one
// has fixed ports. A failure means that a broken cluster looks like a success.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { bundle } from '../../scripts/bundle.ts';
import { ROOT } from '../support/paths.ts';

const MEMBERS = {
  succeeds: 'exit 0',
  fails: 'exit 3',
  dies: 'kill -9 $$',
  serves: 'echo ready; exec tail -f /dev/null',
};

const root = mkdtempSync(join(tmpdir(), 'etcd-ts-procfile-'));

beforeAll(async () => {
  await bundle({ input: join(ROOT, 'scripts/cluster.ts'), directory: join(root, 'dist/scripts') });
  writeFileSync(join(root, 'package.json'), '{"type":"module"}');
  for (const [name, script] of Object.entries(MEMBERS)) {
    writeFileSync(join(root, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
});

afterAll(() => rmSync(root, { recursive: true }));

it.each([
  ['succeeds', 0, /b \| ended with code 0/],
  ['dies', 1, /b \| ended with SIGKILL/],
  ['vanished', 1, /b \| .*vanished/],
])('with a member that %s, exits with %i after Ctrl-C', async (member, expected, line) => {
  writeFileSync(join(root, 'Procfile'), `a: serves\nb: ${member}\n`);
  const child = spawn(process.execPath, [join(root, 'dist/scripts/cluster.js')]);
  let output = '';
  child.stdout.on('data', (chunk) => {
    output += chunk;
    if (!child.killed && output.includes('a | ready') && output.includes('b | '))
      child.kill('SIGINT');
  });
  const [code] = await once(child, 'close');
  expect(output).toMatch(line);
  expect(output).toContain('a | ended with SIGTERM');
  expect(code).toBe(expected);
});

it('stops the others when a member exits with an error', async () => {
  writeFileSync(join(root, 'Procfile'), 'a: serves\nb: fails\n');
  const child = spawn(process.execPath, [join(root, 'dist/scripts/cluster.js')]);
  const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'close')]);
  expect(output).toContain('b | ended with code 3');
  expect(output).toContain('a | ended with SIGTERM');
  expect(code).toBe(1);
});
