// The KV service: validates requests, passes them to the node and responds. A pending call is one
// small object, without promises. etcd: server/etcdserver/api/v3rpc/key.go and v3_server.go.

import { broken } from '../../lib/base/assert.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import { copyToSlab } from '../../lib/base/slab.ts';
import { SYSTEM_CLOCK } from '../../lib/process/system-clock.ts';
import { decodeRangeRequest, type RangeRequest, type TxnRequest } from '../../lib/proto/gen/rpc.ts';
import { PayloadField, type PayloadFieldNumber } from '../../lib/proto/payload-field.ts';
import type { Command } from '../apply/command.ts';
import type {
  ApplyOutcome,
  ApplyResult,
  LoadedRange,
  OpResult,
  RangeResult,
  TxnResult,
} from '../apply/result.ts';
import type { Identity } from '../auth/types.ts';
import type { Proposer } from '../node/api.ts';
import type { Proposal, ProposalListener } from '../node/propose/proposals.ts';
import type { ReadListener } from '../node/read/read-index.ts';
import type { ReadCaller } from '../node/read/sliced-reads.ts';
import { type CallAccess, callerOf, readerOf, refusalAfterRead, requireAdmin } from './access.ts';
import type {
  CallContent,
  CallStats,
  CallSubject,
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
import { statsOf, traceSubjectOf } from './kv-stats.ts';
import { TXN_OPS_IN_ALL_MAX } from './limits.ts';
import { streamRange } from './range-stream.ts';
import type { ResponseHeaderWriter } from './response-header.ts';
import { failCall, failWith, unary } from './status.ts';
import { hasMoreOps } from './txn-size.ts';

/** Reads of the store as it is now. */
export interface KvReader {
  /**
   * Calls back synchronously for a small range. A large one is read in slices, unless its caller
   * finishes first. `askedMs` is when the request began waiting.
   */
  range(
    request: RangeRequest,
    done: (result: RangeResult | EtcdError) => void,
    askedMs?: number,
    caller?: ReadCaller,
  ): void;
  /** Records a range whose read index failed. */
  unreadable(askedMs: number): void;
  /** Like `range`, for a read-only transaction. */
  txn(
    request: TxnRequest,
    done: (result: TxnResult | EtcdError) => void,
    caller?: ReadCaller,
  ): void;
  /** Reads a small part of a range, without a total. */
  chunk(request: RangeRequest, caller?: ReadCaller): LoadedRange | EtcdError;
  /** The same response with its values left in the store. To be called when it is received. */
  unload<R extends OpResult>(result: R): R;
  /** Schedules `read` with the other large reads. */
  inTurn(read: () => void, caller?: ReadCaller): void;
}

/** Calls back when a physical compaction has finished. */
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
    '/etcdserverpb.KV/Compact': unary((call) => compact(deps, call)),
  };
}

const checkPutCommand = (command: Command): Refusal =>
  command.kind === 'put' ? checkPut(command.request) : undefined;

const checkDeleteCommand = (command: Command): Refusal =>
  command.kind === 'deleteRange' ? checkDeleteRange(command.request) : undefined;

type WriteResult = Extract<ApplyResult, { kind: 'put' | 'deleteRange' | 'txn' }>;

/** Unloads the values of a result above `spareBytes`. They are read again as they are sent. */
function unloadIfLarge<R extends OpResult>(
  reader: KvReader,
  { spareBytes }: UnaryCall,
  encoder: MessageEncoder<R>,
  result: R,
): R {
  const fits = spareBytes === Infinity || encoder.sizeBytes(result) <= spareBytes;
  return fits ? result : reader.unload(result);
}

/** A unary call that waits for its entry to be applied. */
class ProposedCall<R extends WriteResult> implements ProposalListener, CallContent {
  readonly #call: UnaryCall;
  readonly #reader: KvReader;
  readonly #proposal: Proposal;
  readonly #encoder: MessageEncoder<R>;
  #result: R | undefined = undefined;

  constructor(reader: KvReader, call: UnaryCall, proposal: Proposal, encoder: MessageEncoder<R>) {
    this.#reader = reader;
    this.#call = call;
    this.#proposal = proposal;
    this.#encoder = encoder;
    call.content = this;
  }

  get times(): Proposal {
    return this.#proposal;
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
    this.#result = unloadIfLarge(this.#reader, this.#call, this.#encoder, outcome as R);
    this.#call.respond(this.#encoder, this.#result);
  }

  stats(): CallStats {
    const result = this.#result;
    const sizeBytes = result === undefined ? 0 : this.#encoder.sizeBytes(result);
    return statsOf(this.#proposal.command, result, sizeBytes);
  }

  subject(): CallSubject {
    return traceSubjectOf(this.#proposal.command, this.#result);
  }
}

function propose<R extends WriteResult>(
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
    else deps.proposer.submit(proposal, new ProposedCall(deps.reader, call, proposal, encoder));
  } catch (error) {
    failCall(call, error);
  }
}

/** A range that waits for its read index. */
class RangeCall implements ReadListener, CallContent {
  readonly times = { askedMs: 0, applyMs: 0, appliedMs: 0, entryIndex: 0 };
  readonly #deps: KvServiceDeps;
  readonly #call: UnaryCall;
  readonly #request: RangeRequest;
  #result: RangeResult | undefined = undefined;
  #askedMs: number | undefined = undefined;
  /** The caller, while authentication is enabled. */
  #identity: Identity | undefined = undefined;

