// What a client of the API server saw, from made-up writes. A failure means that an outage or a
// lost event is published as a good result.

import { expect, it } from 'vitest';
import { figuresOf } from '../../bench/kubernetes/write-figures.ts';

const good = (dueMs: number) => ({ dueMs, acknowledgedMs: dueMs + 5, eventMs: dueMs + 8 });
const failed = (dueMs: number) => ({ dueMs, error: 'timed out' });

it('counts latency and the delay of events from the planned time', () => {
  expect(figuresOf([good(0), good(10), good(20)], 0)).toMatchObject({
    ...{ p50Ms: 5, p99Ms: 5, eventP99Ms: 8, pauseMs: 10 },
    problem: undefined,
  });
});

it('finds a pause between writes, and one that never ends', () => {
  expect(figuresOf([good(0), failed(100), good(900)], 0).pauseMs).toBe(895);
  expect(figuresOf([good(0), failed(100), failed(2005)], 0).pauseMs).toBe(2000);
});

it('reports failed writes, missed events and ended watches', () => {
  expect(figuresOf([good(0), failed(10), { dueMs: 20, acknowledgedMs: 25 }], 2)).toMatchObject({
    ...{ failedCount: 1, missedCount: 1, endedWatchCount: 2 },
    problem: 'missed events: 1; ended watches: 2; failed writes: 1, first timed out',
  });
});
