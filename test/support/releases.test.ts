// Goal: a checkout without history cannot test against earlier releases, and says so. A failure
// means an obscure error in a shallow clone.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { builtRelease } from './releases.ts';

it('names the missing commit and the remedy', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'no-history-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await expect(builtRelease('0.7.0', folder)).rejects.toThrow(/dfec72d.*git fetch --unshallow/);
});
