// Goal: a signal that lives long keeps nothing of the signals made from it, and still aborts those
// in use. Method: the heap of another process. A failure means a session that grows with each lock.
import { expect, it } from 'vitest';
import { mustRun } from '../../support/run.ts';

const PROGRAM = `
  import { setTimeout as pause } from 'node:timers/promises';
  import { anySignal } from './lib/process/any-signal.ts';
  const source = new AbortController();
  const kept = anySignal([source.signal]);
  async function heapAfter(batches) {
    for (let batch = 0; batch < batches; batch++, await pause(1), gc()) {
      for (let i = 0; i < 500; i++) anySignal([kept]);
    }
    return process.memoryUsage().heapUsed;
  }
  const [before, after] = [await heapAfter(10), await heapAfter(40)];
  source.abort();
  console.log(JSON.stringify([kept.aborted, (after - before) / 20_000]));`;

it('leaves nothing in its sources', async () => {
  const flags = ['--expose-gc', '--import=./test/support/ts-loader.mjs', '--input-type=module'];
  const [isAborted, bytesEach] = JSON.parse(
    await mustRun(process.execPath, [...flags, '-e', PROGRAM]),
  );
  expect(isAborted).toBe(true);
  expect(bytesEach).toBeLessThan(20);
});
