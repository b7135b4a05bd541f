// Requests that may cost a server much more than the client that sends them: those that once
// did, by name, and random ones in the same manner, all below the limits of size and operations.

import { Prng } from '../../lib/base/prng.ts';
import {
  type Compare,
  createCompare,
  createDeleteRangeRequest,
  createPutRequest,
  createRangeRequest,
  createRequestOp,
  createTxnRequest,
  type RangeRequest,
  type RequestOp,
} from '../../lib/proto/gen/rpc.ts';
import type { EtcdCalls } from '../support/etcd-calls.ts';

export interface CostlyRequest {
  readonly name: string;
  readonly run: (calls: EtcdCalls) => Promise<unknown>;
  /** Keys are missing afterwards. */
  readonly isDestructive: boolean;
}

const FROM_START = Buffer.from('k');
const TO_END = Buffer.from('l');
const OPS_MAX = 128;
/** Calls that fill the store at the same time. */
const WRITERS = 8;

export const keyOf = (i: number): Buffer => Buffer.from(`k${String(i).padStart(8, '0')}`);

const rangeOp = (more: Partial<RangeRequest>): RequestOp =>
  createRequestOp({
    requestRange: createRangeRequest({ key: FROM_START, rangeEnd: TO_END, ...more }),
  });

const putOp = (key: Buffer, value = Buffer.alloc(0), lease = 0n): RequestOp =>
  createRequestOp({ requestPut: createPutRequest({ key, value, lease }) });

const txn = (
  name: string,
  success: RequestOp[],
  compare: Compare[] = [],
  isDestructive = false,
): CostlyRequest => ({
  name,
  run: (calls) => calls.txn(createTxnRequest({ compare, success, failure: success })),
  isDestructive,
});

