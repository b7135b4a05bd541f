// Goal: nobody has done through the log what they may not do, and everything is refused with etcd's
// errors in its order: the rows "apply" of its table of rights, and every hole that its releases
// mended there. Method: a user with few rights; each command is applied in one go and in steps, and
// the store is compared. A failure means that somebody reads or writes what others guard.

import { describe, expect, it } from 'vitest';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { isEtcdError } from '../../../lib/base/errors.ts';
import { createRequestOp } from '../../../lib/proto/gen/rpc.ts';
import type { Command } from '../../../server/apply/command.ts';
import type { Identity } from '../../../server/auth/types.ts';
import {
  ApplyWorld,
  compareOf,
  deleteCommand,
  deleteOp,
  putCommand,
  putOp,
  rangeOf,
  rangeOp,
  txnCommand,
  txnOp,
} from '../../support/apply-harness.ts';
import { NO_PASSWORD, permissionOf } from '../../support/auth-harness.ts';

const MINE = 1n;
const THEIRS = 2n;
const EMPTY = 3n;

/**
 * alice reads [r, s) and [rw, rx), writes [w, x) and [rw, rx); lease 1 has a key that she may
 * write, lease 2 has one more that she may not.
 */
function guarded(): ApplyWorld {
  const world = new ApplyWorld();
  const { auth, lessor } = world;
  for (const id of [MINE, THEIRS, EMPTY]) lessor.grant(id, 60);
  world.put('w1', '', { lease: MINE });
  world.put('w2', '', { lease: THEIRS });
  world.put('secret', '', { lease: THEIRS });
  auth.addRole('few');
  auth.grantPermission('few', permissionOf('read', 'r', 's'));
  auth.grantPermission('few', permissionOf('write', 'w', 'x'));
  auth.grantPermission('few', permissionOf('readWrite', 'rw', 'rx'));
  for (const name of ['root', 'alice']) auth.addUser(name, NO_PASSWORD, undefined);
  auth.grantRole('root', 'root');
  auth.grantRole('alice', 'few');
  auth.enable();
  return world;
}

/** What comes of it, which is the same in steps. */
function outcomeOf(command: Command, identity?: Identity): string {
  const once = guarded();
  const before = once.store.revision;
  const outcome = once.apply(command, identity);
  const text = isEtcdError(outcome) ? outcome.code : 'done';
  if (isEtcdError(outcome)) expect(once.store.revision).toBe(before);
  if (['put', 'txn', 'deleteRange', 'leaseRevoke'].includes(command.kind)) {
    const stepped = guarded();
    const job = stepped.applier.inSteps(command, true, identity);
    while (!job.step());
    const { outcome: late } = job.applied;
    expect(isEtcdError(late) ? late.code : 'done').toBe(text);
    expect(keysOf(stepped)).toEqual(keysOf(once));
  }
  return text;
}

function keysOf(world: ApplyWorld): string[] {
  world.auth.disable();
  return world.keys('\0');
}

function asAlice(command: Command): string {
  return outcomeOf(command, { name: 'alice', revision: guarded().auth.revision });
}

const revoke = (id: bigint): Command => ({ kind: 'leaseRevoke', request: { id } });

describe('who asks', () => {
  const { revision } = guarded().auth;

  it.each([
    ['nobody', undefined, 'userEmpty'],
    ['a name without a revision', { name: 'root', revision: 0 }, 'userEmpty'],
    ['rights that are out of date', { name: 'root', revision: revision - 1 }, 'authOldRevision'],
    ['a stranger', { name: 'eve', revision }, 'permissionDenied'],
    ['a certificate without a name', { name: '', revision }, 'permissionDenied'],
    ['root', { name: 'root', revision }, 'done'],
    ['a member that is ahead', { name: 'root', revision: revision + 1 }, 'done'],
  ])('%s', (_who, identity, outcome) => {
    expect(outcomeOf(putCommand('secret'), identity)).toBe(outcome);
    expect(outcomeOf(deleteCommand('secret'), identity)).toBe(outcome);
    expect(outcomeOf({ kind: 'range', request: rangeOf('secret') }, identity)).toBe(outcome);
    expect(outcomeOf(txnCommand({ failure: [putOp('secret')] }), identity)).toBe(outcome);
  });

  it('does not matter for what is not about keys', () => {
    expect(outcomeOf({ kind: 'leaseGrant', request: { id: 9n, ttl: 60 } })).toBe('done');
    expect(outcomeOf({ kind: 'compaction', request: { revision: 1, physical: false } })).toBe(
      'done',
    );
    expect(outcomeOf(txnCommand({}))).toBe('done');
  });
});

