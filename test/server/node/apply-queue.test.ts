// Goal: a big request is applied over many turns while the member goes on, and everything behind it
// waits in its order. Method: a whole node over memory, whose clock moves with every look at it, so
// that each turn does one step. A failure means a frozen member, reads that see half a transaction,
// or a store that a crash leaves with a part of one.

import { describe, expect, it } from 'vitest';
import { isEtcdError } from '../../../lib/base/errors.ts';
import {
  encodeDeleteRangeRequest,
  encodeLeaseGrantRequest,
  encodeLeaseRevokeRequest,
  encodeTxnRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import { APPLY_SLICE_MS } from '../../../server/node/apply-queue.ts';
import {
  compareOf,
  deleteOf,
  deleteOp,
  putOp,
  rangeOp,
  txnCommand,
} from '../../support/apply-harness.ts';
import { range } from '../../support/mvcc-harness.ts';
import { kindsOf, NodeWorld, type NodeWorldOptions } from '../../support/node-harness.ts';

const KEYS = 3000;
const LEASE = 7n;

function filled(options: NodeWorldOptions = {}): NodeWorld {
  const world = new NodeWorld(options).start();
  world.submit(PayloadField.leaseGrant, encodeLeaseGrantRequest({ id: LEASE, ttl: 1000 }));
  for (let i = 0; i < KEYS; i++) world.put(`k${String(i).padStart(4, '0')}`, 'v');
  world.time.settle();
  expect(countOf(world)).toBe(KEYS);
  // From here on a turn has time for one step.
  world.time.lookMs = APPLY_SLICE_MS;
  return world;
}

const countOf = (world: NodeWorld): number => range(world.store, 'k', 'l').total;

const removeAll = (world: NodeWorld): ReturnType<NodeWorld['submit']> =>
  world.submit(PayloadField.deleteRange, encodeDeleteRangeRequest(deleteOf('k', 'l')));

/** So many turns; what waits goes on. */
function turns(world: NodeWorld, count: number): void {
  for (let i = 0; i < count; i++) world.time.turn();
}

describe('a big deletion', () => {
  it('takes many turns, in which others read what was, and the next write waits', () => {
    const world = filled();
    const { appliedIndex } = world.node;
    const deleted = removeAll(world);
    const next = world.put('k1', 'next');
    turns(world, 6);
    expect([deleted, next, countOf(world)]).toEqual([[], [], KEYS]);
    expect(world.node.appliedIndex).toBe(appliedIndex);
    world.time.settle();
    expect([kindsOf(deleted), kindsOf(next), countOf(world)]).toEqual([
      ['deleteRange'],
      ['put'],
      1,
    ]);
  });

  it('is replayed as a whole when the process ends in the middle of it', () => {
    const world = filled();
    removeAll(world);
    turns(world, 6);
    const again = world.crashed();
    expect(countOf(again)).toBe(KEYS);
    again.start();
    again.time.settle();
    expect([countOf(again), again.store.revision]).toEqual([0, world.store.revision + 1]);
    world.time.settle();
    expect(again.backend.records()).toEqual(world.backend.records());
  });

  it('leaves nothing in the store when the member is stopped in the middle', () => {
    const world = filled();
    removeAll(world);
    turns(world, 6);
    world.node.stop();
    expect(countOf(world.crashed())).toBe(KEYS);
  });
});

describe('a big transaction', () => {
  const txn = (parts: Parameters<typeof txnCommand>[0]): Uint8Array => {
    const command = txnCommand(parts);
    if (command.kind !== 'txn') throw new Error('no transaction');
    return encodeTxnRequest(command.request);
  };

  it('lets writes behind it go on while its answer is read', () => {
    const world = filled();
    const success = [putOp('k1', 'mine'), rangeOp('k', 'l'), deleteOp('k2000', 'l')];
    const outcomes = world.submit(PayloadField.txn, txn({ success }));
    const next: unknown[] = world.put('k1', 'next');
    for (let i = 0; next.length === 0 && i < 100; i++) world.time.turn();
    expect([outcomes.length, next.length]).toEqual([0, 1]);
    world.time.settle();
    const [outcome] = outcomes;
    if (outcome === undefined || isEtcdError(outcome) || outcome.kind !== 'txn') throw outcome;
    const [, read, deletion] = outcome.responses;
    expect(read).toMatchObject({ kind: 'range', count: KEYS + 1 });
    expect(read?.kind === 'range' && read.kvs.length).toBe(KEYS + 1);
    expect(deletion).toMatchObject({ kind: 'deleteRange', deleted: 1000 });
  });

  it('is refused before it is proposed when its comparisons would hold up all writes', () => {
    const world = filled({ node: { maxRequestBytes: 100_000 } });
    // Values of all keys, again and again: far below the limit of size.
    const compare = Array.from({ length: 120 }, () => compareOf('k', { target: 3 }, 'l'));
    const inner = { compare, success: [putOp('x')] };
    expect(kindsOf(world.submit(PayloadField.txn, txn(inner)))).toEqual([]);
    world.time.settle();
    const { committed } = world.raft;
    const nested = Array.from({ length: 15 }, () => ({
      ...rangeOp(''),
      requestRange: undefined,
      requestTxn: { ...inner, failure: [] },
    }));
    expect(kindsOf(world.submit(PayloadField.txn, txn({ success: nested })))).toEqual([
      'txnTooExpensive',
    ]);
    expect(world.raft.committed).toBe(committed);
  });
});

it('the end of a lease with very many keys takes many turns, too', () => {
  const world = new NodeWorld().start();
  world.submit(PayloadField.leaseGrant, encodeLeaseGrantRequest({ id: LEASE, ttl: 1000 }));
  const ops = Array.from({ length: 1500 }, (_, i) => putOp(`k${i}`, '', { lease: LEASE }));
  for (let i = 0; i < ops.length; i += 100) {
    const command = txnCommand({ success: ops.slice(i, i + 100) });
    if (command.kind === 'txn') world.submit(PayloadField.txn, encodeTxnRequest(command.request));
  }
  world.time.settle();
  world.time.lookMs = APPLY_SLICE_MS;
  const outcomes = world.submit(PayloadField.leaseRevoke, encodeLeaseRevokeRequest({ id: LEASE }));
  turns(world, 5);
  expect([outcomes, countOf(world)]).toEqual([[], 1500]);
  world.time.settle();
  expect([kindsOf(outcomes), countOf(world)]).toEqual([['leaseRevoke'], 0]);
  expect(world.lessor.has(LEASE)).toBe(false);
});
