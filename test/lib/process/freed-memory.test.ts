// Goal: a process gives freed memory back, at once if it is near its limit. A failure means a
// large store that is killed for memory that it does not use.
import { expect, it } from 'vitest';
import { TrimPace } from '../../../lib/process/freed-memory.ts';
import { residentBytes } from '../../../lib/process/garbage.ts';
import { ROOT } from '../../support/paths.ts';
import { mustRun } from '../../support/run.ts';

const MIB = 2 ** 20;

it('trims near the limit, and again only after growth', () => {
  const pace = new TrimPace(1024 * MIB);
  const sizes = [100, 767, 770, 770, 790, 802, 600, 767, 768, Infinity, 800];
  expect(sizes.filter((size) => pace.isDue(size * MIB, size))).toEqual([770, 802, 768, 800]);
  expect([800, 668, Infinity].map((size) => Math.round(pace.pauseMs(size * MIB)))).toEqual([
    50, 105, 50,
  ]);
  expect(new TrimPace(Infinity).pauseMs(MIB)).toBe(10_000);
});

it('trims every ten seconds far from the limit', () => {
  const pace = new TrimPace(4e9);
  const polls = Array.from({ length: 12 }, () => (pace.isDue(1e9, 0) ? 'trim' : pace.pauseMs(1e9)));
  const round = [2000, 2000, 2000, 2000, 2000, 'trim'];
  expect(polls).toEqual([...round, ...round]);
});

it('trims a busy process only near its limit, or after a quiet interval', () => {
  const pace = new TrimPace(40e9);
  const isDueAfterPause = (sizeBytes, busyMs) => {
    pace.pauseMs(1e9);
    return pace.isDue(sizeBytes, busyMs);
  };
  expect([4000, 14_000, 17_000].map((ms) => isDueAfterPause(1e9, ms))).toEqual([
    false,
    false,
    true,
  ]);
  expect(isDueAfterPause(35e9, 27_000)).toBe(true);
});

it.runIf(process.platform === 'linux')('returns what the allocator has kept', async () => {
  // The buffers that stay keep the allocator from shrinking its heap by itself.
  const script = `import { returnFreedMemory } from './lib/process/freed-memory.ts';
    import { residentBytes } from './lib/process/garbage.ts';
    import { until } from './test/support/until.ts';
    const buffers = Array.from({ length: 4000 }, () => Buffer.alloc(50_000, 1));
    for (const i of buffers.keys()) if (i % 100 !== 99) buffers[i] = undefined;
    gc();
    const before = process.memoryUsage.rss();
    returnFreedMemory(residentBytes());
    await until('a trim', () => process.memoryUsage.rss() < before - 150e6, 20_000);
    console.log(buffers.length);`;
  const flags = ['--expose-gc', '--input-type=module'];
  expect(await mustRun(process.execPath, [...flags, '-e', script], { cwd: ROOT })).toBe('4000\n');
});

it.runIf(process.platform === 'linux')('counts buffers as resident, but not mapped code', () => {
  const buffer = Buffer.alloc(100 * MIB, 1);
  expect(residentBytes()).toBeGreaterThan(buffer.length);
  expect(residentBytes()).toBeLessThan(process.memoryUsage.rss() - 10 * MIB);
});
