// The Lease service. Grants and revocations are replicated; keep-alives and queries use the lessor
// directly. etcd: server/etcdserver/api/v3rpc/lease.go.

import { EtcdError, isEtcdError } from '../../lib/base/errors.ts';
import {
  createLeaseTimeToLiveResponse,
  decodeLeaseGrantRequest,
  decodeLeaseKeepAliveRequest,
  decodeLeaseLeasesRequest,
  decodeLeaseTimeToLiveRequest,
  encodeLeaseGrantRequest,
  encodeLeaseGrantResponse,
  encodeLeaseKeepAliveResponse,
  encodeLeaseRevokeResponse,
} from '../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../lib/proto/payload-field.ts';
import type { LeaseGrantResult, LeaseRevokeResult } from '../apply/result.ts';
import type { Identity } from '../auth/types.ts';
import type { Proposer } from '../node/api.ts';
import type { LeaseTimes } from '../node/lease/lease-access.ts';
import { type CallAccess, requireUser, unlessOutdated } from './access.ts';
import type { BidiCall, BidiListener, GrpcCall, ServiceTable, UnaryCall } from './grpc/types.ts';
import { traceSubjectOf } from './kv-stats.ts';
import type { RepeatedCalls } from './repeated-calls.ts';
import type { ResponseHeaderWriter } from './response-header.ts';
import { LEASES_ENCODER, TIME_TO_LIVE_ENCODER } from './response-pieces.ts';
import { failCall, unary, withEmptyRequest } from './status.ts';

/**
 * Keep-alives of one stream that wait for the leader or for a revocation; more are not read
 * meanwhile.
 */
const KEEP_ALIVES_WAITING_MAX = 256;

/** The member's view of leases; on a follower the node asks the leader. */
export interface LeaseKeeping {
  nextLeaseId(): bigint;
  /** Yields the new TTL in seconds, or an error such as leaseNotFound. */
  renew(id: bigint, done: (result: number | EtcdError) => void, caller: GrpcCall): void;
  timeToLive(
    id: bigint,
    withKeys: boolean,
    done: (result: LeaseTimes | EtcdError) => void,
    caller: GrpcCall,
  ): void;
  /** Sorted by the time they have left. */
  list(done: (ids: readonly bigint[] | EtcdError) => void, payer?: GrpcCall): void;
}

/**
 * Checks permission on all keys of the leases. Calls back, possibly synchronously, with any denial.
 */
export interface LeaseRightsCheck {
  check(
    identity: Identity | undefined,
    leases: readonly bigint[],
    right: 'read' | 'write',
    done: (refusal: EtcdError | undefined) => void,
  ): void;
}

export interface LeaseServiceDeps {
  readonly proposer: Proposer;
  readonly access: CallAccess;
  readonly rights: LeaseRightsCheck;
  readonly leases: LeaseKeeping;
  readonly header: ResponseHeaderWriter;
  readonly revision: () => number;
  readonly repeated?: RepeatedCalls;
}

export function createLeaseService(deps: LeaseServiceDeps): ServiceTable {
  return {
    '/etcdserverpb.Lease/LeaseGrant': unary((call) => grant(deps, call)),
    '/etcdserverpb.Lease/LeaseRevoke': unary((call) => revoke(deps, call)),
    '/etcdserverpb.Lease/LeaseKeepAlive': {
      kind: 'bidi',
      open: (call) => {
        deps.repeated?.addStream(call);
        return new KeepAliveStream(deps);
      },
    },
    '/etcdserverpb.Lease/LeaseTimeToLive': unary((call) => timeToLive(deps, call)),
    '/etcdserverpb.Lease/LeaseLeases': withEmptyRequest(decodeLeaseLeasesRequest, (call) =>
      listLeases(deps, call),
    ),
  };
}

function grant(deps: LeaseServiceDeps, call: UnaryCall): void {
  let request = decodeLeaseGrantRequest(call.message);
  if (request.id === 0n) request = { ...request, id: deps.leases.nextLeaseId() };
  const raw = encodeLeaseGrantRequest(request);
  const identity = requireUser(deps.access, call);
  deps.proposer.submit(deps.proposer.prepare(PayloadField.leaseGrant, raw, identity), {
    caller: call,
    onOutcome: (outcome) => {
      if (outcome instanceof EtcdError) failCall(call, outcome);
      // A grant always produces a LeaseGrantResult.
      else call.respondBytes(grantResponse(deps, outcome as LeaseGrantResult));
    },
  });
}

function grantResponse(deps: LeaseServiceDeps, result: LeaseGrantResult): Uint8Array {
  return encodeLeaseGrantResponse({
    header: deps.header.header(result.revision),
    id: result.id,
    ttl: result.ttlSeconds,
    error: '',
  });
}

function revoke(deps: LeaseServiceDeps, call: UnaryCall): void {
  const identity = unlessOutdated(deps.access, requireUser(deps.access, call));
  const proposal = deps.proposer.prepare(PayloadField.leaseRevoke, call.message, identity);
  let result: LeaseRevokeResult | undefined;
  call.content = { times: proposal, subject: () => traceSubjectOf(proposal.command, result) };
  deps.proposer.submit(proposal, {
    caller: call,
    onOutcome: (outcome) => {
      if (outcome instanceof EtcdError) {
        failCall(call, outcome);
        return;
      }
      result = outcome as LeaseRevokeResult;
      const { revision } = result;
      call.record?.onResponse(outcome);
      call.respondBytes(encodeLeaseRevokeResponse({ header: deps.header.header(revision) }));
    },
  });
}

