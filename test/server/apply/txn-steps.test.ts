// Goal: many small intervals in one transaction do not add up to a long step. Method: count the
// keys that each step reads and deletes. A failure means a transaction that stalls every member.

import { expect, it } from 'vitest';
import { must } from '../../../lib/base/assert.ts';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import {
  createDeleteRangeRequest,
  createPutRequest,
  createRangeRequest,
  createRequestOp,
  createTxnRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { ApplyJob } from '../../../server/apply/apply-job.ts';
import { commandRows, isPlainTxn } from '../../../server/apply/command-rows.ts';
import { KeyWriter } from '../../../server/apply/key-writer.ts';
import {
  APPLY_ROWS_MAX,
  DELETE_SLICE_KEYS,
  READ_SLICE_VALUES,
} from '../../../server/apply/limits.ts';
import { applyTxnInSteps } from '../../../server/apply/txn-steps.ts';
import { Lessor } from '../../../server/lease/lessor.ts';
import { SimBackend } from '../../sim/sim-backend.ts';
import { openStore, put } from '../../support/mvcc-harness.ts';

it('reads or deletes one interval a step', () => {
  const backend = new SimBackend();
  const store = openStore(backend);
  const success = [...'abcde'].flatMap((prefix) => {
    for (let i = 0; i < DELETE_SLICE_KEYS; i++) put(store, `${prefix}/${i}`, 'v');
    const interval = { key: utf8Bytes(`${prefix}/`), rangeEnd: utf8Bytes(`${prefix}0`) };
    return [
      createRequestOp({
        requestRange: createRangeRequest({ ...interval, limit: READ_SLICE_VALUES }),
      }),
      createRequestOp({ requestDeleteRange: createDeleteRangeRequest(interval) }),
    ];
  });
  const writer = new KeyWriter(
    store,
    new Lessor(backend, { minTtlSeconds: 2, checkpoints: false }),
  );
  const steps = applyTxnInSteps(store, writer, createTxnRequest({ success }), true);
  const liveBefore = store.index.liveCount;
  const visited = (): number =>
    liveBefore - store.index.liveCount + store.stats.cacheHits + store.stats.cacheMisses;
  for (let isDone = false; !isDone;) {
    const before = visited();
    isDone = steps.next().done === true;
    expect(visited() - before).toBeLessThanOrEqual(DELETE_SLICE_KEYS);
  }
  expect(visited()).toBe((success.length / 2) * (READ_SLICE_VALUES + DELETE_SLICE_KEYS));
});

it('loads few values a step, as they may be large', () => {
  const backend = new SimBackend();
  const store = openStore(backend);
  const count = 10 * READ_SLICE_VALUES;
  for (let i = 0; i < count; i++) put(store, `a/${i}`, 'v');
  const interval = { key: utf8Bytes('a/'), rangeEnd: utf8Bytes('a0') };
  const success = [
    createRequestOp({ requestRange: createRangeRequest(interval) }),
    createRequestOp({
      requestDeleteRange: createDeleteRangeRequest({ ...interval, prevKv: true }),
    }),
  ];
  const request = createTxnRequest({ success });
  const lessor = new Lessor(backend, { minTtlSeconds: 2, checkpoints: false });
  const steps = applyTxnInSteps(store, new KeyWriter(store, lessor), request, true);
  const loaded = (): number => store.stats.cacheHits + store.stats.cacheMisses;
  const checked = <T>(step: () => T): T => {
    const before = loaded();
    const result = step();
    expect(loaded() - before).toBeLessThanOrEqual(READ_SLICE_VALUES);
    return result;
  };
  const job = new ApplyJob(store, steps);
  while (!checked(() => job.step()));
  const answer = must(job.applied.response, 'the ranges are read afterwards');
  while (checked(() => answer.step()) === undefined);
  expect(loaded()).toBeGreaterThanOrEqual(count);
});

it.each([
  ['reads', { requestRange: createRangeRequest({ key: utf8Bytes('a') }) }, true],
  ['puts with previous values', { requestPut: createPutRequest({ prevKv: true }) }, true],
  ['puts', { requestPut: createPutRequest({}) }, false],
])('has steps for a hundred single keys only where they load values: %s', (_name, op, hasSteps) => {
  const backend = new SimBackend();
  const lessor = new Lessor(backend, { minTtlSeconds: 2, checkpoints: false });
  const request = createTxnRequest({ success: Array(100).fill(createRequestOp(op)) });
  const rows = commandRows(openStore(backend), lessor, { kind: 'txn', request }, true);
  expect(!isPlainTxn(request) && rows > APPLY_ROWS_MAX).toBe(hasSteps);
});
