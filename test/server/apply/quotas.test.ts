// Quotas at apply: the net effect of transactions, and usage that is measured while keys change.

import { expect, it } from 'vitest';
import { utf8Bytes, utf8Text } from '../../../lib/base/bytes.ts';
import { Prng } from '../../../lib/base/prng.ts';
import {
  ApplyWorld,
  deleteCommand,
  deleteOp,
  putCommand,
  putOp,
  txnCommand,
  txnOp,
} from '../../support/apply-harness.ts';

function setQuota(world, prefix, quota) {
  world.done({
    kind: 'tenantChange',
    request: { quota: { prefix: utf8Bytes(prefix), maxBytes: 0, maxKeys: 0, ...quota } },
  });
}

it('refuses only growth, and credits each deleted key once', () => {
  const world = new ApplyWorld();
  for (const key of ['a1', 'a2', 'b']) world.put(key, 'xxx');
  setQuota(world, 'a', { maxBytes: 6 });
  const txn = (...success) => world.refused(txnCommand({ success }));
  expect(world.refused(putCommand('a1', 'xxxx'))).toBe('quotaExceeded');
  world.put('a1', 'xx');
  expect(txn(deleteOp('a2'), deleteOp('a2', 'c'), txnOp({ success: [putOp('a0', 'xxxx')] }))).toBe(
    'quotaExceeded',
  );
  expect(txn(deleteOp('a2', 'c'), putOp('a0', 'xxx'))).toBe('not refused: txn');
  expect(world.applier.tenants.quotas.all).toMatchObject([{ usedBytes: 9, usedKeys: 2 }]);
});

it.each([1, 2, 3])('counts exactly while nested prefixes are half measured, seed %d', (seed) => {
  const prng = new Prng(seed);
  const world = new ApplyWorld();
  const { quotas } = world.applier.tenants;
  const key = () => `k${prng.below(3000)}`;
  const inSteps = (command) => {
    for (const job = world.applier.inSteps(command, true); !job.step(););
  };
  world.done({ kind: 'leaseGrant', request: { id: 1n, ttl: 10 } });
  for (let i = 0; i < 3000; i++)
    world.put(key(), 'x'.repeat(prng.below(9)), { lease: i % 3 === 0 ? 1n : 0n });
  for (const prefix of ['k1', 'k', 'k12', 'k2']) setQuota(world, prefix, { maxKeys: 1e6 });
  for (let i = 0; i < 40; i++) {
    quotas.measure();
    world.done(deleteCommand(key()));
  }
  inSteps({ kind: 'leaseRevoke', request: { id: 1n } });
  inSteps(deleteCommand('k11', 'k19'));
  expect(quotas.isMeasured).toBe(false);
  for (let i = 0; i < 300; i++) inSteps(putCommand(key(), 'x'.repeat(prng.below(9))));
  for (const { prefix, end, usedBytes, usedKeys } of quotas.all) {
    const rows = world.rows(utf8Text(prefix), utf8Text(end));
    expect([usedKeys, usedBytes]).toEqual([
      rows.length,
      rows.map((row) => row.key + row.value).join('').length,
    ]);
  }
});
