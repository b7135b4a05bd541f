// A trace divides a request's time among its phases, and slow requests cannot flood the log.
import { expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import {
  createInternalRaftRequest,
  encodeInternalRaftRequest,
} from '../../../lib/proto/gen/raft-internal.ts';
import { ApplyQueue } from '../../../server/node/apply-queue.ts';
import { EntryApplier } from '../../../server/node/entry-applier.ts';
import { EntryTimes } from '../../../server/node/entry-times.ts';
import { SlowRequests } from '../../../server/node/slow-requests.ts';
import { RequestTraces } from '../../../server/rpc/request-traces.ts';

function setUp() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs, wallMs: () => 0 };
  const entries = new EntryTimes();
  const lines: object[] = [];
  const traces = new RequestTraces(100, entries, clock, { info: (_, line) => lines.push(line) });
  const subject = () => ({ operation: 'put', detail: { key: 'k' } });
  const trace = (times: object, endMs: number, workMs = 0) =>
    traces.trace({ startedMs: 0, peer: {}, workMs, content: { times, subject } }, endMs);
  return { clock, entries, lines, trace, traces };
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
  expect(lines).toMatchObject([{ detail: '{key:k; }', duration: '350ms', steps, longest: 'disk' }]);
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

it('also logs a request that did twice the work, but not without end', () => {
  const { lines, trace } = setUp();
  for (let i = 0; i < 10; i++) {
    trace({ applyMs: 1 }, 400);
    trace({ applyMs: 1 }, 150, 140);
  }
  expect(lines).toMatchObject([{ work_ms: 0 }, { work_ms: 140 }]);
});

it('traces a slow entry unless its call has a line', () => {
  const { clock, lines, trace, traces } = setUp();
  const data = encodeInternalRaftRequest(createInternalRaftRequest({ leaseRevoke: { id: 10n } }));
  const slow = new SlowRequests(10, SILENT_LOGGER, { inc: () => undefined });
  slow.onApplied = (apply) => traces.traceApply(apply);
  const entry = (index: number) => ({ index, term: 1, type: 0, data });
  trace({ applyMs: 1, entryIndex: 7 }, 300, 20);
  slow.applied([entry(7)], undefined, 300);
  slow.applied([entry(8)], undefined, 99);
  slow.applied([entry(9)], { kind: 'leaseRevoke', keys: [Buffer.from('\x1b')] }, 300);
  clock.nowMs = 5000;
  slow.applied([entry(10), entry(11)], undefined, 300);
  expect(lines).toMatchObject([
    { operation: 'put' },
    {
      operation: 'lease_revoke',
      detail: '{lease:000000000000000a; key:\\u001b; deleted:1; }',
      remote: '',
    },
    { operation: 'apply', detail: '{entries:2; }' },
  ]);
});

it('logs a call with its client, even after the line of an entry', () => {
  const { lines, trace, traces } = setUp();
  const apply = { tookMs: 300, workMs: 300, entryCount: 2 };
  traces.traceApply(apply);
  traces.traceApply(apply);
  trace({ applyMs: 1 }, 310, 300);
  expect(lines).toMatchObject([{ operation: 'apply' }, { operation: 'put' }]);
});

it("logs no entry that a call's line already explains", () => {
  const { lines, trace, traces } = setUp();
  trace({ applyMs: 1 }, 310, 300);
  traces.traceApply({ tookMs: 300, workMs: 300, entryCount: 2 });
  expect(lines).toMatchObject([{ operation: 'put' }]);
});

it("counts a skipped write once in a call's line, and not its entry too", () => {
  const { clock, lines, trace, traces } = setUp();
  trace({ applyMs: 1 }, 310, 300);
  clock.nowMs = 600;
  traces.traceApply({ tookMs: 300, workMs: 300, index: 8, entryCount: 1 });
  trace({ applyMs: 1, entryIndex: 8 }, 610, 300);
  trace({ applyMs: 1 }, 2000, 300);
  expect(lines).toMatchObject([{ skipped: 0 }, { skipped: 1 }]);
});

it('counts as the work of an entry only its own steps', () => {
  const { clock, entries, lines, traces } = setUp();
  const ignore = () => undefined;
  const slow = new SlowRequests(10, SILENT_LOGGER, { inc: ignore });
  slow.onApplied = (apply) => traces.traceApply(apply);
  let steps = 0;
  const step = () => {
    clock.nowMs += 20;
    return ++steps % 2 === 0;
  };
  const applier = new EntryApplier(
    {
      applier: { access: {}, begin: () => ({ step, applied: {} }) },
      backend: { put: ignore, commit: ignore },
      proposals: { ofEntry: ignore, pendingCount: 0 },
      events: { commandOf: ignore },
      clock,
    },
    { index: 0, term: 1 },
  );
  const turns: (() => void)[] = [];
  const queue = new ApplyQueue(applier, {
    clock,
    slow,
    scheduler: { soon: (turn) => turns.push(turn) },
    metrics: { applySeconds: { observe: ignore }, entryTimes: entries },
    watchHub: { together: (apply) => apply() },
    onApplied: ignore,
    onLateApplied: ignore,
  });
  const data = encodeInternalRaftRequest(createInternalRaftRequest({ leaseRevoke: { id: 10n } }));
  queue.add([1, 2].map((index) => ({ index, term: 1, type: 0, data })));
  for (const turn of turns) {
    clock.nowMs += 1000;
    turn();
  }
  expect(lines).toMatchObject([{ work_ms: 40 }, { work_ms: 40 }]);
});
