// Goal: a transaction is judged by as many operations as it has. Method: random nested ones,
// counted from their bytes and from what they were made of. A failure means that large ones are
// refused, or hold up a member.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import {
  createCompare,
  createPutRequest,
  createRequestOp,
  createTxnRequest,
  encodeTxnRequest,
  type RequestOp,
  type TxnRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { hasMoreOps } from '../../../server/rpc/txn-size.ts';

const put: RequestOp = createRequestOp({
  requestPut: createPutRequest({ key: utf8Bytes('key'), value: utf8Bytes('value') }),
});

const { txn } = fc.letrec<{ txn: TxnRequest; op: RequestOp }>((tie) => ({
  txn: fc
    .record({
      compare: fc.array(fc.constant(createCompare({ key: utf8Bytes('key') })), { maxLength: 3 }),
      success: fc.array(tie('op'), { maxLength: 4 }),
      failure: fc.array(tie('op'), { maxLength: 4 }),
    })
    .map(createTxnRequest),
  op: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(put, createRequestOp({})),
    tie('txn').map((requestTxn) => createRequestOp({ requestTxn })),
  ),
}));

function countOf({ compare, success, failure }: TxnRequest): number {
  const nested = [...success, ...failure].flatMap(({ requestTxn }) => requestTxn ?? []);
  const inner = nested.reduce((count, request) => count + countOf(request), 0);
  return compare.length + success.length + failure.length + inner;
}

test('operations are counted on all levels', async () => {
  await fc.assert(
    fc.property(txn, (request) => {
      const bytes = encodeTxnRequest(request);
      const count = countOf(request);
      expect(hasMoreOps(bytes, count)).toBe(false);
      if (count > 0) expect(hasMoreOps(bytes, count - 1)).toBe(true);
    }),
    { numRuns: 500 },
  );
});
