// What counts as damage, and when a store may be replaced. A failure means that a member replaces a
// store that is whole, or leaves a cluster that needs it.

import { expect, it } from 'vitest';
import { planRepair } from '../../../server/repair/repair-plan.ts';
import { damageOf, lockedError, StoreOpenError } from '../../../server/storage/rocks/errors.ts';
import { StoreFormatError } from '../../../server/storage/rocks/opening/store-format.ts';

it.each([
  [new Error('Corruption: block checksum mismatch in /d/000012.sst'), true],
  [new Error('IO error: While pread offset 0 len 4096: /d/1.sst: Input/output error'), true],
  [new StoreOpenError('unreadable', '/d/CURRENT is damaged'), true],
  [new Error('IO error: No space left on device: While appending to file'), false],
  [new Error('Corruption: IO error: While open a file: /d/1.sst: Permission denied'), false],
  [new Error('Corruption: IO error: While open a file: /d/1.sst: Too many open files'), false],
  [new Error('Corruption: Corrupt or unsupported format_version: 9'), false],
  [new Error('ENOENT: no such file or directory'), false],
  [new Error('the store in /d is missing, and the log starts after index 5'), false],
  [new StoreFormatError('FORMAT names store format 4'), false],
  [lockedError('/d'), false],
])('%s is damage: %s', (cause, isDamage) => {
  const error = new StoreOpenError('unreadable', 'cannot be opened', { cause });
  expect(damageOf(error)).toBe(isDamage ? cause.message : undefined);
});

const store = { appliedIndex: 9, sizeBytes: 100, isLeader: false };
const peer = (id, more = {}) => ({ id, url: '', isVoter: true, isHealthy: true, store, ...more });
const both = [peer(1n), peer(2n, { store: { ...store, isLeader: true } })];

it.each([
  ['the leader is preferred', {}, 2n],
  ['the other is down', { peers: [peer(1n)] }, 'wait'],
  ['the other is damaged', { peers: [peer(1n), peer(2n, { isHealthy: false })] }, 'wait'],
  ['the other is a learner', { peers: [peer(1n), peer(2n, { isVoter: false })] }, 'wait'],
  ['two of four are no quorum', { voterCount: 4 }, 'wait'],
  ['any peer will do', { peers: [peer(1n)], mode: 'any-peer' }, 1n],
  ['one is Go etcd', { peers: [peer(1n, { store: undefined }), peer(2n)] }, 2n],
  ['both are Go etcd', { peers: [1n, 2n].map((id) => peer(id, { store: undefined })) }, 'refuse'],
  ['it cannot run, and one peer is up', { peers: [peer(1n)], isDown: true, isVoter: true }, 1n],
  ['a learner cannot run, and one peer is up', { peers: [peer(1n)], isDown: true }, 'wait'],
  [
    'the leader is corrupt',
    { peers: [peer(1n), { ...both[1], isCorrupt: true }], mode: 'any-peer' },
    1n,
  ],
  [
    'the only peer is corrupt',
    { peers: [peer(1n, { isCorrupt: true })], mode: 'any-peer' },
    'wait',
  ],
  ['an attempt has just failed', { failures: 1, failedMs: 5 }, 'wait'],
  ['the disk is full', { freeBytes: 100 }, 'wait'],
  ['it was removed', { isRemoved: true }, 'refuse'],
  ['it is alone', { hasPeers: false }, 'refuse'],
  ['repair is off', { mode: 'off' }, 'refuse'],
  ['five attempts today', { attemptsMs: [1, 2, 3, 4, 5] }, 'refuse'],
  ['five attempts yesterday', { attemptsMs: [1, 2, 3, 4, 5], nowMs: 1e8 }, 2n],
])('plans a repair when %s', (_, change, expected) => {
  const facts = {
    ...{ mode: 'quorum', hasPeers: true, attemptsMs: [], nowMs: 10, freeBytes: 1000 },
    ...{ voterCount: 3, isRemoved: false, peers: both, ...change },
  };
  const plan = planRepair(facts, facts, facts.freeBytes);
  expect(plan.source?.id ?? plan.kind).toBe(expected);
});