describe('a put', () => {
  it.each([
    [putCommand('w'), 'done'],
    [putCommand('r'), 'permissionDenied'],
    // What was there is read.
    [putCommand('w1', '', { prevKv: true }), 'permissionDenied'],
    [putCommand('rw', '', { prevKv: true }), 'done'],
    // Keeping the old value or lease shows nothing of it.
    [putCommand('w1', '', { ignoreValue: true }), 'done'],
    [putCommand('w1', '', { ignoreLease: true }), 'done'],
    // The lease decides over all of its keys.
    [putCommand('w', '', { lease: MINE }), 'done'],
    [putCommand('w', '', { lease: EMPTY }), 'done'],
    [putCommand('w', '', { lease: THEIRS }), 'permissionDenied'],
    [putCommand('w', '', { lease: 99n }), 'leaseNotFound'],
  ])('%# is judged by its key, its lease and what it answers', (command, outcome) => {
    expect(asAlice(command)).toBe(outcome);
    if (command.kind !== 'put') return;
    const op = createRequestOp({ requestPut: command.request });
    expect(asAlice(txnCommand({ success: [op] }))).toBe(outcome);
  });

  it('tells of no rights before the key, whatever the lease', () => {
    expect(asAlice(putCommand('secret', '', { lease: 99n }))).toBe('permissionDenied');
    expect(asAlice(putCommand('secret', '', { ignoreValue: true }))).toBe('permissionDenied');
  });
});

describe('a deletion', () => {
  it.each([
    [deleteCommand('w', 'x'), 'done'],
    [deleteCommand('w', 'x\0'), 'permissionDenied'],
    [deleteCommand('w', '\0'), 'permissionDenied'],
    [deleteCommand('w1', '', true), 'permissionDenied'],
    [deleteCommand('w', 'x', true), 'permissionDenied'],
    [deleteCommand('rw', 'rx', true), 'done'],
  ])('%# is judged by its range and what it answers', (command, outcome) => {
    expect(asAlice(command)).toBe(outcome);
    if (command.kind !== 'deleteRange') return;
    const op = createRequestOp({ requestDeleteRange: command.request });
    expect(asAlice(txnCommand({ failure: [op] }))).toBe(outcome);
  });
});

describe('a transaction', () => {
  const never = compareOf('r', { version: 1 });

  it('is judged with both branches, whichever runs', () => {
    const success = [putOp('secret')];
    expect(asAlice(txnCommand({ compare: [never], success }))).toBe('permissionDenied');
    expect(asAlice(txnCommand({ failure: success }))).toBe('permissionDenied');
    expect(asAlice(txnCommand({ compare: [never], success: [putOp('w')] }))).toBe('done');
  });

  it('reads what it compares', () => {
    expect(asAlice(txnCommand({ compare: [compareOf('secret', {})] }))).toBe('permissionDenied');
    expect(asAlice(txnCommand({ compare: [compareOf('r', {}, 's')] }))).toBe('done');
    expect(asAlice(txnCommand({ compare: [compareOf('r', {}, '\0')] }))).toBe('permissionDenied');
  });

  // etcd: CVE-2026-33343, mended in 3.6.9.
  it('is judged with all transactions in it', () => {
    const nested = [
      { success: [putOp('secret')] },
      { failure: [rangeOp('secret')] },
      { success: [deleteOp('secret')] },
      { compare: [compareOf('secret', {})] },
      { success: [txnOp({ failure: [txnOp({ success: [rangeOp('\0', '\0')] })] })] },
      // etcd: mended in 3.6.11.
      { success: [putOp('w1', '', { prevKv: true })] },
      { success: [putOp('w', '', { lease: THEIRS })] },
    ];
    for (const txn of nested) {
      expect(asAlice(txnCommand({ success: [txnOp(txn)] }))).toBe('permissionDenied');
      expect(asAlice(txnCommand({ failure: [txnOp(txn)] }))).toBe('permissionDenied');
    }
    expect(asAlice(txnCommand({ success: [txnOp({ success: [putOp('w')] })] }))).toBe('done');
  });

  it('may hold operations that say nothing', () => {
    expect(asAlice(txnCommand({ success: [createRequestOp()] }))).toBe('done');
  });
});

