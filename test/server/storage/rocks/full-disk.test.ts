// Goal: a defragmentation that runs out of disk leaves the free space usable. Method: a process
// with a small tmpfs of its own; skipped where that cannot be mounted. A failure means that a
// member on a nearly full disk exits although its writes fit.

import { execFile, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { temporaryDirectory } from './temporary-store.ts';

const SCRIPT = fileURLToPath(new URL('./full-disk-process.ts', import.meta.url));

it('writes and restarts with 30 MB free after a failed defragmentation', async ({ skip }) => {
  const disk = await temporaryDirectory();
  const mount = ['sh', '-c', 'mount -t tmpfs -o size=200m none "$0" && exec "$@"', disk];
  const mode = ['-m', '-rm'].find(
    (one) => spawnSync('unshare', [one, ...mount, 'true']).status === 0,
  );
  if (mode === undefined) return skip('cannot mount a tmpfs');
  const command = [mode, ...mount, process.execPath, SCRIPT, disk];
  const { stdout } = await promisify(execFile)('unshare', command);
  expect(JSON.parse(stdout)).toEqual({
    failure: expect.stringMatching(/no space left on device/i),
    recordCount: 136,
  });
});
