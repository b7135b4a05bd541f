// Proves that the crash check of every commit can fail. A launcher takes the member's data away
// once, so a second try would pass.
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { PROGRAMS } from '../support/programs.ts';
import { run } from '../support/run.ts';

it('fails for writes that are lost once', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-planted-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [launcher, lost] = [join(folder, 'etcd'), join(folder, 'lost')];
  const script = `#!/bin/sh
for data in '${folder}'/etcd-crash-*/data; do
  [ -d "$data" ] && [ ! -e '${lost}' ] && mv "$data" '${lost}'
done
exec '${process.execPath}' '${PROGRAMS.etcd}' "$@"
`;
  writeFileSync(launcher, script, { mode: 0o755 });
  const settings = { ETCD_TS_BIN: launcher, TMPDIR: folder, CRASH_ROUNDS: '1', SEED: '1' };
  const { code, stdout } = await run(process.execPath, ['test/robustness/crash.ts', 'kills'], {
    env: { ...process.env, ...settings },
    timeoutMs: 280_000,
  });
  expect(existsSync(lost)).toBe(true);
  expect(code, stdout).toBe(1);
  expect(stdout).toContain('clients were told');
  expect(stdout).not.toContain('again kill, whole log kept');
});
