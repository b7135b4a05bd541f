// Goal: a write that is refused, or undone by somebody else, is repeated ever more rarely and holds
// up nothing else. Method: the memory of writes, with a clock that is stepped. A failure is an
// operator that writes without end, or that gives up.
import { expect, it } from 'vitest';
import type { Service } from '../../../operator/api/kube-objects.ts';
import { type Action, normal } from '../../../operator/model/action.ts';
import type { Outcomes, Refusal } from '../../../operator/model/outcome.ts';
import {
  dueAtMs,
  outcomeOf,
  pace,
  withOutcome,
} from '../../../operator/reconcile/view/outcomes.ts';

const FORBIDDEN: Refusal = { message: 'forbidden', isForeign: false, isFinal: true };
const MINUTE_MS = 60_000;

function apply(hash: string, name = 'main-client'): Action {
  const annotations = { 'etcd-ts.io/applied-hash': hash };
  const service: Service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, annotations },
    spec: { type: 'ClusterIP', selector: {}, ports: [] },
  };
  return { kind: 'applyService', service, chain: name, event: normal('ServiceApplied', name) };
}

/** How often the action is done within the time, if it is wanted at every second. */
function count(action: Action, withinMs: number, refusal?: Refusal): number {
  let outcomes: Outcomes = new Map();
  let times = 0;
  for (let nowMs = 0; nowMs < withinMs; nowMs += 1000) {
    if (pace([action], outcomes, nowMs).due.length === 0) continue;
    times += 1;
    outcomes = withOutcome(outcomes, action, { nowMs, refusal });
  }
  return times;
}

it('who changes a Service back each time is answered at once, and then ever more rarely', () => {
  expect(count(apply('a'), 5_000)).toBe(3);
  expect(count(apply('a'), MINUTE_MS)).toBeLessThan(6);
  expect(count(apply('a'), 60 * MINUTE_MS)).toBeLessThan(20);
  expect(count(apply('a'), 60 * MINUTE_MS)).toBeGreaterThan(12);
});

it('a refused write is tried again, at least every minute', () => {
  expect(count(apply('a'), MINUTE_MS, FORBIDDEN)).toBeLessThan(8);
  expect(count(apply('a'), 60 * MINUTE_MS, FORBIDDEN)).toBeGreaterThan(60);
});

it('a server that does not answer is not waited for here', () => {
  expect(count(apply('a'), 10_000, { ...FORBIDDEN, isFinal: false })).toBe(10);
});

it('something else to write begins anew, and other objects do not wait', () => {
  let outcomes: Outcomes = new Map();
  for (let nowMs = 0; nowMs < 5; nowMs++) {
    outcomes = withOutcome(outcomes, apply('a'), { nowMs, refusal: FORBIDDEN });
  }
  const actions = [apply('a'), apply('a', 'main-peers')];
  const { due, held } = pace(actions, outcomes, 1_000);
  expect(held).toEqual([actions[0]]);
  expect(due).toEqual([actions[1]]);
  expect(pace([apply('b')], outcomes, 1_000).held).toEqual([]);
});

it('what held for long is put right at once the next time', () => {
  let outcomes: Outcomes = new Map();
  for (let round = 0; round < 20; round++) {
    const nowMs = round * 20 * MINUTE_MS;
    const before = outcomeOf(outcomes, apply('a'));
    expect(before === undefined || dueAtMs(before) <= nowMs).toBe(true);
    outcomes = withOutcome(outcomes, apply('a'), { nowMs });
  }
  expect(outcomeOf(outcomes, apply('a'))?.attempts).toBe(1);
});
