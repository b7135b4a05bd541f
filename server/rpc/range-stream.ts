// KV.RangeStream: sends a range in chunks of about the maximum message size, all at the first
// chunk's revision. Concatenated, they equal the Range response. etcd:
// server/etcdserver/v3_server.go rangeStream.

import { copyBytes } from '../../lib/base/bytes.ts';
import { type EtcdError, GrpcStatus, isEtcdError } from '../../lib/base/errors.ts';
import { STEP_BYTES } from '../../lib/base/limits.ts';
import { decodeKeyValue } from '../../lib/proto/gen/kv.ts';
import { decodeRangeRequest, type RangeRequest } from '../../lib/proto/gen/rpc.ts';
import { hasRevisionFilters, isIndexOrder } from '../../lib/proto/range-request.ts';
import { sizeUint32, writeUint32 } from '../../lib/proto/writer.ts';
import type { LoadedRange, RangeResult } from '../apply/result.ts';
import type { Identity } from '../auth/types.ts';
import type { Proposer } from '../node/api.ts';
import type { ReadCaller } from '../node/read/sliced-reads.ts';
import { type CallAccess, readerOf, refusalAfterRead } from './access.ts';
import type {
  MessageEncoder,
  SendingCall,
  ServerStreamCall,
  ServerStreamListener,
} from './grpc/types.ts';
import { checkRange } from './kv-checks.ts';
import { createRangeEncoder, type HeaderEncoder } from './kv-responses.ts';
import { fieldHead, hasLargeRows, rangePieces } from './response-pieces.ts';
import { failCall, failWith } from './status.ts';

/**
 * Keys in one part of a streamed range: more would hold the event loop. A part of tiny keys is then
 * smaller than it might be.
 */
const CHUNK_KEYS_MAX = 5000;

/** etcd: initialStreamChunkLimit. */
const FIRST_CHUNK_KEYS = 10;

export interface RangeStreamDeps {
  readonly proposer: Proposer;
  readonly access: CallAccess;
  readonly reader: {
    /** Gives up when its caller is finished. */
    range(
      request: RangeRequest,
      done: (result: RangeResult | EtcdError) => void,
      askedMs: number | undefined,
      caller: ReadCaller,
    ): void;
    /** Reads a small part of a range, without a total. */
    chunk(request: RangeRequest, caller?: ReadCaller): LoadedRange | EtcdError;
    inTurn(read: () => void, caller?: ReadCaller): void;
  };
  readonly header: HeaderEncoder;
  readonly chunkBytes: number;
}

/** Only the last chunk has a header. */
const NO_HEADER: HeaderEncoder = {
  sizeBytes: () => 0,
  write: (_revision, _out, offset) => offset,
};

const middleEncoder = chunkEncoder(NO_HEADER);

/** A RangeResponse as the one field of a RangeStreamResponse. */
function chunkEncoder(header: HeaderEncoder): MessageEncoder<RangeResult> {
  const inner = createRangeEncoder(header);
  return {
    sizeBytes: (result) => {
      const size = inner.sizeBytes(result);
      return 1 + sizeUint32(size) + size;
    },
    write: (result, out, offset) => {
      out[offset] = 0x0a;
      return inner.write(result, out, writeUint32(inner.sizeBytes(result), out, offset + 1));
    },
    // Large rows go to the connection as they are, which saves a copy of the chunk.
    pieces: (result) => {
      const sizeBytes = inner.sizeBytes(result);
      if (!hasLargeRows(result, sizeBytes)) return undefined;
      return [fieldHead(0x0a, sizeBytes), ...rangePieces(header, result)].values();
    },
  };
}

export function streamRange(deps: RangeStreamDeps, call: ServerStreamCall): void {
  try {
    const request = decodeRangeRequest(copyBytes(call.message));
    const refusal = checkRange(request);
    if (refusal !== undefined) failWith(call, refusal);
    else if (!isIndexOrder(request)) refuse(call, 'custom sort orders');
    else if (hasRevisionFilters(request)) refuse(call, 'revision filters');
    else start(deps, call, request);
  } catch (error) {
    failCall(call, error);
  }
}

function refuse(call: ServerStreamCall, what: string): void {
  call.fail(GrpcStatus.unimplemented, `RangeStream does not support ${what}`);
}

function start(deps: RangeStreamDeps, call: ServerStreamCall, request: RangeRequest): void {
  const stream = new RangeStream(deps, call, request);
  if (request.serializable) {
    stream.begin();
    return;
  }
  deps.proposer.readIndex({
    caller: call,
    onReadable: (error) => {
      if (error !== undefined) failCall(call, error);
      else stream.begin();
    },
  });
}

class RangeStream implements ServerStreamListener {
  readonly #deps: RangeStreamDeps;
  readonly #call: ServerStreamCall;
  readonly #lastEncoder: MessageEncoder<RangeResult>;
  readonly #limit: number;
  #request: RangeRequest;
  #chunkKeys = FIRST_CHUNK_KEYS;
  /** The number of keys that fill one step, estimated from the last chunk. */
  #stepKeys = FIRST_CHUNK_KEYS;
  #sentKeys = 0;
  #headerRevision = 0;
  /** Waiting for memory or for the read scheduler. */
  #isWaiting = false;
  /** The caller, while authentication is enabled. */
  #identity: Identity | undefined = undefined;