/** Puts the keys that are not there, all with one lease. */
export async function fill(calls: EtcdCalls, keys: number, valueBytes: number): Promise<bigint> {
  const { id } = await calls.leaseGrant(100_000);
  const prng = new Prng(keys);
  let next = 0;
  const write = async (): Promise<void> => {
    while (next < keys) {
      const from = next;
      next += OPS_MAX;
      const ops: RequestOp[] = [];
      for (let i = from; i < Math.min(keys, next); i++) {
        const value = Buffer.alloc(valueBytes, String(prng.next()));
        ops.push(putOp(keyOf((i * 7919) % keys), value, id));
      }
      await calls.txn(createTxnRequest({ success: ops }));
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
  lastLease = id;
  return id;
}

/** The lease that all keys hang on. */
let lastLease = 0n;

const put = putOp(Buffer.from('written'));
const many = (count: number, op: (i: number) => RequestOp): RequestOp[] =>
  Array.from({ length: count }, (_, i) => op(i));

/** A transaction that holds others, as wide and as deep as is allowed. */
function nested(levels: number, width: number, op: (i: number) => RequestOp): RequestOp[] {
  let count = 0;
  const level = (depth: number): RequestOp[] =>
    many(width, () =>
      depth === 0
        ? op(count++)
        : createRequestOp({ requestTxn: createTxnRequest({ success: level(depth - 1) }) }),
    );
  return level(levels);
}

export function namedRequests(keys: number): CostlyRequest[] {
  const sorted = { sortOrder: 1, sortTarget: 3, limit: 1 };
  const half = keyOf(Math.floor(keys / 2));
  const compareAll = (more: Partial<Compare>): Compare =>
    createCompare({ key: FROM_START, rangeEnd: TO_END, ...more });
  return [
    txn('a put and 127 equal sorted ranges', [put, ...many(127, () => rangeOp(sorted))]),
    txn('a put and 127 different sorted ranges', [
      put,
      ...many(127, (i) => rangeOp({ ...sorted, key: keyOf(i) })),
    ]),
    txn('a put and a range sorted by value', [put, rangeOp({ ...sorted, sortTarget: 4 })]),
    txn('a put and all keys', [put, rangeOp({})]),
    txn('all keys, 127 times', [put, ...many(127, () => rangeOp({}))]),
    txn('a comparison of all versions', [put], [compareAll({ target: 0, result: 1, version: 0 })]),
    txn(
      '127 comparisons of all values',
      [put],
      many(127, () => put).map(() => compareAll({ target: 3, result: 3, value: Buffer.from('x') })),
    ),
    txn(
      '20,000 nested puts',
      nested(2, 27, (i) => putOp(Buffer.from(`n${i}`))),
    ),
    txn('20,000 nested ranges', [put, ...nested(2, 26, () => rangeOp({ ...sorted, limit: 1 }))]),
    {
      name: 'half of the keys deleted',
      run: (calls) =>
        calls.deleteRange(createDeleteRangeRequest({ key: FROM_START, rangeEnd: half })),
      isDestructive: false,
    },
    {
      name: 'the other half deleted, with what was there',
      run: (calls) =>
        calls.deleteRange(
          createDeleteRangeRequest({ key: FROM_START, rangeEnd: TO_END, prevKv: true }),
        ),
      isDestructive: true,
    },
    { name: 'a lease revoked', run: (calls) => calls.leaseRevoke(lastLease), isDestructive: true },
    {
      name: 'all keys deleted beside a watcher',
      run: async (calls) => {
        let events = 0;
        await new Promise<void>((done, fail) => {
          const take = (response: { readonly events: readonly unknown[] }): void => {
            events += response.events.length;
            if (events === 0) {
              const request = createDeleteRangeRequest({ key: FROM_START, rangeEnd: TO_END });
              calls.deleteRange(request).catch(fail);
            }
            if (events >= keys) done();
          };
          calls.watch({ key: FROM_START, rangeEnd: TO_END }, take, () => fail(new Error('ended')));
        });
      },
      isDestructive: true,
    },
    {
      name: 'the keys of a lease',
      run: (calls) => calls.leaseTimeToLive(lastLease),
      isDestructive: false,
    },
    {
      name: 'all keys, read',
      run: (calls) => calls.range(createRangeRequest({ key: FROM_START, rangeEnd: TO_END })),
      isDestructive: false,
    },
  ];
}

/** One that depends on the seed alone. */
export function randomRequest(keys: number, seed: number): CostlyRequest {
  const prng = new Prng(seed);
  const below = (limit: number): number => prng.next() % limit;
  const interval = (): { key: Buffer; rangeEnd: Buffer } => ({
    key: keyOf(below(keys)),
    rangeEnd: [TO_END, keyOf(below(keys)), Buffer.from([0])][below(3)] as Buffer,
  });
  const range = (): RequestOp =>
    rangeOp({
      ...(below(2) === 0 ? {} : interval()),
      sortOrder: below(3),
      sortTarget: below(5),
      limit: [0, 1, 10, 5000][below(4)] as number,
      keysOnly: below(2) === 0,
      countOnly: below(6) === 0,
      revision: below(5) === 0 ? 2 + below(500) : 0,
      minModRevision: below(5) === 0 ? below(1000) : 0,
    });
  const deletion = (): RequestOp => {
    const from = below(keys);
    const rangeEnd = keyOf(from + below(keys - from) / 8);
    return createRequestOp({
      requestDeleteRange: createDeleteRangeRequest({
        ...{ key: keyOf(from), rangeEnd, prevKv: below(2) === 0 },
      }),
    });
  };
  const compare = (): Compare =>
    createCompare({ ...interval(), target: below(5), result: below(4), version: below(3) });
  const kinds = [range, range, range, () => putOp(Buffer.from(`w${below(1e6)}`)), deletion];
  const op = (): RequestOp => (kinds[below(kinds.length)] as () => RequestOp)();
  const ops = many(1 + below(below(3) === 0 ? 127 : 8), op);
  const isDeleting = ops.some((one) => one.requestDeleteRange !== undefined);
  const name = `seed ${seed}: ${ops.length} operations${isDeleting ? ' that delete' : ''}`;
  return txn(name, ops, many(below(4), () => put).map(compare), isDeleting);
}
