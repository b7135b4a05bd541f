// Goal: a command applied in steps does what it does in one go, and nobody sees half of it. Method:
// random transactions over more keys than fit into a step, on two members with the same past: one
// applies them at once, the other step by step, with reads, watches, hashes and a compaction in
// between, sometimes with a crash and a replay; later writes come before the answer is read. A
// failure means members that drift apart, readers who see half a transaction, or answers that
// depend on the pace.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { utf8Bytes } from '../../lib/base/bytes.ts';
import { isEtcdError } from '../../lib/base/errors.ts';
import type { RequestOp } from '../../lib/proto/gen/rpc.ts';
import type { Command } from '../../server/apply/command.ts';
import { executeRange } from '../../server/apply/range.ts';
import type { ApplyOutcome, ApplyResult, OpResult } from '../../server/apply/result.ts';
import type { WatchResponse, WatchSink } from '../../server/mvcc/watch/watch-types.ts';
import {
  ApplyWorld,
  compareOf,
  deleteCommand,
  deleteOp,
  putOp,
  rangeOf,
  rangeOp,
  txnCommand,
  txnOp,
} from '../support/apply-harness.ts';
import { hashKv, plain } from '../support/mvcc-harness.ts';

/** More than a command may visit in one go. */
const KEYS = 1300;
const LEASE = 5n;

const keyOf = (i: number): string => `k${String(i).padStart(4, '0')}`;

const base = new ApplyWorld();
base.done({ kind: 'leaseGrant', request: { id: LEASE, ttl: 100 } });
for (let i = 0; i < KEYS + 400; i++) {
  const lease = i % 9 === 0 ? 0n : LEASE;
  base.put(keyOf((i * 787) % KEYS), `value ${i % 13}`, { lease });
  if (i % 31 === 0) base.done(deleteCommand(keyOf((i * 31) % KEYS)));
}
base.backend.commit();

/** A member with the past of all. */
function openWorld(backend = base.backend): ApplyWorld {
  const world = new ApplyWorld({ backend: backend.lost() });
  world.store.restore((held, id) => world.lessor.attach(held, id)).run();
  return world;
}

// ---- commands

const interval = fc.constantFrom(
  ['\0', '\0'],
  ['\0', '\0'],
  ['k0100', 'k1250'],
  ['k0700', '\0'],
  ['k0003', 'k0300'],
  ['k0005', ''],
  ['x', 'y'],
);
const rangeOptions = fc.record({
  limit: fc.constantFrom(0, 0, 1, 7, 1000, 1100),
  revision: fc.constantFrom(0, 0, 0, 0, 900),
  sortOrder: fc.constantFrom(0, 1, 2),
  sortTarget: fc.constantFrom(0, 1, 2, 3, 4),
  keysOnly: fc.boolean(),
  countOnly: fc.constantFrom(false, false, false, true),
  minModRevision: fc.constantFrom(0, 0, 600),
});
const range = fc
  .tuple(interval, rangeOptions)
  .map(([[from = '', to = ''], more]) => rangeOp(from, to, more));
const deletion = fc
  .tuple(interval, fc.boolean())
  .map(([[from = '', to = ''], prevKv]) => deleteOp(from, to, prevKv));
const put = fc
  .record({ key: fc.integer({ min: 0, max: 20 }), lease: fc.constantFrom(0n, LEASE) })
  .map(({ key, lease }) => putOp(`k0${key * 61}`, 'new', { lease, prevKv: true }));
const comparison = fc
  .record({ interval, target: fc.constantFrom(0, 1, 2, 3, 4), result: fc.constantFrom(0, 1, 2, 3) })
  .map(({ interval: [from = '', to = ''], target, result }) =>
    compareOf(from, { target, result, version: 1, value: utf8Bytes('value 1') }, to),
  );

function txnOf(op: fc.Arbitrary<RequestOp>): fc.Arbitrary<Parameters<typeof txnCommand>[0]> {
  const ops = fc.array(op, { maxLength: 4 });
  return fc.record({ compare: fc.array(comparison, { maxLength: 2 }), success: ops, failure: ops });
}

const simple = fc.oneof(range, range, put, deletion);
const command: fc.Arbitrary<Command> = fc.oneof(
  {
    weight: 8,
    arbitrary: txnOf(fc.oneof(simple, simple, txnOf(simple).map(txnOp))).map(txnCommand),
  },
  {
    weight: 2,
    arbitrary: deletion.map(
      (op) => ({ kind: 'deleteRange', request: op.requestDeleteRange }) as Command,
    ),
  },
  { weight: 1, arbitrary: fc.constant<Command>({ kind: 'leaseRevoke', request: { id: LEASE } }) },
);

// ---- what is compared

class Watched implements WatchSink {
  readonly events: string[] = [];
  isFull(): boolean {
    return false;
  }
  send(response: WatchResponse): void {
    for (const { tombstone, kv, prevKv } of response.events) {
      const before = prevKv === undefined ? 'nothing' : plain(prevKv).value;
      this.events.push(`${tombstone ? 'delete' : 'put'} ${plain(kv).key} ${before}`);
    }
  }
}

