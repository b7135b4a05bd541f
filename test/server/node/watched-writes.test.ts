// Goal: a burst of large writes is applied no faster than its events can leave, and no watcher can
// stop writes. Method: a whole node over memory, with a stream that takes as much in a turn as a
// connection does. A failure means that events starve under load, or that writes wait for a client.

import { expect, it } from 'vitest';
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

function watched() {
  const world = new NodeWorld({ node: { maxRequestBytes: 20_000 } }).start();
  const burst = (prefix = 'pods/') =>
    Array.from({ length: PODS }, (_, i) => world.put(`${prefix}${i}`, POD));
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
  return { world, sink, burst, run, drain };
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
  const { world, burst, run, drain } = watched();
  const counts = run(burst(), () => {
    drain();
    // A look at the clock stands for the work.
    world.time.lookMs = 100;
    world.time.monotonicMs();
    world.time.lookMs = 0;
    noteOutputTime(outputMs);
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
