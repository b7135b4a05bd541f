// Owns the KV service: check, hand to the node, answer. One small object per waiting call, no
// promises. etcd: server/etcdserver/api/v3rpc/key.go and v3_server.go.

import type { RoomWaiter } from '../../lib/base/answer-room.ts';
import { broken } from '../../lib/base/assert.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import { copyToSlab } from '../../lib/base/slab.ts';
import { decodeRangeRequest, type RangeRequest, type TxnRequest } from '../../lib/proto/gen/rpc.ts';
import { PayloadField, type PayloadFieldNumber } from '../../lib/proto/payload-field.ts';
import type { Command } from '../apply/command.ts';
import type { ApplyOutcome, ApplyResult, RangeResult, TxnResult } from '../apply/result.ts';
import type { Identity } from '../auth/types.ts';
import type { Proposer } from '../node/api.ts';
import type { ProposalListener } from '../node/proposals.ts';
import type { ReadListener } from '../node/read-index.ts';
import type { ReadCaller } from '../node/sliced-reads.ts';
import {
  type CallAccess,
  callerOf,
  rangeReaderOf,
  refusalAfterRead,
  requireAdmin,
  txnReaderOf,
} from './access.ts';
import type {
  CallContent,
  CallStats,
  MessageEncoder,
  ServiceTable,
  UnaryCall,
} from './grpc/types.ts';
import {
  checkDeleteRange,
  checkPut,
  checkRange,
  checkTxn,
  isReadOnlyTxn,
  isSerializableTxn,
  type Refusal,
} from './kv-checks.ts';
import type { KvEncoders } from './kv-encoders.ts';
import { statsOf } from './kv-stats.ts';
import { SMALL_ANSWER_BYTES, TXN_OPS_IN_ALL_MAX } from './limits.ts';
import { streamRange } from './range-stream.ts';
import type { ResponseHeaderWriter } from './response-header.ts';
import { failCall, failWith } from './status.ts';
import { hasMoreOps } from './txn-size.ts';

/** Reads of the store as it is now. */
export interface KvReader {
  /**
   * Calls back at once for a small range, later for one that is read in slices: as long as its
   * caller is not finished. `askedMs`: since when it waited.
   */
  range(
    request: RangeRequest,
    done: (result: RangeResult | EtcdError) => void,
    askedMs?: number,
    caller?: ReadCaller,
  ): void;
  /** A range whose read index did not come is only counted. */
  unreadable(askedMs: number): void;
  /** The same for a transaction that only reads. */
  txn(
    request: TxnRequest,
    done: (result: TxnResult | EtcdError) => void,
    caller?: ReadCaller,
  ): void;
  /** Reads a small part of a range, without a total. */
  chunk(request: RangeRequest): RangeResult | EtcdError;
  /** Runs `read` when large reads have their turn. */
  inTurn(read: () => void, caller?: ReadCaller): void;
}

/** Called back when a compaction asked for physically has deleted everything. */
export type CompactionWaiter = (done: () => void) => void;

export interface KvServiceDeps {
  readonly proposer: Proposer;
  readonly access: CallAccess;
  readonly reader: KvReader;
  readonly encoders: KvEncoders;
  readonly txnOpsMax: number;
  readonly waitCompaction: CompactionWaiter;
  /** The store's revision now. */
  readonly revision: () => number;
  readonly header: ResponseHeaderWriter;
  /** A chunk of a streamed range aims at this size. */
  readonly chunkBytes: number;
}

export function createKvService(deps: KvServiceDeps): ServiceTable {
  return {
    '/etcdserverpb.KV/Range': { kind: 'unary', handle: (call) => range(deps, call) },
    '/etcdserverpb.KV/RangeStream': {
      kind: 'serverStream',
      handle: (call) => streamRange(deps, call),
    },
    '/etcdserverpb.KV/Put': {
      kind: 'unary',
      handle: (call) => propose(deps, call, PayloadField.put, checkPutCommand, deps.encoders.put),
    },
    '/etcdserverpb.KV/DeleteRange': {
      kind: 'unary',
      handle: (call) =>
        propose(
          deps,
          call,
          PayloadField.deleteRange,
          checkDeleteCommand,
          deps.encoders.deleteRange,
        ),
    },
    '/etcdserverpb.KV/Txn': {
      kind: 'unary',
      handle: (call) => txn(deps, call),
    },
    '/etcdserverpb.KV/Compact': { kind: 'unary', handle: (call) => compact(deps, call) },
  };
}

const checkPutCommand = (command: Command): Refusal =>
  command.kind === 'put' ? checkPut(command.request) : undefined;

const checkDeleteCommand = (command: Command): Refusal =>
  command.kind === 'deleteRange' ? checkDeleteRange(command.request) : undefined;

/** A unary call that waits for its entry to be applied. */
export class ProposedCall<R extends ApplyResult> implements ProposalListener, CallContent {
  readonly #call: UnaryCall;
  readonly #command: Command;
  readonly #encoder: MessageEncoder<R>;
  #result: R | undefined = undefined;

