// A trace divides a request's time among its phases, and slow requests cannot flood the log.
import { expect, it } from 'vitest';
import { EntryTimes } from '../../../server/node/entry-times.ts';
import { RequestTraces } from '../../../server/rpc/request-traces.ts';

function setUp() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs, wallMs: () => 0 };
  const entries = new EntryTimes();
  const lines: object[] = [];
  const traces = new RequestTraces(100, entries, clock, { info: (_, line) => lines.push(line) });
  const subject = () => ({ operation: 'put', detail: { key: 'k' } });
  const trace = (times: object, endMs: number) =>
    traces.trace({ startedMs: 0, peer: {}, content: { times, subject } }, endMs);
  return { clock, entries, lines, trace };
}

it('counts the waits for the event loop and for earlier entries as queue', () => {
  const { clock, entries, lines, trace } = setUp();
  const append = (_entries, _state, _mustSync, done) => {
    clock.nowMs += 220;
    entries.diskMs += 200;
    done();
  };
  entries.timed({ append }, clock).append([{ index: 7 }], undefined, true, () => undefined, false);
  entries.onQueued([{ index: 7 }], 300);
  trace({ askedMs: 10, applyMs: 305, appliedMs: 345, entryIndex: 7 }, 350);
  const phases = { queue: 35, agreement: 70, disk: 200, apply: 40, response: 5 };
  const steps = Object.entries(phases).map(([name, ms]) => `'${name}'  (duration: ${ms}ms)`);
  expect(lines).toMatchObject([
    { request: '{key:k; }', duration: '350ms', steps, longest: 'disk' },
  ]);
});

it('logs one trace a second for each longest phase', () => {
  const { lines, trace } = setUp();
  for (let endMs = 2000; endMs <= 3000; endMs++) trace({ applyMs: endMs }, endMs);
  trace({ applyMs: 1 }, 3000);
  expect(lines).toMatchObject([{ skipped: 0 }, { skipped: 999 }, { longest: 'apply' }]);
});

it('also logs a request that took twice as long as the last line', () => {
  const { lines, trace } = setUp();
  for (let endMs = 110; endMs < 1000; endMs++) trace({ applyMs: 1 }, endMs);
  expect(lines).toMatchObject([110, 220, 440, 880].map((ms) => ({ duration: `${ms}ms` })));
});
