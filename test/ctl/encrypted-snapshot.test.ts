// Goal: Ctrl-C stops etcdutl and removes the plaintext of an encrypted snapshot. Method: a program
// signals itself while it uses the plaintext. A failure means secrets left in a temporary
// directory, or a script that goes on after Ctrl-C.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../support/paths.ts';

const PROGRAM = `import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { saveWithKeys, withPlaintext } from './ctl/utl/encrypted-snapshot.ts';
import { readKeys } from './lib/age/keys.ts';
const [folder, isWaiting] = process.argv.slice(1);
const identity = await generateIdentity();
writeFileSync(folder + '/key', identity);
const recipients = [await identityToRecipient(identity)];
const keys = await readKeys({ recipients, identityFiles: [folder + '/key'] });
await saveWithKeys(folder + '/snapshot', keys, async (file) => writeFileSync(file, 'secret'));
await withPlaintext(folder + '/snapshot', keys, async () => {
  process.kill(process.pid, 'SIGINT');
  if (isWaiting === 'true') await sleep(60_000);
});`;

it.each([
  ['while it waits', true],
  ['in its last synchronous step', false],
])('obeys Ctrl-C %s', (_, isWaiting) => {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-ts-plaintext-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const temporary = join(folder, 'tmp');
  mkdirSync(temporary);
  const args = ['--input-type=module', '-e', PROGRAM, folder, `${isWaiting}`];
  const { signal, stderr } = spawnSync(process.execPath, args, {
    cwd: ROOT,
    env: { ...process.env, TMPDIR: temporary },
    encoding: 'utf8',
  });
  expect(signal, stderr).toBe('SIGINT');
  expect(readdirSync(temporary)).toEqual([]);
});
