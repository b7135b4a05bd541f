// Goal: a suite of processes retries only set-up and timeouts, reports that, and counts
// right. Method: checks that fail as often as they are told to, and the lines that were printed. A
// failure means a run that is red for an accident, or green for a fault.
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type Check, logKeeper } from './attempt.ts';
import { Inconclusive, InvariantViolation, NotConverged } from './failure.ts';
import { Tally } from './tally.ts';
import { retried, until } from './until.ts';

let lines: string[] = [];

beforeEach(() => {
  lines = [];
  vi.spyOn(process.stdout, 'write').mockImplementation((chunk) => {
    lines.push(...String(chunk).trimEnd().split('\n'));
    return true;
  });
});

afterEach(() => {
  vi.restoreAllMocks();
});

/** Fails so many times, then passes. */
function failing(times: number, error?: Error): Check {
  let played = 0;
  return () => {
    played += 1;
    logKeeper('a member')(`log of try ${played}`);
    if (played <= times) return Promise.reject(error ?? new Inconclusive(`reason ${played}`));
    return Promise.resolve('a note');
  };
}

/** The closing line, and the exit code that goes with it. */
async function endOf(tally: Tally): Promise<readonly [string | undefined, unknown]> {
  const before = process.exitCode;
  process.exitCode = 0;
  await tally.finish();
  const code = process.exitCode;
  process.exitCode = before;
  return [lines.at(-1), code];
}

describe('a check', () => {
  it('that passes is played once', async () => {
    const tally = new Tally('suite');
    expect(await tally.run('steady', failing(0))).toBe(true);
    expect(await endOf(tally)).toEqual(['1 passed, 0 failed', 0]);
    expect(lines[0]).toBe('ok    steady  (a note)');
  });

  it('that passes the second time is flaky, and both logs are printed', async () => {
    const tally = new Tally('suite');
    expect(await tally.run('restless', failing(1))).toBe(true);
    expect(tally.isSpotless).toBe(false);
    const text = lines.slice(lines.findIndex((line) => line.startsWith('flaky'))).join('\n');
    for (const part of ['reason 1', 'log of try 1', 'log of try 2']) expect(text).toContain(part);
    expect(await endOf(tally)).toEqual(['1 passed, 0 failed', 0]);
    expect(lines).toContain('suite: 1 flaky');
    expect(lines).toContain('flaky: restless');
  });

  it('that fails twice fails the suite', async () => {
    const tally = new Tally('suite');
    expect(await tally.run('broken', failing(2))).toBe(false);
    expect(await endOf(tally)).toEqual(['0 passed, 1 failed', 1]);
  });

  it('beside others has its second try when they are over', async () => {
    const tally = new Tally('suite');
    await tally.runBeside('restless', failing(1));
    await tally.runBeside('steady', failing(0));
    expect(lines.some((line) => line.startsWith('flaky'))).toBe(false);
    expect(await endOf(tally)).toEqual(['2 passed, 0 failed', 0]);
    expect(lines).toContain('flaky: restless');
  });
});

it('a story is played again from its beginning, and its steps are counted once', async () => {
  const tally = new Tally('suite');
  const told: string[] = [];
  const second = failing(1);
  await tally.tell('story', async (steps) => {
    await steps.run('first', () => Promise.resolve(String(told.push('first'))));
    await steps.run('second', second);
  });
  expect(told).toEqual(['first', 'first']);
  expect(await endOf(tally)).toEqual(['3 passed, 0 failed', 0]);
  expect(lines).toContain('flaky: story');
});

const LOST = new InvariantViolation('a put was lost after a request timed out');

describe.each([
  ['a violation', LOST],
  ['a violation inside a timeout', new Inconclusive('a wait', { cause: LOST })],
  ['data that never arrived', new Inconclusive('a wait', { cause: new NotConverged('k') })],
  ['an unknown error', new Error('the membership was changed\nlog: timed out\nlog: end')],
])('%s that shows once', (_, error) => {
  it.each(['run', 'runBeside'] as const)('fails the suite in %s', async (method) => {
    const tally = new Tally('suite');
    await tally[method]('race', failing(1, error));
    expect(await endOf(tally)).toEqual(['0 passed, 1 failed', 1]);
  });

  it('fails a story whose clean-up then times out', async () => {
    const tally = new Tally('suite');
    const [race, cleanUp] = [failing(1, error), failing(1)];
    await tally.tell('story', async (steps) => {
      await steps.run('race', race);
      await cleanUp();
    });
    expect(await endOf(tally)).toEqual(['0 passed, 1 failed', 1]);
  });
});

it('an earlier timeout in a story does not excuse a violation', async () => {
  const checks = [failing(1), failing(1, LOST)];
  const passed = await new Tally('suite').tell('story', async (steps) => {
    for (const check of checks) await steps.run('step', check);
  });
  expect(passed).toBe(false);
});

it("a client's timeout gets a second try, unless a member died of an assertion", async () => {
  const timeout = new Error('etcdserver: request timed out');
  expect(await new Tally('suite').run('slow', failing(1, timeout))).toBe(true);
  const check = failing(1, timeout);
  const passed = await new Tally('suite').run('dead', () => {
    logKeeper('a member')('{"level":"fatal","stack":"AssertionError: index 3"}');
    return check();
  });
  expect(passed).toBe(false);
});

it.each([retried, until])('polling ends at a violation', async (poll) => {
  await expect(poll('a state', failing(1, LOST))).rejects.toBe(LOST);
  expect(await poll('a state', failing(1, new NotConverged('k')))).toBe('a note');
});

it('many failures are no accidents: then there are no more second tries', async () => {
  const tally = new Tally('suite', 2);
  for (const name of ['a', 'b', 'c']) await tally.run(name, failing(1));
  expect(await endOf(tally)).toEqual(['2 passed, 1 failed', 1]);
});

it('a suite that checked nothing has failed', async () => {
  expect(await endOf(new Tally('suite'))).toEqual(['0 passed, 0 failed', 1]);
});
