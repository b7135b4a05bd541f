// The proxy's KV service. It forwards calls and applies the namespace, if any. Only serializable
// ranges may be served from the cache. etcd: server/proxy/grpcproxy/kv.go.

import type { KeySpace } from '../../../client/key-space.ts';
import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import {
  createRequestOp,
  createTxnResponse,
  decodeCompactionRequest,
  decodeDeleteRangeRequest,
  decodeDeleteRangeResponse,
  decodePutRequest,
  decodePutResponse,
  decodeRangeRequest,
  decodeRangeResponse,
  decodeRangeStreamResponse,
  decodeTxnRequest,
  decodeTxnResponse,
  encodeDeleteRangeRequest,
  encodeDeleteRangeResponse,
  encodePutRequest,
  encodePutResponse,
  encodeRangeRequest,
  encodeRangeResponse,
  encodeRangeStreamResponse,
  encodeTxnRequest,
  encodeTxnResponse,
  type RangeRequest,
  type RequestOp,
  type TxnRequest,
  type TxnResponse,
} from '../../../lib/proto/gen/rpc.ts';
import type { ServiceTable, UnaryCall } from '../../rpc/grpc/types.ts';
import type { Leasing } from './leasing.ts';
import type { ProxyMetrics } from './metrics.ts';
import type { OrderedReads } from './ordered-reads.ts';
import type { RangeCache } from './range-cache.ts';
import type { KeyRange } from './range-index.ts';
import type { ReadTurns } from './read-turns.ts';
import { streaming } from './relay.ts';
import { tokenOf, type Upstream, unaryHandler } from './upstream.ts';

export interface KvProxyDeps {
  readonly upstream: Upstream;
  readonly clock: Clock;
  readonly cache: RangeCache;
  readonly turns: ReadTurns;
  readonly metrics: ProxyMetrics;
  /** Absent: clients see all keys. */
  readonly keySpace: KeySpace | undefined;
  /** If set, handles serializable reads instead of the cache. */
  readonly ordered: OrderedReads | undefined;
  /** If set, frequently read keys are leased and served locally. */
  readonly leasing: Leasing | undefined;
}

export function createKvProxy(deps: KvProxyDeps): ServiceTable {
  const { upstream, keySpace } = deps;
  return {
    '/etcdserverpb.KV/Range': unaryHandler((call, message) => range(deps, call, message)),
    '/etcdserverpb.KV/RangeStream':
      keySpace === undefined
        ? streaming(upstream)
        : streaming(
            upstream,
            (message) => encodeRangeRequest(keySpace.read(decodeRangeRequest(message))),
            (message) => visiblePart(keySpace, message),
          ),
    '/etcdserverpb.KV/Put': unaryHandler((call, message) => put(deps, call, message)),
    '/etcdserverpb.KV/DeleteRange': unaryHandler((call, message) =>
      deleteRange(deps, call, message),
    ),
    '/etcdserverpb.KV/Txn': unaryHandler((call, message) => txn(deps, call, message)),
    '/etcdserverpb.KV/Compact': unaryHandler(async (call, message) => {
      const answer = await upstream.unary(call, message);
      deps.cache.compact(decodeCompactionRequest(message).revision);
      return answer;
    }),
  };
}

async function range(deps: KvProxyDeps, call: UnaryCall, given: Uint8Array): Promise<Uint8Array> {
  const { cache, clock, keySpace, metrics, ordered } = deps;
  let request = decodeRangeRequest(given);
  let message = given;
  if (keySpace !== undefined) {
    request = keySpace.read(request);
    message = encodeRangeRequest(request);
  }
  const token = tokenOf(call);
  if (request.serializable && ordered === undefined) {
    const known = cache.get(request, token, clock.monotonicMs());
    if (known !== undefined) {
      metrics.cacheHits.inc();
      return known;
    }
    metrics.cacheMisses.inc();
  }
  const read = cache.begin(request, token);
  let answer: Uint8Array | undefined;
  try {
    const bytes = await readRange(deps, call, request, message);
    answer =
      keySpace === undefined
        ? bytes
        : encodeRangeResponse(keySpace.rangeResponse(decodeRangeResponse(bytes)));
    return answer;
  } finally {
    cache.end(read, answer, clock.monotonicMs());
    metrics.cacheKeys.set(cache.size);
  }
}

async function readRange(
  { leasing, ordered, turns, upstream }: KvProxyDeps,
  call: UnaryCall,
  request: RangeRequest,
  message: Uint8Array,
): Promise<Uint8Array> {
  const leased = request.serializable ? undefined : await leasing?.read(call, request);
  if (leased !== undefined) return leased;
  const read = (): Promise<Uint8Array> =>
    ordered?.read(call, request) ?? upstream.unary(call, message);
  const isSmall = request.rangeEnd.length === 0 || request.countOnly;
  return await (isSmall ? read() : turns.take(call, read));
}

