// Goal: what repeats keeps its pace on a busy machine. Method: the arithmetic on numbers, and
// stepped timers. A failure means election timeouts longer than those of etcd, and writes that wait
// for them.
import { afterEach, describe, expect, it, vi } from 'vitest';
import { ALIGNED_SCHEDULER, nextDueMs, PROCESS_SCHEDULER } from '../../../lib/process/scheduler.ts';
import { ROOT } from '../../support/paths.ts';
import { mustRun } from '../../support/run.ts';

// The scheduler keeps clear of fake timers; here it is to follow them.
vi.mock('node:perf_hooks', () => ({ performance: { now: () => performance.now() } }));
vi.mock('../../../lib/process/real-timers.ts', () => ({
  setTimeout: (task: () => void, delayMs: number) => setTimeout(task, delayMs),
  clearTimeout: (timer: NodeJS.Timeout) => clearTimeout(timer),
}));

afterEach(() => {
  vi.useRealTimers();
});

describe('repeating', () => {
  it('has fixed places in time', () => {
    expect(nextDueMs(100, 100, 100)).toBe(200);
    expect(nextDueMs(100, 99.5, 100)).toBe(200);
    expect(nextDueMs(100, 199, 100)).toBe(200);
  });

  it('leaves out what was missed', () => {
    expect(nextDueMs(100, 200, 100)).toBe(300);
    expect(nextDueMs(100, 1250, 100)).toBe(1300);
  });

  it('runs once in every interval', () => {
    vi.useFakeTimers();
    const runsMs: number[] = [];
    const startMs = performance.now();
    const cancel = PROCESS_SCHEDULER.every(100, () => runsMs.push(performance.now() - startMs));
    vi.advanceTimersByTime(1000);
    cancel();
    vi.advanceTimersByTime(1000);
    expect(runsMs).toEqual([100, 200, 300, 400, 500, 600, 700, 800, 900, 1000]);
  });

  it('shares wake-ups when aligned, and never runs early', () => {
    vi.useFakeTimers();
    const runs = [];
    const cancels = [100, 500, 1000, 30].map((intervalMs) => {
      vi.advanceTimersByTime(37);
      let lastMs = performance.now();
      return ALIGNED_SCHEDULER.every(intervalMs, () => {
        runs.push({ intervalMs, atMs: performance.now(), gapMs: performance.now() - lastMs });
        lastMs = performance.now();
      });
    });
    vi.advanceTimersByTime(3000);
    for (const cancel of cancels) cancel();
    expect(new Set(runs.map(({ intervalMs }) => intervalMs)).size).toBe(4);
    for (const { intervalMs, atMs, gapMs } of runs) {
      expect(gapMs).toBeGreaterThanOrEqual(intervalMs);
      if (intervalMs === 30) expect(gapMs).toBe(30);
      else expect([atMs % 100, gapMs <= intervalMs + 102]).toEqual([0, true]);
    }
  });

  it('runs a task in the turns that others cause, and in no other', async () => {
    const script = `import { whileAwake } from './lib/process/scheduler.ts';
      let runs = 0;
      whileAwake(1, () => runs++);
      const wake = (left) => setTimeout(() => left > 0 && wake(left - 1), 100);
      wake(3);
      process.on('exit', () => console.log(runs));`;
    const args = ['--input-type=module', '-e', script];
    const runs = Number(await mustRun(process.execPath, args, { cwd: ROOT }));
    expect(runs).toBeGreaterThanOrEqual(3);
    expect(runs).toBeLessThan(20);
  });

  it('ends when it is cancelled, even by itself', async () => {
    let count = 0;
    const cancel = PROCESS_SCHEDULER.every(1, () => {
      count++;
      cancel();
    });
    const never = PROCESS_SCHEDULER.every(1, () => {
      count += 100;
    });
    never();
    await new Promise<void>((resolve) => {
      PROCESS_SCHEDULER.after(20, resolve);
    });
    expect(count).toBe(1);
  });
});

it.each([
  ['after', 1],
  ['every', 2],
] as const)('keeps a delay of 60 days in `%s`, which no single timer can', (kind, count) => {
  const delayMs = 60 * 86_400_000;
  vi.useFakeTimers();
  const [task, canceled] = [vi.fn(), vi.fn()];
  PROCESS_SCHEDULER[kind](delayMs, task);
  const cancel = PROCESS_SCHEDULER[kind](delayMs, canceled);
  for (const stepMs of [10, delayMs - 11]) {
    vi.advanceTimersByTime(stepMs);
    expect(task).not.toHaveBeenCalled();
  }
  cancel();
  vi.advanceTimersByTime(delayMs + 1);
  expect([task.mock.calls.length, canceled.mock.calls.length]).toEqual([count, 0]);
});