function timeToLive(deps: LeaseServiceDeps, call: UnaryCall): void {
  const { id, keys } = decodeLeaseTimeToLiveRequest(call.message);
  const user = requireUser(deps.access, call);
  const identity = keys ? unlessOutdated(deps.access, user) : user;
  const { rules } = deps.access;
  const { revision } = rules;
  const answer = (result: LeaseTimes | EtcdError): void => {
    const isOld = keys && rules.isEnabled && rules.revision !== revision;
    answerTimeToLive(deps, call, id, isOld ? new EtcdError('authOldRevision') : result);
  };
  const look = (): void => deps.leases.timeToLive(id, keys, answer, call);
  // Any user may see the TTL, but listing the keys requires read permission on them.
  if (!rules.isEnabled || !keys) look();
  else deps.rights.check(identity, [id], 'read', (refusal) => goOn(call, refusal, look));
}

function answerTimeToLive(
  deps: LeaseServiceDeps,
  call: UnaryCall,
  id: bigint,
  result: LeaseTimes | EtcdError,
): void {
  if (isEtcdError(result) && result.code !== 'leaseNotFound') {
    failCall(call, result);
    return;
  }
  const header = deps.header.header(deps.revision());
  const response = isEtcdError(result)
    ? // etcd: a lease that does not exist gets TTL -1, not an error.
      createLeaseTimeToLiveResponse({ header, id, ttl: -1 })
    : createLeaseTimeToLiveResponse({
        header,
        id,
        ttl: result.ttlSeconds,
        grantedTtl: result.grantedTtlSeconds,
        keys: result.keys,
      });
  call.respond(TIME_TO_LIVE_ENCODER, response);
}

function goOn(call: GrpcCall, refusal: EtcdError | undefined, act: () => void): void {
  if (refusal !== undefined) failCall(call, refusal);
  else if (!call.finished) act();
}

/** etcd: a single key that the caller cannot read denies the whole list. */
function listLeases(deps: LeaseServiceDeps, call: UnaryCall): void {
  const identity = unlessOutdated(deps.access, requireUser(deps.access, call));
  deps.leases.list((ids) => {
    if (isEtcdError(ids)) {
      failCall(call, ids);
      return;
    }
    const respond = (): void =>
      call.respond(LEASES_ENCODER, { header: deps.header.header(deps.revision()), ids });
    if (!deps.access.rules.isEnabled) respond();
    else deps.rights.check(identity, ids, 'read', (refusal) => goOn(call, refusal, respond));
  }, call);
}

/** A client's keep-alive stream. Each response is sent when ready; a missing lease gets TTL 0. */
class KeepAliveStream implements BidiListener {
  readonly #deps: LeaseServiceDeps;
  #waiting = 0;
  #isFull = false;
  #isHalfClosed = false;

  constructor(deps: LeaseServiceDeps) {
    this.#deps = deps;
  }

  onMessage(call: BidiCall, message: Uint8Array): void {
    let id: bigint;
    try {
      id = decodeLeaseKeepAliveRequest(message).id;
    } catch (error) {
      failCall(call, error);
      return;
    }
    if (++this.#waiting === 1) this.#deps.repeated?.addRenewal(call, id);
    if (this.#deps.access.rules.isEnabled) this.#renewPermitted(call, id);
    else this.#renew(call, id);
    if (this.#waiting >= KEEP_ALIVES_WAITING_MAX) call.pause();
  }

  onHalfClosed(call: BidiCall): void {
    this.#isHalfClosed = true;
    if (this.#waiting === 0) call.end();
  }

  onDrain(call: BidiCall): void {
    this.#isFull = false;
    this.#resume(call);
  }

  onCancelled(): void {
    // Nothing to release. Late responses are discarded.
  }

  #renew(call: BidiCall, id: bigint): void {
    // etcd: the header is taken before the renewal, so that its revision is one the lease was alive
    // at.
    const revision = this.#deps.revision();
    const answer = (result: number | EtcdError): void => {
      if (--this.#waiting === 0) this.#deps.repeated?.removeRenewal(call);
      this.#answer(call, id, revision, result);
    };
    this.#deps.leases.renew(id, answer, call);
  }

  /** Renewal requires write permission on all keys of the lease. */
  #renewPermitted(call: BidiCall, id: bigint): void {
    const { access, rights } = this.#deps;
    try {
      const identity = requireUser(access, call);
      rights.check(identity, [id], 'write', (refusal) =>
        goOn(call, refusal, () => this.#renew(call, id)),
      );
    } catch (error) {
      failCall(call, error);
    }
  }

  #answer(call: BidiCall, id: bigint, revision: number, result: number | EtcdError): void {
    if (isEtcdError(result) && result.code !== 'leaseNotFound') {
      failCall(call, result);
      return;
    }
    const ttl = typeof result === 'number' ? result : 0;
    const header = this.#deps.header.header(revision);
    if (!call.sendBytes(encodeLeaseKeepAliveResponse({ header, id, ttl }))) {
      this.#isFull = true;
      call.pause();
    }
    if (this.#isHalfClosed && this.#waiting === 0) call.end();
    else this.#resume(call);
  }

  #resume(call: BidiCall): void {
    if (!this.#isFull && this.#waiting < KEEP_ALIVES_WAITING_MAX) call.resume();
  }
}
