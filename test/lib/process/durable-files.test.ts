// Checks the results of the durable file operations, and their failures. The power suite checks
// that they survive a cut.
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import {
  remove,
  removeSync,
  replaceFile,
  replaceFileSync,
  syncDirectory,
  syncDirectorySync,
} from '../../../lib/process/durable-files.ts';

const root = fs.mkdtempSync(join(tmpdir(), 'durable-'));
afterAll(() => fs.rmSync(root, { recursive: true }));

it('keeps the old content when the new one cannot be read', async () => {
  const file = join(root, 'kept');
  await replaceFile(file, 'old');
  await expect(replaceFile(file, fs.createReadStream(join(root, 'none')))).rejects.toThrow(
    'ENOENT',
  );
  expect(fs.readFileSync(file, 'utf8')).toBe('old');
  expect(fs.statSync(file).mode & 0o777).toBe(0o600);
});

it('does not write through a link in the place of its temporary file', () => {
  const [file, other] = [join(root, 'request'), join(root, 'other')];
  fs.writeFileSync(other, 'untouched');
  fs.symlinkSync(other, `${file}.tmp`);
  replaceFileSync(file, 'new', 0o644);
  expect([other, file].map((path) => fs.readFileSync(path, 'utf8'))).toEqual(['untouched', 'new']);
  expect(fs.statSync(file).mode & 0o777).toBe(0o644);
});

it.each([remove, removeSync])('removes a tree, and accepts a missing one', async (act) => {
  fs.mkdirSync(join(root, 'tree/branch'), { recursive: true });
  await act(join(root, 'tree'));
  await act(join(root, 'tree/branch'));
  expect(fs.existsSync(join(root, 'tree'))).toBe(false);
});

it.runIf(process.platform === 'linux')('accepts a directory that cannot be synced', async () => {
  await syncDirectory('/proc');
  syncDirectorySync('/proc');
  await expect(syncDirectory(join(root, 'none'))).rejects.toThrow('ENOENT');
});
