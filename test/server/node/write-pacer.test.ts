// Goal: writes wait for watchers that the member has let fall behind, and for nobody else. Method:
// a whole node whose turns the test steps, with one step of catch-up in each. A failure means stale
// caches on a saturated member, or writers that a replay, a slow reader or a slow disk holds up.

import { describe, expect, it } from 'vitest';
import { encodeLeaseGrantRequest } from '../../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import { WatchLag } from '../../../server/mvcc/watch/watch-lag.ts';
import {
  BACKGROUND_SLICE_MS,
  PACED_SMALL_WRITES_MIN,
  PACED_TURN_BYTES,
  PACED_WRITES_MAX,
  PACING_MS,
} from '../../../server/node/limits.ts';
import { CatchUpJob } from '../../../server/node/work/catch-up-job.ts';
import { WritePacer } from '../../../server/node/write-pacer.ts';
import { NodeWorld } from '../../support/node-harness.ts';
import { SteppedTime } from '../../support/stepped-scheduler.ts';
import { request } from '../mvcc/watch-harness.ts';

const POD = 'p'.repeat(10_000);

/** A member with writers that each wait for their answer, and one stream of watchers. */
class BusyMember {
  readonly world = new NodeWorld({ node: { maxRequestBytes: 1e6 } }).start();
  readonly sink = { hasRoom: true, isFull: () => !this.sink.hasRoom, send: this.#take.bind(this) };
  readonly stream = this.world.store.watchHub.open(this.sink);
  /** The last revision that the first watcher has got. */
  seen = 0;
  #writes = [];

  constructor() {
    const { store, time } = this.world;
    let looks = 0;
    const clock = { monotonicMs: () => BACKGROUND_SLICE_MS * looks++ };
    new CatchUpJob(store.watchHub, { clock, scheduler: time }, () => undefined);
  }

  watch(count, startRevision = 0) {
    for (let i = 0; i < count; i++) this.stream.create(request('k', { startRevision }));
  }

  /** Returns the writes that were applied in these turns. */
  run(turns, writerCount, value, eachTurn = (_turn) => undefined) {
    const before = this.world.store.revision;
    for (let turn = 0; turn < turns; turn++) {
      this.#writes = this.#writes.filter((outcomes) => outcomes.length === 0);
      while (this.#writes.length < writerCount) this.#writes.push(this.world.put('k', value));
      eachTurn(turn);
      this.world.time.turn();
    }
    return this.world.store.revision - before;
  }

  setRoom(hasRoom) {
    this.sink.hasRoom = hasRoom;
    this.stream.drained();
  }

  #take({ watchId, events }) {
    if (watchId === 0n && events.length > 0) this.seen = events.at(-1).modRevision;
  }
}

describe('on a whole node', () => {
  it.each([
    ['large writes', 100, POD],
    ['small writes with many watchers', 1000, 'v'],
  ])('watchers that fell behind catch up beside %s', (_name, watcherCount, value) => {
    const member = new BusyMember();
    member.watch(watcherCount);
    member.setRoom(false);
    member.run(1, 300, value);
    member.setRoom(true);
    for (let turns = 0; member.stream.syncedCount < watcherCount; turns++) {
      expect(turns).toBeLessThan(100);
      expect(member.run(2, 300, value)).toBeGreaterThan(0);
    }
    expect(member.seen).toBe(member.world.store.revision);
  });

  it('a replay of old history delays no write', () => {
    const member = new BusyMember();
    member.run(2, 500, 'v');
    member.watch(1000, 2);
    expect(member.run(5, 500, 'v')).toBe(2500);
    expect(member.stream.syncedCount).toBe(0);
  });

  it('a reader that has stopped delays no write after a moment', () => {
    const member = new BusyMember();
    member.watch(1);
    member.setRoom(false);
    member.run(2, 100, POD);
    member.world.time.advance(PACING_MS);
    member.run(4, 100, POD);
    expect(member.run(5, 100, POD)).toBe(500);
  });

  it('a disk that has not synced limits no writes in flight', () => {
    const { world } = new BusyMember();
    world.log.isInstant = false;
    world.store.watchHub.lag.noteFullStream();
    for (let i = 0; i < 200; i++) world.put('k', POD);
    world.time.settle();
    expect(world.log.entries.filter(({ data }) => data.length > POD.length)).toHaveLength(200);
  });

  it('Lease objects and leases overtake Pods that wait', () => {
    const { world } = new BusyMember();
    world.store.watchHub.lag.noteFullStream();
    const pods = Array.from({ length: 200 }, () => world.put('k', POD));
    const object = world.put('lease', 'l'.repeat(900));
    const grant = world.submit(
      PayloadField.leaseGrant,
      encodeLeaseGrantRequest({ id: 1n, ttl: 9 }),
    );
    world.time.turn();
    expect([object.length, grant.length, pods.at(-1).length]).toEqual([1, 1, 0]);
  });

  it('a stop fails each waiting write once', () => {
    const { world } = new BusyMember();
    world.store.watchHub.lag.noteFullStream();
    const pods = Array.from({ length: 200 }, () => world.put('k', POD));
    expect(world.node.pendingProposals).toBe(200);
    world.node.stop();
    world.time.settle();
    expect(pods).toMatchObject(pods.map(() => [{ code: 'stopped' }]));
  });
});

describe('the writes of a turn', () => {
  function createPacer(bytesMax = Infinity, voters = 1) {
    const [time, lag, proposed] = [new SteppedTime(), new WatchLag(), []];
    const propose = (proposal) => proposed.push(proposal);
    const deps = { lag, bytesMax, clock: time, scheduler: time, propose };
    const pacer = new WritePacer({ ...deps, voterCount: () => voters });
    lag.noteFullStream();
    const submit = (count, length, name = undefined, caller = undefined) => {
      for (let i = 0; i < count; i++)
        pacer.submit(
          { command: { kind: 'put' }, data: { length }, identity: { name } },
          { caller },
        );
    };
    const turn = (note = () => undefined) => {
      proposed.length = 0;
      note();
      time.turn();
      return proposed.length;
    };
    return { lag, proposed, submit, turn, time };
  }

  const TURN_WRITES = 64;
  const LARGE_BYTES = PACED_TURN_BYTES / TURN_WRITES;

  it('follow the catch-up, and grow back while only clients are slow', () => {
    const { lag, submit, turn } = createPacer();
    submit(1000, LARGE_BYTES);
    const counts = [turn(() => lag.noteAdvance(16)), turn(), turn(), turn(), turn()];
    expect(counts).toEqual([8, 16, 32, TURN_WRITES, TURN_WRITES]);
  });

  it.each([
    [LARGE_BYTES, 1],
    [100, PACED_SMALL_WRITES_MIN],
  ])('of %i bytes shrink to %i while events wait for their sockets', (length, least) => {
    const { lag, submit, turn } = createPacer();
    submit(9000, length);
    const counts = Array.from({ length: 20 }, () => turn(lag.notePostponed));
    expect(counts[1]).toBeCloseTo(counts[0] / 2, -0.5);
    expect(counts.at(-1)).toBe(least);
  });

  it.each([
    [2, LARGE_BYTES, TURN_WRITES / 2],
    [7, PACED_TURN_BYTES, 1],
  ])('are divided among %i voters', (voters, length, count) => {
    const { proposed, submit, turn } = createPacer(Infinity, voters);
    submit(1000, length);
    expect([proposed.length, turn(), turn()]).toEqual([count, count, count]);
  });

  it('double once watchers cope, although writes wait all the time', () => {
    const { lag, submit, turn, time } = createPacer();
    submit(9000, LARGE_BYTES);
    turn();
    time.lookMs = PACING_MS;
    const counts = [turn(), turn(), turn(), turn(() => lag.noteFullStream())];
    expect(counts).toEqual([2, 4, 8, 1].map((factor) => factor * TURN_WRITES));
  });

  it('go to users in rotation, each in order', () => {
    const { proposed, submit, turn } = createPacer();
    submit(1000, LARGE_BYTES, 'noisy');
    submit(1, LARGE_BYTES, 'quiet');
    turn();
    expect(proposed.findIndex(({ identity }) => identity.name === 'quiet')).toBe(1);
  });

  it('do not include those that were canceled', () => {
    const { submit, turn } = createPacer();
    const caller = { finished: false };
    submit(TURN_WRITES + 500, LARGE_BYTES, 'a', caller);
    submit(1000, LARGE_BYTES, 'a');
    caller.finished = true;
    expect(turn()).toBe(500 + TURN_WRITES);
  });

  it.each([
    ['number', Infinity, PACED_WRITES_MAX],
    ['size', 100 * LARGE_BYTES, 100],
  ])('leave a bounded %s waiting', (_name, bytesMax, waitingCount) => {
    const { proposed, submit } = createPacer(bytesMax);
    submit(20_000, LARGE_BYTES);
    expect(proposed).toHaveLength(20_000 - waitingCount);
  });
});
