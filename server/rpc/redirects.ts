// Redirects Go clients from a member that is cut off, by ending their calls with a status that
// clientv3 retries on its next endpoint. Other clients would report an error, so their calls keep
// waiting. The member cannot see a client's endpoints, so a redirect must be safe with only one.

import type { Clock } from '../../lib/base/clock.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import { decodeRangeRequest, decodeTxnRequest } from '../../lib/proto/gen/rpc.ts';
import { DecodeError } from '../../lib/proto/reader.ts';
import type { LeaderAbsence } from '../node/leader-contact.ts';
import type { GrpcCall, GrpcMethod, ServiceTable, UnaryCall } from './grpc/types.ts';
import { isReadOnlyTxn, isSerializableTxn } from './kv-checks.ts';
import { REDIRECTS_PER_TICK, TXN_OPS_IN_ALL_MAX } from './limits.ts';
import { hasMoreOps } from './txn-size.ts';

/**
 * The fraction of a call's remaining timeout after which it is redirected. clientv3 gives up after
 * 100 attempts, which then last for 99 % of the timeout if it has only one endpoint.
 */
const REDIRECT_DEADLINE_FRACTION = 0.05;

/** clientv3 waits this long before it repeats a call. With less time left, the call has failed. */
const REDIRECT_BACKOFF_MS = 25;

/**
 * The unary methods that wait for a leader and that clientv3 retries. A write's proposal refers to
 * its call, and is dropped when the call ends. repeated-calls.ts has logins and renewals.
 */
const REDIRECTED =
  /^\/etcdserverpb\.(KV\/|Lease\/(?!LeaseLeases)|Auth\/(?!Authenticate)|Cluster\/(?!MemberPromote)|Maintenance\/Alarm)/;

/** The status that ends a redirected call. */
export type Ending = Pick<EtcdError, 'status' | 'message'>;

/** Ends a unary call. clientv3 repeats even a write after this status. */
const CALL_ENDING: Ending = new EtcdError('deadlineExceeded');

export interface RedirectDeps {
  readonly absence: () => LeaderAbsence | undefined;
  /** True if the call waits for a token that another member has issued. */
  readonly awaitsToken: (call: GrpcCall) => boolean;
  readonly clock: Clock;
}

export class Redirects {
  readonly #deps: RedirectDeps;
  /** The leaderless period in which each call arrived. It is not forwarded during that period. */
  readonly #waiting: Map<GrpcCall, LeaderAbsence> = new Map();

  constructor(deps: RedirectDeps) {
    this.#deps = deps;
  }

  /** Wraps the methods to note the calls that arrive while there is no leader. */
  wrap(table: ServiceTable): ServiceTable {
    return Object.fromEntries(
      Object.entries(table).map(([path, method]) => [
        path,
        REDIRECTED.test(path) ? this.#wrapMethod(method) : method,
      ]),
    );
  }

  /** Redirects the calls that are due. Call it at every heartbeat. */
  tick(): void {
    const absence = this.#deps.absence();
    for (const [call, arrivedIn] of this.#waiting) {
      if (arrivedIn !== absence || call.finished) this.#waiting.delete(call);
    }
    if (absence?.isCutOff !== true) return;
    const nowMs = this.#deps.clock.monotonicMs();
    const due = [...this.#waiting.keys()].filter((call) => dueMsOf(call) <= nowMs);
    for (const call of due.slice(0, REDIRECTS_PER_TICK)) redirect(call, CALL_ENDING, nowMs);
  }

  #wrapMethod(method: GrpcMethod): GrpcMethod {
    if (method.kind !== 'unary') return method;
    return {
      kind: 'unary',
      handle: (call) => {
        const absence = this.#deps.absence();
        if (absence !== undefined && isClientV3(call) && this.#needsLeader(call))
          this.#waiting.set(call, absence);
        method.handle(call);
      },
    };
  }

  #needsLeader(call: UnaryCall): boolean {
    return this.#deps.awaitsToken(call) || !isSerializable(call);
  }
}

/** Never without a deadline; clientv3 retries such a call after the member's request timeout. */
export function dueMsOf({ startedMs, deadlineMs }: GrpcCall): number {
  return startedMs + (deadlineMs - startedMs) * REDIRECT_DEADLINE_FRACTION;
}

export function redirect(call: GrpcCall, { status, message }: Ending, nowMs: number): void {
  call.isRedirected = call.deadlineMs - nowMs > REDIRECT_BACKOFF_MS;
  call.stop(status, message);
}

/** True for clientv3. Plain gRPC clients in Go send no API version, and do not retry. */
export function isClientV3(call: GrpcCall): boolean {
  if (call.peer.isGateway === true || call.metadata('client-api-version') === undefined)
    return false;
  return call.metadata('user-agent')?.includes('grpc-go/') === true;
}

function isSerializable({ path, message }: UnaryCall): boolean {
  try {
    if (path.endsWith('KV/Range')) return decodeRangeRequest(message).serializable;
    if (!path.endsWith('KV/Txn') || hasMoreOps(message, TXN_OPS_IN_ALL_MAX)) return false;
    const request = decodeTxnRequest(message);
    return isReadOnlyTxn(request) && isSerializableTxn(request);
  } catch (error) {
    if (error instanceof DecodeError) return false;
    throw error;
  }
}
