// Goal: writes wait for watchers that the member has let fall behind, and for nobody else. Method:
// a whole node whose turns the test steps, with one step of catch-up in each. A failure means stale
// caches on a saturated member, or writers that a replay, a slow reader or a slow disk holds up.

import { describe, expect, it } from 'vitest';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import {
  createDeleteRangeRequest,
  createPutRequest,
  createRequestOp,
  createTxnRequest,
  encodeDeleteRangeRequest,
  encodeLeaseGrantRequest,
  encodePutRequest,
  encodeTxnRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import { WatchLag } from '../../../server/mvcc/watch/watch-lag.ts';
import { BACKGROUND_SLICE_MS } from '../../../server/node/limits.ts';
import {
  LAGGING_KEYS_MS,
  PACED_SMALL_WRITES_MIN,
  PACED_TURN_BYTES,
  PACED_WRITES_MAX,
  PACING_MS,
  WritePacer,
} from '../../../server/node/propose/write-pacer.ts';
import { CatchUpJob } from '../../../server/node/work/catch-up-job.ts';
import { NodeWorld } from '../../support/node-harness.ts';
import { SteppedTime } from '../../support/stepped-scheduler.ts';
import { request } from '../mvcc/watch-harness.ts';

const POD = 'p'.repeat(10_000);
const KEY = utf8Bytes('k');
const EVERYTHING = { key: '', end: undefined };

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
    world.store.watchHub.lag.noteLagging(EVERYTHING);
    for (let i = 0; i < 200; i++) world.put('k', POD);
    world.time.settle();
    expect(world.log.entries.filter(({ data }) => data.length > POD.length)).toHaveLength(200);
  });

  it('Lease objects and leases overtake Pods that wait', () => {
    const { world } = new BusyMember();
    world.store.watchHub.lag.noteLagging(EVERYTHING);
    const pods = Array.from({ length: 200 }, () => world.put('k', POD));
    const object = world.put('lease', 'l'.repeat(900));
    const grant = world.submit(
      PayloadField.leaseGrant,
      encodeLeaseGrantRequest({ id: 1n, ttl: 9 }),
    );
    world.time.turn();
    expect([object.length, grant.length, pods.at(-1).length]).toEqual([1, 1, 0]);
  });

  it('a waiting write times out from its arrival', () => {
    const { world } = new BusyMember();
    world.log.isInstant = false;
    world.store.watchHub.lag.noteLagging(EVERYTHING);
    const pods = Array.from({ length: 200 }, () => world.put('k', POD));
    world.time.lookMs = 3000;
    world.time.monotonicMs();
    world.time.lookMs = 0;
    world.time.advance(4200);
    expect(pods.map((outcomes) => outcomes[0]?.code.slice(0, 7))).toEqual(
      pods.map(() => 'timeout'),
    );
  });

  it('a stop fails each waiting write once', () => {
    const { world } = new BusyMember();
    world.store.watchHub.lag.noteLagging(EVERYTHING);
    const pods = Array.from({ length: 200 }, () => world.put('k', POD));
    expect(world.node.pendingProposals).toBe(200);
    world.node.stop();
    world.time.settle();
    expect(pods).toMatchObject(pods.map(() => [{ code: 'stopped' }]));
  });
});