  constructor(deps: RangeStreamDeps, call: ServerStreamCall, request: RangeRequest) {
    this.#deps = deps;
    this.#call = call;
    this.#lastEncoder = chunkEncoder(deps.header);
    this.#limit = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
    this.#request = request;
    call.listener = this;
  }

  onDrain(_call: SendingCall): void {
    if (!this.#isWaiting) this.next();
  }

  onCancelled(): void {
    // Nothing to release. The next chunk is never read.
  }

  begin(): void {
    const { access } = this.#deps;
    if (access.rules.isEnabled) {
      const caller = readerOf(access, this.#call, this.#request);
      if (isEtcdError(caller)) {
        failCall(this.#call, caller);
        return;
      }
      this.#identity = caller;
    }
    this.next();
  }

  /** Sends one chunk per turn, so that a fast client cannot block the event loop. */
  next(): void {
    if (this.#request.countOnly) {
      this.#count();
      return;
    }
    this.#isWaiting = true;
    this.#deps.reader.inTurn(() => this.#sendChunk(), this.#call);
  }

  readonly #onRoom = (): void => this.next();

  /** Sends the next chunk. The first is read without a reservation, since it may be short. */
  #sendChunk(): void {
    const call = this.#call;
    if (call.finished || (this.#sentKeys > 0 && !call.reserve(STEP_BYTES, this.#onRoom))) return;
    // etcd checks this only at the end, after sending rows that the caller may no longer read.
    const result = refusalAfterRead(this.#deps.access, this.#identity) ?? this.#read();
    if (isEtcdError(result)) {
      failCall(call, result);
    } else if (call.reserve(middleEncoder.sizeBytes(result), this.#onRoom)) {
      this.#isWaiting = false;
      // Sending may have triggered onDrain, which already scheduled the next chunk.
      if (this.#send(result) && !this.#isWaiting) this.next();
    }
  }

  #count(): void {
    this.#readRange(this.#request, (result) =>
      this.#sendLast(result, result.count, result.revision),
    );
  }

  #readRange(request: RangeRequest, done: (result: RangeResult) => void): void {
    const finish = (outcome: RangeResult | EtcdError): void => {
      const result = refusalAfterRead(this.#deps.access, this.#identity) ?? outcome;
      if (isEtcdError(result)) failCall(this.#call, result);
      else done(result);
    };
    this.#deps.reader.range(request, finish, undefined, this.#call);
  }

  #read(): LoadedRange | EtcdError {
    if (this.#call.spareBytes < Infinity)
      this.#chunkKeys = Math.min(this.#chunkKeys, this.#stepKeys);
    const limit = Math.min(this.#chunkKeys, this.#limit - this.#sentKeys);
    return this.#deps.reader.chunk({ ...this.#request, limit }, this.#call);
  }

  /** False when the stream ended or the client has to catch up first. */
  #send(result: LoadedRange): boolean {
    if (this.#headerRevision === 0) this.#headerRevision = result.revision;
    this.#sentKeys += result.kvs.length;
    if (!result.more || this.#sentKeys >= this.#limit) {
      this.#finish(result);
      return false;
    }
    this.#advance(result);
    return this.#call.send(middleEncoder, { ...result, more: false, count: 0 });
  }

  /** The last chunk carries the count of the whole range, including keys beyond the limit. */
  #finish(result: LoadedRange): void {
    if (!result.more) {
      this.#sendLast(result, this.#sentKeys, this.#headerRevision);
      return;
    }
    this.#advance(result);
    const rest = { ...this.#request, limit: 0, countOnly: true };
    this.#readRange(rest, (counted) =>
      this.#sendLast(result, this.#sentKeys + counted.count, this.#headerRevision),
    );
  }

  #sendLast(result: RangeResult, count: number, revision: number): void {
    this.#call.send(this.#lastEncoder, { ...result, count, revision });
    this.#call.end();
  }

  /**
   * The next chunk begins after this one's last key, at the same revision, with twice or half as
   * many keys.
   */
  #advance(result: LoadedRange): void {
    const last = result.kvs[result.kvs.length - 1];
    if (last === undefined) return;
    const { key } = decodeKeyValue(last);
    const nextKey = new Uint8Array(key.length + 1);
    nextKey.set(key);
    this.#request = {
      ...this.#request,
      key: nextKey,
      revision: this.#request.revision > 0 ? this.#request.revision : this.#headerRevision,
    };
    const size = middleEncoder.sizeBytes(result);
    this.#stepKeys = Math.ceil((result.kvs.length * STEP_BYTES) / size);
    if (size < this.#deps.chunkBytes / 2) this.#chunkKeys *= 2;
    else if (size > this.#deps.chunkBytes * 2) this.#chunkKeys = Math.floor(this.#chunkKeys / 2);
    this.#chunkKeys = Math.min(Math.max(this.#chunkKeys, 1), CHUNK_KEYS_MAX);
  }
}
