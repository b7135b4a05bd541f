// Goal: the debug page shows what is slow now and what was slow lately, whatever else was asked
// since. Method: calls of the test's own on a clock that the test sets. A failure means an operator
// who looks in vain, or a page that grows without end.
import { expect, it } from 'vitest';
import { GrpcStatus } from '../../../lib/base/errors.ts';
import { RecentCalls } from '../../../server/rpc/recent-calls.ts';
import { FakeUnary } from '../../support/fake-call.ts';

const PUT = '/etcdserverpb.KV/Put';

let nowMs = 0;
const clock = { wallMs: () => 1_000_000 + nowMs, monotonicMs: () => nowMs };

/** A call of the beginning that ends after so long. */
function play(calls: RecentCalls, afterMs: number, status: 0 | 2 = GrpcStatus.ok): void {
  const call = new FakeUnary(PUT, new Uint8Array(0));
  expect(calls.onStarted(call)).toBe(true);
  nowMs = afterMs;
  calls.onFinished(call, status);
}

it('shows calls under way, then those that failed, then slow ones before fast ones', () => {
  const calls = new RecentCalls(clock);
  calls.onStarted(new FakeUnary('/etcdserverpb.KV/Range', new Uint8Array(0)));
  play(calls, 1);
  play(calls, 12_000);
  play(calls, 300, GrpcStatus.unknown);
  nowMs = 20_000;
  const start = '  1970-01-01T00:16:40.000Z';
  expect(calls.page()).toBe(`${PUT}: 0 active, 3 ended, 1 failed
${start}       0.300000 s  Unknown            127.0.0.1:1
${start}      12.000000 s  OK                 127.0.0.1:1
${start}       0.001000 s  OK                 127.0.0.1:1

/etcdserverpb.KV/Range: 1 active, 0 ended, 0 failed
${start}      20.000000 s  active             127.0.0.1:1
`);
});

it('remembers a slow call through any number of fast ones', () => {
  const calls = new RecentCalls(clock);
  play(calls, 2000);
  for (let i = 0; i < 1000; i++) play(calls, 1);
  const lines = calls.page().split('\n');
  expect(lines[0]).toBe(`${PUT}: 0 active, 1001 ended, 0 failed`);
  expect(lines[1]).toContain('2.000000 s');
  expect(lines).toHaveLength(13);
});