function watch(world: ApplyWorld): Watched {
  const sink = new Watched();
  world.store.watchHub.open(sink).create({
    ...{ key: utf8Bytes('k0001'), rangeEnd: utf8Bytes('k1200'), startRevision: 0, watchId: 0n },
    ...{ prevKv: true, noPut: false, noDelete: false, progressNotify: false, fragment: false },
  });
  return sink;
}

function catchUp(world: ApplyWorld): void {
  while (world.store.watchHub.step());
}

/** All rows in one text: comparing thousands of byte strings one by one takes too long. */
function readable(result: OpResult | ApplyResult | ApplyOutcome): unknown {
  if (isEtcdError(result)) return result.code;
  const text = (kvs: readonly Uint8Array[]): string =>
    kvs.map((kv) => Buffer.from(kv).toString('latin1')).join('\n');
  if (result.kind === 'txn') return { ...result, responses: result.responses.map(readable) };
  if (result.kind === 'range') return { ...result, kvs: text(result.kvs) };
  if (result.kind === 'deleteRange') return { ...result, prevKvs: text(result.prevKvs) };
  if (result.kind === 'leaseRevoke') {
    const { keys } = result;
    return { ...result, keys: text(Array.from(keys, (_, i) => keys.at(i))) };
  }
  return result;
}

/** What a reader sees: all keys, a part of them with its total, one key, and what was before. */
function view(world: ApplyWorld): unknown {
  const requests = [
    rangeOf('\0', '\0'),
    rangeOf('k0100', 'k0900', { limit: 3 }),
    rangeOf('k0002'),
    rangeOf('\0', '\0', { revision: 1000, countOnly: true }),
  ];
  return requests.map((request) => readable(executeRange(world.store, request)));
}

function stateOf(world: ApplyWorld): unknown {
  const records = world.backend
    .records()
    .map((r) => `${r.main} ${r.sub} ${r.tombstone} ${Buffer.from(r.value).toString('latin1')}`);
  const leased = world.lessor.has(LEASE) ? world.lessor.keysOf(LEASE).length : -1;
  return [records.join('\n'), leased, hashKv(world.store, 0), world.backend.entries('lease')];
}

function laterWrites(world: ApplyWorld): void {
  for (let i = 0; i < 40; i++) world.put(keyOf(i * 29), 'later');
  world.done(deleteCommand('k0200', 'k0400'));
}

/**
 * Applies in steps; `between` is called after each but the last. The answer is read after later
 * writes.
 */
function applyInSteps(world: ApplyWorld, next: Command, between: () => void): ApplyOutcome {
  const job = world.applier.inSteps(next, true);
  while (!job.step()) between();
  laterWrites(world);
  const { outcome, response: answer } = job.applied;
  if (answer === undefined) return outcome;
  let result = answer.step();
  while (result === undefined) result = answer.step();
  return result;
}

describe('commands in steps', () => {
  it('do what they do in one go, and are seen as a whole', async () => {
    let steps = 0;
    await fc.assert(
      fc.property(command, fc.boolean(), (next, isCompacting) => {
        const [atOnce, inSteps] = [openWorld(), openWorld()];
        const watchers = [watch(atOnce), watch(inSteps)];
        for (const world of [atOnce, inSteps]) {
          if (isCompacting) world.store.scheduleCompaction(850);
        }
        const expected = readable(atOnce.apply(next));
        laterWrites(atOnce);
        const before = view(inSteps);
        const hash = hashKv(inSteps.store, 0);
        const outcome = applyInSteps(inSteps, next, () => {
          if (steps++ % 3 === 0) expect(view(inSteps)).toEqual(before);
          if (steps % 8 === 0) expect(hashKv(inSteps.store, 0)).toEqual(hash);
          if (steps % 5 === 0) watchers.push(watch(inSteps));
          inSteps.store.pendingCompaction?.step(100);
          catchUp(inSteps);
        });
        expect(readable(outcome)).toEqual(expected);
        for (const world of [atOnce, inSteps]) {
          while (world.store.pendingCompaction !== undefined) {
            world.store.pendingCompaction.step(1000);
          }
          catchUp(world);
        }
        expect(stateOf(inSteps)).toEqual(stateOf(atOnce));
        for (const { events } of watchers) expect(events).toEqual(watchers[0]?.events);
      }),
      { numRuns: 25 },
    );
    expect(steps).toBeGreaterThan(50);
  });

  it('leave nothing behind when the process ends in the middle, and are replayed', async () => {
    await fc.assert(
      fc.property(command, fc.integer({ min: 0, max: 12 }), (next, stepCount) => {
        const atOnce = openWorld();
        atOnce.apply(next);
        const crashed = openWorld();
        const job = crashed.applier.inSteps(next, false);
        for (let i = 0; i < stepCount && !job.step(); i++);
        const again = openWorld(crashed.backend);
        expect(stateOf(again)).toEqual(stateOf(openWorld()));
        const replay = again.applier.inSteps(next, false);
        while (!replay.step());
        expect(stateOf(again)).toEqual(stateOf(atOnce));
      }),
      { numRuns: 12 },
    );
  });
});
