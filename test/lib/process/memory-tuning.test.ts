// Goal: a process without a tight limit does not keep freed memtables. A failure means a member
// that stays at the size of its largest burst of writes.
import { expect, it } from 'vitest';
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
    ...['--import=./test/support/ts-loader.mjs', '--input-type=module'],
  ];
  const printed = await mustRun(process.execPath, [...flags, '-e', script], { cwd: ROOT });
  expect(Number.parseInt(printed, 10)).toBeGreaterThan(150e6);
});