describe('beside a backlog for a lagging watcher of k', () => {
  const put = (key) => ({ requestPut: createPutRequest({ key: utf8Bytes(key) }) });
  const del = (key, end = '') => ({
    requestDeleteRange: createDeleteRangeRequest({ key: utf8Bytes(key), rangeEnd: utf8Bytes(end) }),
  });
  const txn = (success, failure = []) => ({
    requestTxn: createTxnRequest({
      success: success.map(createRequestOp),
      failure: failure.map(createRequestOp),
    }),
  });

  /** True if the write is not answered in the turn after the backlog arrived. */
  function waits({ world }: BusyMember, { requestPut, requestDeleteRange, requestTxn }) {
    for (let i = 0; i < 1000; i++) world.put('k', 'v'.repeat(1500));
    const outcomes = requestPut
      ? world.submit(PayloadField.put, encodePutRequest(requestPut))
      : requestTxn
        ? world.submit(PayloadField.txn, encodeTxnRequest(requestTxn))
        : world.submit(PayloadField.deleteRange, encodeDeleteRangeRequest(requestDeleteRange));
    world.time.turn();
    return outcomes.length === 0;
  }

  function lag(member: BusyMember, key: string) {
    const sink = { isFull: () => true, takesBurst: true, send: () => undefined };
    member.world.store.watchHub.open(sink).create(request(key));
    member.world.put(key, 'v');
    member.world.time.settle();
    return member;
  }

  it.each([
    ['a put of k', put('k'), true],
    ['a put of another key', put('k2'), false],
    ['a deletion of k', del('k'), true],
    ['a deletion around k', del('a', 'z'), true],
    ['a deletion from j on', del('j', '\0'), true],
    ['a deletion up to k', del('a', 'k'), false],
    ['a transaction on other keys', txn([put('a')], [del('l', 'z')]), false],
    ['a transaction that puts k', txn([put('a'), put('k')]), true],
    ['a transaction that may delete k', txn([], [txn([del('a', 'z')])]), true],
  ])('%s', (_name, op, isPaced) => {
    expect(waits(lag(new BusyMember(), 'k'), op)).toBe(isPaced);
  });

  it('a put does not wait for a watcher that is current, or that replays history', () => {
    const member = lag(new BusyMember(), 'k');
    const { watchHub } = member.world.store;
    watchHub.open({ isFull: () => false, send: () => undefined }).create(request('a'));
    const stopped = watchHub.open({ isFull: () => true, send: () => undefined });
    stopped.create(request('a', { startRevision: 1 }));
    expect(waits(member, put('a'))).toBe(false);
  });

  it.each([
    [LAGGING_KEYS_MS / 2, true],
    [3 * LAGGING_KEYS_MS, false],
  ])('a put of a key whose watcher lagged %d ms ago', (agoMs, isPaced) => {
    const member = lag(new BusyMember(), 'a');
    member.world.time.advance(agoMs);
    expect(waits(lag(member, 'k'), put('a'))).toBe(isPaced);
  });
});

describe('the writes of a turn', () => {
  function createPacer(bytesMax = Infinity, voters = 1) {
    const [time, lag, proposed] = [new SteppedTime(), new WatchLag(0), []];
    const propose = (proposal) => proposed.push(proposal);
    const deps = { lag, bytesMax, clock: time, scheduler: time, propose, requestTimeoutMs: 7000 };
    const pacer = new WritePacer({ ...deps, voterCount: () => voters });
    lag.noteLagging(EVERYTHING);
    const submit = (count, length, name = undefined, caller = undefined) => {
      for (let i = 0; i < count; i++)
        pacer.submit(
          { command: { kind: 'put', request: { key: KEY } }, data: { length }, identity: { name } },
          { caller },
        );
    };
    const turn = (note = () => undefined) => {
      proposed.length = 0;
      note();
      time.turn();
      return proposed.length;
    };
    return { lag, pacer, proposed, submit, turn, time };
  }

  const TURN_WRITES = 64;
  const LARGE_BYTES = PACED_TURN_BYTES / TURN_WRITES;

  it('follow the catch-up, and grow back while only clients are slow', () => {
    const { lag, submit, turn } = createPacer();
    submit(1000, LARGE_BYTES);
    const counts = [turn(() => lag.noteAdvance(EVERYTHING, 16)), turn(), turn(), turn(), turn()];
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
    const counts = [turn(), turn(), turn(), turn(() => lag.noteLagging(EVERYTHING))];
    expect(counts).toEqual([2, 4, 8, 1].map((factor) => factor * TURN_WRITES));
  });

  it('go to users in rotation, each in order', () => {
    const { proposed, submit, turn } = createPacer();
    submit(1000, LARGE_BYTES, 'noisy');
    submit(1, LARGE_BYTES, 'quiet');
    turn();
    expect(proposed.findIndex(({ identity }) => identity.name === 'quiet')).toBe(1);
  });

  it('include all that have waited for half of their timeout, of every user', () => {
    const { pacer, proposed, submit } = createPacer();
    for (const startedMs of [0, 1000])
      for (const user of ['a', 'b']) submit(500, LARGE_BYTES, user, { startedMs });
    const counts = [3499, 3500, 4500].map((nowMs) => {
      pacer.tick(nowMs);
      return proposed.length;
    });
    expect([...counts, pacer.waitingCount]).toEqual([TURN_WRITES, 1000, 2000, 0]);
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
