// Goal: a script that is asked for help helps, and one that is called wrongly says how to call it.
// Method: `npm run test:slow -- sim`, as its users start it. A failure means a stack trace, or a simulation of
// minutes, for an answer.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';

const ROOT = resolve(import.meta.dirname, '../../..');

function sim(option: string): { readonly status: number | null; readonly text: string } {
  const manifest = readFileSync(resolve(ROOT, 'package.json'), 'utf8');
  const command = /"test:slow": "exec node ([^"]+)"/.exec(manifest)?.[1]?.split(' ') ?? [];
  const args = [...command, 'sim', option];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: ROOT,
    encoding: 'utf8',
  });
  return { status, text: `${stdout}${stderr}` };
}

it('prints its usage with --help', () => {
  expect(sim('--help')).toMatchObject({
    status: 0,
    text: expect.stringMatching(/^Runs clusters.*--seed N/s),
  });
});

it('prints what is wrong and its usage for an unknown option', () => {
  const { status, text } = sim('--sead');
  expect(status).toBe(2);
  expect(text).toMatch(/^Unknown option '--sead'.*--seed N/s);
  expect(text).not.toMatch(/^ +at /m);
});
