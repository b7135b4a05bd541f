// Implements a namespace, in which a client sees only the keys under a prefix. Adds the prefix to
// keys in requests, and removes it from keys in responses. etcd: client/v3/namespace.
import { concatBytes, prefixRangeEnd } from '../lib/base/bytes.ts';
import { EtcdError } from '../lib/base/errors.ts';
import type { Event, KeyValue } from '../lib/proto/gen/kv.ts';
import type {
  DeleteRangeRequest,
  DeleteRangeResponse,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  RequestOp,
  ResponseOp,
  TxnRequest,
  TxnResponse,
} from '../lib/proto/gen/rpc.ts';

interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

export class KeySpace {
  readonly #prefix: Uint8Array;
  readonly #end: Uint8Array;

  constructor(prefix: Uint8Array) {
    this.#prefix = prefix;
    this.#end = prefixRangeEnd(prefix);
  }

  // ---- to the cluster

  key(key: Uint8Array): Uint8Array {
    return concatBytes([this.#prefix, key]);
  }

  /** An open end ("\0") becomes the end of the prefix. */
  range<Range extends KeyRange>(range: Range): Range {
    const { key, rangeEnd } = range;
    const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
    const end = rangeEnd.length === 0 ? rangeEnd : isOpen ? this.#end : this.key(rangeEnd);
    return { ...range, key: this.key(key), rangeEnd: end };
  }

  put(request: PutRequest): PutRequest {
    return { ...request, key: this.key(requireKey(request.key)) };
  }

  read(request: RangeRequest): RangeRequest {
    requireKey(request.key);
    return this.range(request);
  }

  delete(request: DeleteRangeRequest): DeleteRangeRequest {
    requireKey(request.key);
    return this.range(request);
  }

  txn(request: TxnRequest): TxnRequest {
    return {
      compare: request.compare.map((compare) => this.range(compare)),
      success: request.success.map((op) => this.#operation(op)),
      failure: request.failure.map((op) => this.#operation(op)),
    };
  }

  #operation(op: RequestOp): RequestOp {
    const { requestRange, requestPut, requestDeleteRange, requestTxn } = op;
    return {
      requestRange: requestRange && this.read(requestRange),
      requestPut: requestPut && this.put(requestPut),
      requestDeleteRange: requestDeleteRange && this.delete(requestDeleteRange),
      requestTxn: requestTxn && this.txn(requestTxn),
    };
  }

  // ---- from the cluster

  keyValue(pair: KeyValue): KeyValue {
    return { ...pair, key: pair.key.subarray(this.#prefix.length) };
  }

  event({ type, kv, prevKv }: Event): Event {
    return { type, kv: kv && this.keyValue(kv), prevKv: prevKv && this.keyValue(prevKv) };
  }

  rangeResponse(response: RangeResponse): RangeResponse {
    return { ...response, kvs: response.kvs.map((pair) => this.keyValue(pair)) };
  }

  putResponse(response: PutResponse): PutResponse {
    const { prevKv } = response;
    return { ...response, prevKv: prevKv && this.keyValue(prevKv) };
  }

  deleteResponse(response: DeleteRangeResponse): DeleteRangeResponse {
    return { ...response, prevKvs: response.prevKvs.map((pair) => this.keyValue(pair)) };
  }

  txnResponse(response: TxnResponse): TxnResponse {
    return { ...response, responses: response.responses.map((op) => this.#result(op)) };
  }

  #result(op: ResponseOp): ResponseOp {
    const { responseRange, responsePut, responseDeleteRange, responseTxn } = op;
    return {
      responseRange: responseRange && this.rangeResponse(responseRange),
      responsePut: responsePut && this.putResponse(responsePut),
      responseDeleteRange: responseDeleteRange && this.deleteResponse(responseDeleteRange),
      responseTxn: responseTxn && this.txnResponse(responseTxn),
    };
  }

  /** The keys of a lease that lie in the namespace. */
  visibleKeys(keys: readonly Uint8Array[]): readonly Uint8Array[] {
    const { length } = this.#prefix;
    return keys
      .filter((key) => this.#prefix.every((byte, index) => key[index] === byte))
      .map((key) => key.subarray(length));
  }
}

/** Once prefixed, an empty key would be accepted, although etcd refuses it. */
function requireKey(key: Uint8Array): Uint8Array {
  if (key.length === 0) throw new EtcdError('emptyKey');
  return key;
}