// etcd: GHSA-xg4h-6gfc-h4m8, mended in 3.6.14: no end is one key, not all that follow.
describe('rights to one key', () => {
  it('are none to a range', () => {
    const world = guarded();
    world.auth.addRole('one');
    world.auth.grantPermission('one', permissionOf('read', 'k'));
    world.auth.addUser('bob', NO_PASSWORD, undefined);
    world.auth.grantRole('bob', 'one');
    const bob = { name: 'bob', revision: world.auth.revision };
    const read = (end: Uint8Array): string => {
      const command: Command = {
        kind: 'range',
        request: { ...rangeOf('k'), rangeEnd: end },
      };
      const outcome = world.apply(command, bob);
      return isEtcdError(outcome) ? outcome.code : 'done';
    };
    expect(read(new Uint8Array(0))).toBe('done');
    expect(read(utf8Bytes('k\0'))).toBe('done');
    expect(read(utf8Bytes('k\0\0'))).toBe('permissionDenied');
    expect(read(utf8Bytes('\0'))).toBe('permissionDenied');
  });
});

describe('the end of a lease', () => {
  it('is for those who may write all of its keys', () => {
    expect(asAlice(revoke(MINE))).toBe('done');
    expect(asAlice(revoke(EMPTY))).toBe('done');
    expect(asAlice(revoke(THEIRS))).toBe('permissionDenied');
    expect(asAlice(revoke(99n))).toBe('leaseNotFound');
    expect(outcomeOf(revoke(MINE))).toBe('userEmpty');
    expect(outcomeOf(revoke(EMPTY))).toBe('done');
  });

  it('is for root however old its identity is', () => {
    expect(outcomeOf(revoke(THEIRS), { name: 'root', revision: 1 })).toBe('done');
    const { revision } = guarded().auth;
    expect(outcomeOf(revoke(MINE), { name: 'alice', revision: revision - 1 })).toBe(
      'authOldRevision',
    );
  });
});

describe('a lease with many keys', () => {
  it('is judged in steps before the first write', () => {
    const world = guarded();
    const id = 7n;
    world.lessor.grant(id, 60);
    world.auth.disable();
    for (let i = 0; i < 3000; i++) world.put(`w${i}`, '', { lease: id });
    world.auth.enable();
    const alice = { name: 'alice', revision: world.auth.revision };
    const command = putCommand('w', 'new', { lease: id });
    const job = world.applier.begin(command, true, alice);
    let steps = 1;
    for (; job?.step() === false; steps++) {
      expect(world.store.current(utf8Bytes('w'))).toBeUndefined();
    }
    expect(steps).toBe(4);
    expect(job?.applied.outcome).toMatchObject({ kind: 'put' });
    expect(world.applier.begin(command, true, { ...alice, name: 'root' })).toBeUndefined();
    expect(world.applier.begin(command, true, alice)).toBeUndefined();
    world.auth.disable();
    expect(world.applier.begin(command, true, undefined)).toBeUndefined();
  });
});
