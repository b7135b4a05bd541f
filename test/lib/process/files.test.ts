// Goal: a directory that cannot be created and a file that cannot be read are reported with their
// path and the system's own reason. Method: real failures. A failure means a start that hangs, or a
// read-only disk that is reported as a missing file.

import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { messageOf } from '../../../lib/base/message-of.ts';
import { makeDirectories, makeDirectoriesSync } from '../../../lib/process/durable-files.ts';
import { readNamedFile } from '../../../lib/process/files.ts';

const root = mkdtempSync(join(tmpdir(), 'files-'));
afterAll(() => rmSync(root, { recursive: true }));

function failureOf(act: () => unknown): Promise<unknown> {
  return Promise.resolve().then(act).catch(messageOf);
}

describe.each([
  ['blocking', makeDirectoriesSync],
  ['not blocking', makeDirectories],
])('creating directories, %s', (name, make) => {
  it('creates the parents with the mode, and accepts what exists', async () => {
    await Promise.all([0, 1].map(() => make(join(root, name, 'a/b'), 0o700)));
    expect(statSync(join(root, name, 'a/b')).isDirectory()).toBe(true);
    expect(statSync(join(root, name)).mode & 0o777).toBe(0o700);
  });

  it('refuses a file', async () => {
    expect(await failureOf(() => make('/dev/null'))).toBe('mkdir /dev/null: file exists');
  });

  it.runIf(process.platform === 'linux')('names the directory that is refused', async () => {
    expect(await failureOf(() => make('/proc/x/y'))).toMatch(/^mkdir \/proc\/x: /);
    expect(await failureOf(() => make('/sys/x/y'))).toMatch(/^mkdir \/sys\/x: (?!no such)/);
  });
});

it('returns the topmost directory that was created', () => {
  expect(makeDirectoriesSync(join(root, 'top/a/b'))).toBe(join(root, 'top'));
  expect(makeDirectoriesSync(join(root, 'top/a/b'))).toBeUndefined();
});

it('names a directory that is given for a file', async () => {
  expect(await failureOf(() => readNamedFile(root))).toBe(`read ${root}: is a directory`);
});