  constructor(call: UnaryCall, command: Command, encoder: MessageEncoder<R>) {
    this.#call = call;
    this.#command = command;
    this.#encoder = encoder;
    call.content = this;
  }

  get caller(): UnaryCall {
    return this.#call;
  }

  onOutcome(outcome: ApplyOutcome): void {
    if (outcome instanceof EtcdError) {
      failCall(this.#call, outcome);
      return;
    }
    // The kind of an outcome follows from the payload that was proposed, so this is the encoder's
    // own type.
    const result = outcome as R;
    this.#result = result;
    this.#call.respond(this.#encoder, result);
  }

  mayGrow(gatheredBytes: number): boolean {
    return this.#call.mayGrow(gatheredBytes);
  }

  stats(): CallStats {
    const result = this.#result;
    const sizeBytes = result === undefined ? 0 : this.#encoder.sizeBytes(result);
    return statsOf(this.#command, result, sizeBytes);
  }
}

function propose<R extends ApplyResult>(
  deps: KvServiceDeps,
  call: UnaryCall,
  field: PayloadFieldNumber,
  check: (command: Command) => Refusal,
  encoder: MessageEncoder<R>,
): void {
  try {
    const caller = callerOf(deps.access, call);
    const identity = caller instanceof EtcdError ? undefined : caller;
    const proposal = deps.proposer.prepare(field, call.message, identity);
    const refusal = check(proposal.command);
    if (refusal !== undefined) failWith(call, refusal);
    else if (caller instanceof EtcdError) failCall(call, caller);
    else deps.proposer.submit(proposal, new ProposedCall(call, proposal.command, encoder));
  } catch (error) {
    failCall(call, error);
  }
}

/**
 * A range that waits for its read index, and for room when the clients have much to read already.
 */
class RangeCall implements ReadListener, RoomWaiter, CallContent {
  readonly #deps: KvServiceDeps;
  readonly #call: UnaryCall;
  readonly #request: RangeRequest;
  #result: RangeResult | undefined = undefined;
  #askedMs: number | undefined = undefined;
  #hasRoom = false;
  /** Who reads, while authentication is on. */
  #identity: Identity | undefined = undefined;

  constructor(deps: KvServiceDeps, call: UnaryCall, request: RangeRequest) {
    this.#deps = deps;
    this.#call = call;
    this.#request = request;
    call.content = this;
  }

  get finished(): boolean {
    return this.#call.finished;
  }

  onReadable(error: EtcdError | undefined, askedMs?: number): void {
    if (error === undefined) {
      this.#askedMs = askedMs;
      if (!this.#call.finished) this.read();
      return;
    }
    if (askedMs !== undefined) this.#deps.reader.unreadable(askedMs);
    failCall(this.#call, error);
  }

  /** A single key is small as a rule, and is answered whatever waits. */
  read(): void {
    const { rangeEnd, countOnly } = this.#request;
    if (rangeEnd.length === 0 || countOnly || this.#call.hasRoom) this.#read();
    else this.#awaitRoom();
  }

  onRoom(): void {
    this.#hasRoom = true;
    this.#read();
  }

  /** How long a range waits for its client's other answers is no duration of a range. */
  #awaitRoom(): void {
    this.#askedMs = undefined;
    this.#call.awaitRoom(this);
  }

  /**
   * Rights are asked for as late as this: a read also waits for the changes of rights before it.
   */
  #read(): void {
    const { access, reader } = this.#deps;
    if (access.rules.isEnabled) {
      const caller = rangeReaderOf(access, this.#call, this.#request);
      if (caller instanceof EtcdError) {
        failCall(this.#call, caller);
        return;
      }
      this.#identity = caller;
    }
    const done = (result: RangeResult | EtcdError): void => this.#answer(result);
    reader.range(this.#request, done, this.#askedMs, this.#call);
  }

  #answer(outcome: RangeResult | EtcdError): void {
    const result = refusalAfterRead(this.#deps.access, this.#identity) ?? outcome;
    if (result instanceof EtcdError) {
      failCall(this.#call, result);
      return;
    }
    if (this.#isTooLarge(result)) {
      // It is read again once there is room, and not kept until then.
      this.#awaitRoom();
      return;
    }
    this.#result = result;
    this.#call.respond(this.#deps.encoders.range, result);
  }

  /** True for a single value that is not small after all and came without waiting for its turn. */
  #isTooLarge(result: RangeResult): boolean {
    if (this.#hasRoom || this.#request.rangeEnd.length > 0) return false;
    const sizeBytes = result.kvs[0]?.length ?? 0;
    return sizeBytes > SMALL_ANSWER_BYTES && !this.#call.hasRoom;
  }

  stats(): CallStats {
    const result = this.#result;
    const sizeBytes = result === undefined ? 0 : this.#deps.encoders.range.sizeBytes(result);
    return statsOf({ kind: 'range', request: this.#request }, result, sizeBytes);
  }
}

function range(deps: KvServiceDeps, call: UnaryCall): void {
  try {
    // Copied: the request outlives the read buffer its bytes are in.
    const request = decodeRangeRequest(copyToSlab(call.message));
    const refusal = checkRange(request);
    if (refusal !== undefined) {
      failWith(call, refusal);
      return;
    }
    const read = new RangeCall(deps, call, request);
    if (request.serializable) read.read();
    else deps.proposer.readIndex(read);
  } catch (error) {
    failCall(call, error);
  }
}

function txn(deps: KvServiceDeps, call: UnaryCall): void {
  try {
    if (hasMoreOps(call.message, Math.max(deps.txnOpsMax, TXN_OPS_IN_ALL_MAX))) {
      failWith(call, 'tooManyOps');
      return;
    }
    const caller = callerOf(deps.access, call);
    const identity = caller instanceof EtcdError ? undefined : caller;
    const proposal = deps.proposer.prepare(PayloadField.txn, call.message, identity);
    const { command } = proposal;
    if (command.kind !== 'txn') broken(`a transaction was decoded as ${command.kind}`);
    const refusal = checkTxn(command.request, deps.txnOpsMax);
    if (refusal !== undefined) failWith(call, refusal);
    else if (isReadOnlyTxn(command.request)) readTxn(deps, call, command.request);
    else if (caller instanceof EtcdError) failCall(call, caller);
    else deps.proposer.submit(proposal, new ProposedCall(call, command, deps.encoders.txn));
  } catch (error) {
    failCall(call, error);
  }
}

/** A transaction that only reads, and waits as a range does. */
class ReadTxnCall implements ReadListener, RoomWaiter, CallContent {
  readonly #deps: KvServiceDeps;
  readonly #call: UnaryCall;
  readonly #request: TxnRequest;
  #result: TxnResult | undefined = undefined;

  constructor(deps: KvServiceDeps, call: UnaryCall, request: TxnRequest) {
    this.#deps = deps;
    this.#call = call;
    this.#request = request;
    call.content = this;
  }

  get finished(): boolean {
    return this.#call.finished;
  }

  onReadable(error: EtcdError | undefined): void {
    if (error !== undefined) failCall(this.#call, error);
    else if (!this.#call.finished) this.read();
  }

  read(): void {
    if (this.#call.hasRoom) this.onRoom();
    else this.#call.awaitRoom(this);
  }

  onRoom(): void {
    const { access, reader, encoders } = this.#deps;
    const caller = access.rules.isEnabled
      ? txnReaderOf(access, this.#call, this.#request)
      : undefined;
    if (caller instanceof EtcdError) {
      failCall(this.#call, caller);
      return;
    }
    const done = (outcome: TxnResult | EtcdError): void => {
      const result = refusalAfterRead(access, caller) ?? outcome;
      if (result instanceof EtcdError) {
        failCall(this.#call, result);
        return;
      }
      this.#result = result;
      this.#call.respond(encoders.txn, result);
    };
    reader.txn(this.#request, done, this.#call);
  }

  stats(): CallStats {
    const result = this.#result;
    const sizeBytes = result === undefined ? 0 : this.#deps.encoders.txn.sizeBytes(result);
    return statsOf({ kind: 'txn', request: this.#request }, result, sizeBytes);
  }
}

function readTxn(deps: KvServiceDeps, call: UnaryCall, request: TxnRequest): void {
  const read = new ReadTxnCall(deps, call, request);
  if (isSerializableTxn(request)) read.read();
  else deps.proposer.readIndex(read);
}

function compact(deps: KvServiceDeps, call: UnaryCall): void {
  try {
    requireAdmin(deps.access, call);
    const proposal = deps.proposer.prepare(PayloadField.compaction, call.message);
    const { command } = proposal;
    if (command.kind !== 'compaction') broken(`a compaction was decoded as ${command.kind}`);
    const { physical } = command.request;
    deps.proposer.submit(proposal, {
      caller: call,
      onOutcome: (outcome) => {
        const answer = (): void => {
          if (outcome instanceof EtcdError) failCall(call, outcome);
          else respondCompacted(deps, call);
        };
        // etcd: who asks again for a compaction that goes on hears that it was made once it is
        // done.
        const waits = !(outcome instanceof EtcdError) || outcome.code === 'compacted';
        if (physical && waits) deps.waitCompaction(answer);
        else answer();
      },
    });
  } catch (error) {
    failCall(call, error);
  }
}

/**
 * A compaction is answered like a put without a previous value: a header with the revision of now.
 */
function respondCompacted(deps: KvServiceDeps, call: UnaryCall): void {
  call.respond(deps.encoders.put, {
    kind: 'put',
    revision: deps.revision(),
    prevKv: undefined,
  });
}
