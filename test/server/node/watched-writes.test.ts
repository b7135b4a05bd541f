// Goal: a burst of large writes is applied no faster than its events can leave, and no watcher can
// stop writes. Method: a whole node over memory, with a stream that takes as much in a turn as a
// connection does. A failure means that events starve under load, or that writes wait for a client.
// UPDATE=1 rewrites the table of outcomes: read its diff for rows that have become worse.

import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { tableLines } from '../../../bench/runner/markdown-table.ts';
import { noteOutputTime } from '../../../lib/process/output-time.ts';
import { OUTPUT_HIGH_BYTES, STREAM_QUEUE_HIGH_BYTES } from '../../../server/http2/limits.ts';
import { NodeWorld } from '../../support/node-harness.ts';
import { request } from '../mvcc/watch-harness.ts';

const PODS = 500;
const POD = 'x'.repeat(10_000);

class TurnSink {
  eventCount = 0;
  queuedBytes = 0;

  isFull() {
    return this.queuedBytes > OUTPUT_HIGH_BYTES + STREAM_QUEUE_HIGH_BYTES;
  }

  send({ events }) {
    this.eventCount += events.length;
    for (const { kv, prevKv } of events) this.queuedBytes += kv.length + (prevKv?.length ?? 0);
  }
}

function watched(value = POD) {
  const world = new NodeWorld({ node: { maxRequestBytes: 200_000 } }).start();
  const burst = (prefix = 'pods/') =>
    Array.from({ length: PODS }, (_, i) => world.put(`${prefix}${i}`, value));
  burst();
  world.time.settle();
  const sink = new TurnSink();
  const stream = world.store.watchHub.open(sink);
  stream.create(request('pods/', { end: 'pods0', prevKv: true }));
  /** The writes that each turn has applied, without the turns that applied none. */
  const run = (outcomes, afterTurn = () => {}) => {
    const counts = [];
    for (let turn = 0; outcomes.some(({ length }) => length === 0); turn++) {
      expect(turn).toBeLessThan(PODS);
      const { revision } = world.store;
      world.time.turn();
      if (world.store.revision > revision) counts.push(world.store.revision - revision);
      afterTurn();
    }
    return counts;
  };
  const drain = () => {
    sink.queuedBytes = 0;
    stream.drained();
  };
  /** A look at the clock stands for 100 ms of other work. */
  const work = (outputMs) => {
    world.time.lookMs = 100;
    world.time.monotonicMs();
    world.time.lookMs = 0;
    noteOutputTime(outputMs);
  };
  return { world, sink, burst, run, drain, work };
}

it('never sets aside a watcher that takes its events in each turn', () => {
  const { world, sink, burst, run, drain } = watched();
  run(burst(), () => {
    expect(world.store.stats.slowWatchers).toBe(0);
    drain();
  });
  expect(sink.eventCount).toBe(PODS);
});

it('does not outrun a watcher that is catching up', () => {
  const { world, sink, burst, run, drain } = watched();
  const catchUp = () => {
    drain();
    world.store.watchHub.step();
  };
  sink.queuedBytes = Infinity;
  run(burst());
  catchUp();
  expect(Math.max(...run(burst(), catchUp))).toBeLessThan(30);
  expect([sink.eventCount, world.store.stats.slowWatchers]).toEqual([2 * PODS, 0]);
});

it('is not slowed by a watcher that has stopped reading', () => {
  const { world, sink, burst, run } = watched();
  sink.queuedBytes = Infinity;
  for (let i = 0; i < 5; i++) run(burst());
  expect([world.store.stats.slowWatchers, run(burst())]).toEqual([1, [PODS]]);
});

it.each([
  ['costly reads', 0, 2],
  ['output', 100, 24],
])('beside turns that are long with %s', (_work, outputMs, turnCount) => {
  const { burst, run, drain, work } = watched();
  const counts = run(burst(), () => {
    drain();
    work(outputMs);
  });
  expect(counts).toHaveLength(turnCount);
});

it('applies writes that nobody watches at once, also beside a slow watcher', () => {
  const { world, sink, burst, run } = watched();
  expect(run(burst('other/'))).toEqual([PODS]);
  sink.queuedBytes = Infinity;
  run(burst());
  world.store.watchHub.step();
  expect(run(burst('other/'))).toEqual([PODS]);
});

/** The turns from one read of a client to its next. */
const READERS = { prompt: 1, slow: 10, stopped: Infinity };

/** The turns that a burst takes, and the most events that the watcher lacks meanwhile. */
function outcomeOf(sizeBytes, prefix, reader, beside) {
  const { world, sink, burst, run, drain, work } = watched('x'.repeat(sizeBytes));
  const { revision } = world.store;
  let [turn, lag] = [0, 0];
  const counts = run(burst(prefix), () => {
    if (++turn % READERS[reader] === 0) drain();
    if (world.store.watchHub.hasWork) world.store.watchHub.step();
    if (beside !== 'nothing') work(beside === 'output' ? 100 : 0);
    if (prefix === 'pods/') lag = Math.max(lag, world.store.revision - revision - sink.eventCount);
  });
  return [counts.length, lag];
}

it('has the recorded outcomes', () => {
  const file = new URL('watched-writes.txt', import.meta.url);
  const head = ['value', 'written', 'watcher of pods/', 'beside', 'turns of 500 writes', 'lag'];
  const rows = [200, 2000, 10_000, 50_000].flatMap((sizeBytes) => [
    [sizeBytes, 'other/', 'prompt', 'nothing'],
    ...Object.keys(READERS).map((reader) => [sizeBytes, 'pods/', reader, 'nothing']),
    ...['reads', 'output'].map((beside) => [sizeBytes, 'pods/', 'prompt', beside]),
  ]);
  const cells = rows.map((row) => [...row, ...outcomeOf(...row)].map(String));
  const table = `${tableLines(Array(head.length).fill('left'), head, cells).join('\n')}\n`;
  if (process.env['UPDATE'] === '1') writeFileSync(file, table);
  expect(table).toBe(readFileSync(file, 'utf8'));
});