async function put(deps: KvProxyDeps, call: UnaryCall, given: Uint8Array): Promise<Uint8Array> {
  const { keySpace } = deps;
  const request = decodePutRequest(given);
  const changed = keySpace === undefined ? request : keySpace.put(request);
  const message = keySpace === undefined ? given : encodePutRequest(changed);
  const operation = createRequestOp({ requestPut: changed });
  const answer = await write(deps, call, { message, operation, touched: writtenBy(operation) });
  if (keySpace === undefined) return answer;
  return encodePutResponse(keySpace.putResponse(decodePutResponse(answer)));
}

async function deleteRange(
  deps: KvProxyDeps,
  call: UnaryCall,
  given: Uint8Array,
): Promise<Uint8Array> {
  const { keySpace } = deps;
  const request = decodeDeleteRangeRequest(given);
  const changed = keySpace === undefined ? request : keySpace.delete(request);
  const message = keySpace === undefined ? given : encodeDeleteRangeRequest(changed);
  const operation = createRequestOp({ requestDeleteRange: changed });
  const answer = await write(deps, call, { message, operation, touched: [changed] });
  if (keySpace === undefined) return answer;
  return encodeDeleteRangeResponse(keySpace.deleteResponse(decodeDeleteRangeResponse(answer)));
}

async function txn(deps: KvProxyDeps, call: UnaryCall, given: Uint8Array): Promise<Uint8Array> {
  const { keySpace } = deps;
  const request = decodeTxnRequest(given);
  const changed = keySpace === undefined ? request : keySpace.txn(request);
  const message = keySpace === undefined ? given : encodeTxnRequest(changed);
  const operation = createRequestOp({ requestTxn: changed });
  const answer = await write(deps, call, { message, operation, touched: touchedBy(changed) });
  if (keySpace === undefined) return answer;
  return encodeTxnResponse(keySpace.txnResponse(decodeTxnResponse(answer)));
}

interface Write {
  readonly message: Uint8Array;
  /** The same write as a transaction operation. */
  readonly operation: RequestOp;
  /** The ranges to invalidate in the cache. */
  readonly touched: readonly KeyRange[];
}

/** Invalidates on failure too, because a write whose response is lost may have been applied. */
async function write(
  { cache, leasing, metrics, upstream }: KvProxyDeps,
  call: UnaryCall,
  { message, operation, touched }: Write,
): Promise<Uint8Array> {
  try {
    const ranges = leasing === undefined ? [] : writtenBy(operation);
    if (leasing === undefined || ranges.length === 0) return await upstream.unary(call, message);
    return answerOf(await leasing.write(call, ranges, operation));
  } finally {
    for (const range of touched) cache.invalidate(range);
    metrics.cacheKeys.set(cache.size);
  }
}

/** Unwraps the response to a transaction's only operation. */
function answerOf({ header, responses: [response] }: TxnResponse): Uint8Array {
  const { responsePut, responseDeleteRange, responseTxn } = response ?? {};
  if (responsePut !== undefined) return encodePutResponse({ ...responsePut, header });
  if (responseDeleteRange !== undefined) {
    return encodeDeleteRangeResponse({ ...responseDeleteRange, header });
  }
  return encodeTxnResponse({ ...createTxnResponse(responseTxn), header });
}

/**
 * The ranges that either branch may write, plus the compared ranges: a comparison may reveal a
 * change that the cache has not seen.
 */
function touchedBy(request: TxnRequest): readonly KeyRange[] {
  const { compare, success, failure } = request;
  const inner = [...success, ...failure].flatMap(({ requestTxn }) =>
    requestTxn === undefined ? [] : touchedBy(requestTxn),
  );
  const written = writtenBy(createRequestOp({ requestTxn: request }));
  return [...compare, ...inner, ...written];
}

function writtenBy({ requestPut, requestDeleteRange, requestTxn }: RequestOp): readonly KeyRange[] {
  if (requestPut !== undefined) return [{ key: requestPut.key, rangeEnd: EMPTY_BYTES }];
  if (requestDeleteRange !== undefined) return [requestDeleteRange];
  return [...(requestTxn?.success ?? []), ...(requestTxn?.failure ?? [])].flatMap(writtenBy);
}

function visiblePart(keySpace: KeySpace, message: Uint8Array): Uint8Array {
  const { rangeResponse } = decodeRangeStreamResponse(message);
  return encodeRangeStreamResponse({
    rangeResponse: rangeResponse && keySpace.rangeResponse(rangeResponse),
  });
}
