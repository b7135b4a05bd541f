// Goal: many small intervals in one transaction do not add up to a long step. Method: count the
// keys that each step reads and deletes. A failure means a transaction that stalls every member.

import { expect, it } from 'vitest';
import { KeyWriter } from '../../../server/apply/key-writer.ts';
import { DELETE_SLICE_KEYS } from '../../../server/apply/limits.ts';
import { applyTxnInSteps } from '../../../server/apply/txn-steps.ts';
import { utf8Bytes } from '../../../server/base/bytes.ts';
import { Lessor } from '../../../server/lease/lessor.ts';
import {
  createDeleteRangeRequest,
  createRangeRequest,
  createRequestOp,
  createTxnRequest,
} from '../../../server/proto/gen/rpc.ts';
import { MemoryBackend } from '../../support/memory-backend.ts';
import { openStore, put } from '../../support/mvcc-harness.ts';

it('reads or deletes one interval a step', () => {
  const backend = new MemoryBackend();
  const store = openStore(backend);
  const success = [...'abcde'].flatMap((prefix) => {
    for (let i = 0; i < DELETE_SLICE_KEYS; i++) put(store, `${prefix}/${i}`, 'v');
    const interval = { key: utf8Bytes(`${prefix}/`), rangeEnd: utf8Bytes(`${prefix}0`) };
    return [
      createRequestOp({ requestRange: createRangeRequest(interval) }),
      createRequestOp({ requestDeleteRange: createDeleteRangeRequest(interval) }),
    ];
  });
  const writer = new KeyWriter(
    store,
    new Lessor(backend, { minTtlSeconds: 2, checkpoints: false }),
  );
  const steps = applyTxnInSteps(store, writer, createTxnRequest({ success }), true);
  const visited = (): number =>
    store.stats.deletes + store.stats.cacheHits + store.stats.cacheMisses;
  for (let isDone = false; !isDone; ) {
    const before = visited();
    isDone = steps.next().done === true;
    expect(visited() - before).toBeLessThanOrEqual(DELETE_SLICE_KEYS);
  }
  expect(visited()).toBe(success.length * DELETE_SLICE_KEYS);
});
