// The timer counts the time of a call on the thread pool, but not that of a busy event loop.
import { execFileSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, read, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { PoolTimer } from '../../../lib/process/pool-timer.ts';
import { nextTurn, sleep } from '../../../lib/process/real-timers.ts';

const block = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

/** Starts a read of a pipe, which lasts until `finish`. */
function startCall(): { tookMs: Promise<number>; finish: () => void } {
  const folder = mkdtempSync(join(tmpdir(), 'pool-timer-'));
  execFileSync('mkfifo', [join(folder, 'pipe')]);
  const fd = openSync(join(folder, 'pipe'), 'r+');
  rmSync(folder, { recursive: true });
  onTestFinished(() => closeSync(fd));
  const timer = new PoolTimer();
  timer.start();
  const tookMs = new Promise<number>((done) => read(fd, () => done(timer.stop())));
  return { tookMs, finish: () => writeSync(fd, 'x') };
}

it('leaves out the time for which the loop was busy after the call', async () => {
  const { tookMs, finish } = startCall();
  finish();
  block(1000);
  expect(await tookMs).toBeLessThan(1000);
});

it('counts a slow call while the loop waits', async () => {
  const { tookMs, finish } = startCall();
  await sleep(100);
  for (let turn = 0; turn < 2; turn++) await nextTurn();
  finish();
  expect(await tookMs).toBeGreaterThan(95);
});

it('counts a slow call to within two turns while the loop is busy', async () => {
  const { tookMs, finish } = startCall();
  for (let turn = 0; turn < 12; turn++) {
    await nextTurn();
    block(10);
  }
  finish();
  expect(await tookMs).toBeGreaterThan(95);
});