  constructor(deps: KvServiceDeps, call: UnaryCall, request: RangeRequest) {
    this.#deps = deps;
    this.#call = call;
    this.#request = request;
    call.content = this;
  }

  get caller(): UnaryCall {
    return this.#call;
  }

  onReadable(error: EtcdError | undefined, askedMs?: number): void {
    if (error === undefined) {
      this.#askedMs = askedMs;
      this.times.askedMs = askedMs ?? 0;
      if (!this.#call.finished) this.read();
      return;
    }
    if (askedMs !== undefined) this.#deps.reader.unreadable(askedMs);
    failCall(this.#call, error);
  }

  /** Permissions are checked after the read index, so that earlier permission changes apply. */
  read(): void {
    const { access, reader } = this.#deps;
    if (access.rules.isEnabled) {
      const caller = readerOf(access, this.#call, this.#request);
      if (caller instanceof EtcdError) {
        failCall(this.#call, caller);
        return;
      }
      this.#identity = caller;
    }
    const done = (result: RangeResult | EtcdError): void => this.#respond(result);
    this.times.applyMs = SYSTEM_CLOCK.monotonicMs();
    reader.range(this.#request, done, this.#askedMs, this.#call);
  }

  #respond(outcome: RangeResult | EtcdError): void {
    const result = refusalAfterRead(this.#deps.access, this.#identity) ?? outcome;
    if (result instanceof EtcdError) {
      failCall(this.#call, result);
      return;
    }
    if (result.kvs.length > 1) this.times.appliedMs = SYSTEM_CLOCK.monotonicMs();
    const { reader, encoders } = this.#deps;
    this.#result = unloadIfLarge(reader, this.#call, encoders.range, result);
    this.#call.respond(encoders.range, this.#result);
  }

  stats(): CallStats {
    const result = this.#result;
    const sizeBytes = result === undefined ? 0 : this.#deps.encoders.range.sizeBytes(result);
    return statsOf({ kind: 'range', request: this.#request }, result, sizeBytes);
  }

  subject(): CallSubject {
    return traceSubjectOf({ kind: 'range', request: this.#request }, this.#result);
  }
}

function range(deps: KvServiceDeps, call: UnaryCall): void {
  try {
    // Copied, because the request outlives the read buffer.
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
    // etcd: the flag limits the comparisons and each branch, not their sum (v3rpc/key.go).
    if (hasMoreOps(call.message, Math.max(3 * deps.txnOpsMax, TXN_OPS_IN_ALL_MAX))) {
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
    else
      deps.proposer.submit(
        proposal,
        new ProposedCall(deps.reader, call, proposal, deps.encoders.txn),
      );
  } catch (error) {
    failCall(call, error);
  }
}

/** A read-only transaction, which waits like a range. */
class ReadTxnCall implements ReadListener, CallContent {
  readonly times = { askedMs: 0, applyMs: 0, appliedMs: 0, entryIndex: 0 };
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

  get caller(): UnaryCall {
    return this.#call;
  }

  onReadable(error: EtcdError | undefined, askedMs = 0): void {
    this.times.askedMs = askedMs;
    if (error !== undefined) failCall(this.#call, error);
    else if (!this.#call.finished) this.read();
  }

  read(): void {
    const { access, reader, encoders } = this.#deps;
    const caller = access.rules.isEnabled ? readerOf(access, this.#call, this.#request) : undefined;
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
      this.times.appliedMs = SYSTEM_CLOCK.monotonicMs();
      this.#result = unloadIfLarge(reader, this.#call, encoders.txn, result);
      this.#call.respond(encoders.txn, this.#result);
    };
    this.times.applyMs = SYSTEM_CLOCK.monotonicMs();
    reader.txn(this.#request, done, this.#call);
  }

  stats(): CallStats {
    const result = this.#result;
    const sizeBytes = result === undefined ? 0 : this.#deps.encoders.txn.sizeBytes(result);
    return statsOf({ kind: 'txn', request: this.#request }, result, sizeBytes);
  }

  subject(): CallSubject {
    return traceSubjectOf({ kind: 'txn', request: this.#request }, this.#result);
  }
}

function readTxn(deps: KvServiceDeps, call: UnaryCall, request: TxnRequest): void {
  const read = new ReadTxnCall(deps, call, request);
  if (isSerializableTxn(request)) {
    // This transaction needs no quorum, so its success does not show that writes succeed.
    call.isWrite = false;
    read.read();
  } else deps.proposer.readIndex(read);
}

function compact(deps: KvServiceDeps, call: UnaryCall): void {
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
      // etcd: repeating a running physical compaction returns "compacted" only after it finishes.
      const waits = !(outcome instanceof EtcdError) || outcome.code === 'compacted';
      if (physical && waits) deps.waitCompaction(answer);
      else answer();
    },
  });
}

/**
 * A compaction's response is encoded like that of a put without a previous value: only a header.
 */
function respondCompacted(deps: KvServiceDeps, call: UnaryCall): void {
  call.respond(deps.encoders.put, {
    kind: 'put',
    revision: deps.revision(),
    prevKv: undefined,
  });
}
