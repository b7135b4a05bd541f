// Goal: a process without a tight limit keeps neither freed memtables nor dead buffers. A failure
// means a member that stays at the size of its largest burst of writes, or that needs several full
// collections a second.
import { expect, it } from 'vitest';
import { YOUNG_BUFFER_BYTES } from '../../../lib/process/limits.ts';
import { ROOT } from '../../support/paths.ts';
import { mustRun } from '../../support/run.ts';

it.runIf(process.platform === 'linux')('returns freed buffers of a megabyte', async () => {
  // A freed buffer raises glibc's own threshold, and the buffers that stay keep its heap large.
  const script = `import { memoryBudgetOf } from './lib/base/memory-budget.ts';
    import { keepToBudget } from './lib/process/memory-tuning.ts';
    keepToBudget(memoryBudgetOf(2 ** 40));
    Buffer.alloc(4 << 20, 1);
    gc();
    const buffers = Array.from({ length: 200 }, () => Buffer.alloc(1 << 20, 1));
    const before = process.memoryUsage.rss();
    for (const i of buffers.keys()) if (i % 10 !== 9) buffers[i] = undefined;
    gc();
    console.log(before - process.memoryUsage.rss(), buffers.length);`;
  const flags = [
    ...['--expose-gc', '--no-concurrent-array-buffer-sweeping'],
    '--input-type=module',
  ];
  const printed = await mustRun(process.execPath, [...flags, '-e', script], { cwd: ROOT });
  expect(Number.parseInt(printed, 10)).toBeGreaterThan(150e6);
});

it('collects dead buffers while they are young, with much memory and without losing code caches', async () => {
  const script = `import { cachedDataVersionTag, getHeapStatistics } from 'node:v8';
    import { memoryBudgetOf } from './lib/base/memory-budget.ts';
    import { noteBuffers } from './lib/process/garbage.ts';
    import { keepToBudget } from './lib/process/memory-tuning.ts';
    const tag = cachedDataVersionTag();
    keepToBudget(memoryBudgetOf(2 ** 40));
    let [least, most] = [Infinity, 0];
    for (let i = 0; i < 5000; i++) {
      noteBuffers(new Uint8Array(50_000).length);
      const bytes = getHeapStatistics().external_memory;
      [least, most] = [Math.min(least, bytes), Math.max(most, bytes)];
    }
    console.log(most - least, tag === cachedDataVersionTag());`;
  // Marking that is under way keeps the buffers of that time, which a busy machine stretches.
  const flags = [
    '--no-concurrent-array-buffer-sweeping',
    '--no-incremental-marking',
    '--input-type=module',
  ];
  const printed = await mustRun(process.execPath, [...flags, '-e', script], { cwd: ROOT });
  expect(Number.parseInt(printed, 10)).toBeLessThan(1.5 * YOUNG_BUFFER_BYTES);
  expect(printed).toContain('true');
});
