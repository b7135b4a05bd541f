// Redirects Go clients from a member that is cut off, by ending their calls with a status that
// clientv3 retries on its next endpoint. Other clients would report an error, so their calls keep
// waiting. The member cannot see a client's endpoints, so a redirect must be safe with only one.

import type { Clock } from '../../lib/base/clock.ts';
import { EtcdError, GrpcStatus, OUT_OF_SERVICE } from '../../lib/base/errors.ts';
import { decodeRangeRequest, decodeTxnRequest } from '../../lib/proto/gen/rpc.ts';
import { DecodeError } from '../../lib/proto/reader.ts';
import type { LeaderAbsence } from '../node/leader-contact.ts';
import type { GrpcCall, GrpcMethod, GrpcPeer, ServiceTable, UnaryCall } from './grpc/types.ts';
import { isReadOnlyTxn, isSerializableTxn } from './kv-checks.ts';
import {
  REDIRECT_BACKOFF_MS,
  REDIRECT_DEADLINE_FRACTION,
  REDIRECT_LOGIN_MS,
  REDIRECT_STREAM_MS,
  REDIRECTS_PER_TICK,
  RETURN_TRAVEL_MS,
  SLOW_RETURN_TIMEOUTS,
  SLOW_RETURN_TTL_FRACTION,
  TXN_OPS_IN_ALL_MAX,
} from './limits.ts';
import { Returns } from './returns.ts';
import { isUnbounded } from './stranded-logins.ts';
import { hasMoreOps } from './txn-size.ts';

/**
 * The methods that wait for a leader and that clientv3 retries. A write's proposal refers to its
 * call, and is dropped when the call ends.
 */
const REDIRECTED =
  /^\/etcdserverpb\.(KV\/(?!RangeStream)|Lease\/(?!LeaseLeases)|Auth\/|Cluster\/(?!MemberPromote)|Maintenance\/Alarm)/;

const KEEP_ALIVE = '/etcdserverpb.Lease/LeaseKeepAlive';
const LOGIN = '/etcdserverpb.Auth/Authenticate';

/** The status that ends a redirected call. */
type Ending = Pick<EtcdError, 'status' | 'message'>;

/** Ends a unary call. clientv3 repeats even a write after this status. */
const CALL_ENDING: Ending = new EtcdError('deadlineExceeded');

/**
 * Ends a login, with which clientv3 begins each stream. Once its attempts are used up, clientv3
 * starts over after this error, but closes its watches after any of etcd's own (`isHaltErr`).
 */
export const LOGIN_ENDING: Ending = { status: GrpcStatus.unavailable, message: OUT_OF_SERVICE };

/** Ends a stream that clientv3 should open again without telling its program. */
const STREAM_ENDING: Ending = {
  status: GrpcStatus.unavailable,
  message: 'etcdserver: this member has no contact with a leader',
};

/** End a renewal and a login as on etcd, once redirects have proved futile. */
const NO_LEADER: Ending = new EtcdError('noLeader');
const TIMEOUT: Ending = new EtcdError('timeout');

/** Lets clientv3 open its stream without a token, so that a watch can wait and a renewal fail. */
const NO_LOGIN: Ending = new EtcdError('authNotEnabled');

export interface RedirectDeps {
  readonly absence: () => LeaderAbsence | undefined;
  /** True if the call waits for a token that another member has issued. */
  readonly awaitsToken: (call: GrpcCall) => boolean;
  /** True if the call's client has found no member to log in on; see stranded-logins.ts. */
  readonly isStranded: (call: GrpcCall) => boolean;
  readonly leaseTtlSeconds: (id: bigint) => number | undefined;
  readonly isAuthEnabled: () => boolean;
  readonly voterCount: () => number;
  readonly clock: Clock;
  readonly heartbeatMs: number;
  readonly requestTimeoutMs: number;
}

interface Waiting {
  /** The leaderless period in which the call arrived. It is not forwarded during that period. */
  readonly absence: LeaderAbsence;
  readonly dueMs: number;
  readonly ending: Ending;
  /** The lease of a renewal. */
  readonly leaseId?: bigint | undefined;
}

export class Redirects {
  readonly #deps: RedirectDeps;
  readonly #waiting: Map<GrpcCall, Waiting> = new Map();
  /** The leaderless period in which each connection's keep-alive stream was last redirected. */
  readonly #redirectedPeers: WeakMap<GrpcPeer, LeaderAbsence> = new WeakMap();
  /** The leaderless period in which each connection was told that it needs no login. */
  readonly #excusedPeers: WeakMap<GrpcPeer, LeaderAbsence> = new WeakMap();
  readonly #returns: Returns = new Returns();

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

  /**
   * Notes a renewal. `KeepAlive` and `KeepAliveOnce` both open another stream after an Unavailable
   * that is not one of etcd's own errors (client/v3/lease.go).
   */
  addRenewal(call: GrpcCall, leaseId: bigint): void {
    this.#addStream(call, leaseId);
  }

  /** True for a keep-alive stream that replaces one that was redirected in this outage. */
  isReopened({ path, peer }: GrpcCall): boolean {
    const absence = path === KEEP_ALIVE ? this.#redirectedPeers.get(peer) : undefined;
    return absence !== undefined && absence === this.#deps.absence();
  }

  /** Redirects the calls that are due. Call it at every heartbeat. */
  tick(): void {
    const absence = this.#deps.absence();
    for (const [call, waiting] of this.#waiting) {
      if (waiting.absence !== absence || call.finished) this.#waiting.delete(call);
    }
    const nowMs = this.#deps.clock.monotonicMs();
    this.#returns.forgetBefore(nowMs - this.#deps.requestTimeoutMs);
    if (absence?.isCutOff !== true) return;
    const due = [...this.#waiting].filter(([, { dueMs }]) => dueMs <= nowMs);
    for (const [call, waiting] of due.slice(0, REDIRECTS_PER_TICK)) {
      const ending = this.#endingOf(call, waiting, nowMs);
      if (ending === NO_LOGIN) this.#excusedPeers.set(call.peer, absence);
      if (call.path === KEEP_ALIVE) this.#redirectedPeers.set(call.peer, absence);
      call.isRedirected = call.deadlineMs - nowMs > REDIRECT_BACKOFF_MS;
      call.stop(ending.status, ending.message);
    }
  }

  /**
   * `KeepAliveOnce` repeats its login and its renewal without end. Unless it has a deadline, an error
   * of etcd's own is its only sign that the lease may have expired. authenticate.ts sees to the
   * logins that carry a token.
   */
  #endingOf(call: GrpcCall, { ending, leaseId }: Waiting, nowMs: number): Ending {
    const { isStranded, leaseTtlSeconds, voterCount, heartbeatMs, requestTimeoutMs } = this.#deps;
    const isRenewal = ending === STREAM_ENDING;
    const isFirstLogin = ending === LOGIN_ENDING && call.metadata('token') === undefined;
    if (!(isRenewal || isFirstLogin) || !isUnbounded(call)) return ending;
    if (isRenewal && isStranded(call)) return NO_LEADER;
    const ttlSeconds = leaseId === undefined ? undefined : leaseTtlSeconds(leaseId);
    const slowMs =
      ttlSeconds === undefined
        ? SLOW_RETURN_TIMEOUTS * requestTimeoutMs
        : Math.max(requestTimeoutMs, SLOW_RETURN_TTL_FRACTION * 1000 * ttlSeconds);
    // Each of the other members may hold the call as long as this one does.
    const stayMs = (isRenewal ? REDIRECT_STREAM_MS : REDIRECT_LOGIN_MS) + heartbeatMs;
    const awayMsMax = (voterCount() - 1) * stayMs + RETURN_TRAVEL_MS;
    const key = `${call.peer.remoteAddress} ${call.path} ${leaseId}`;
    const rules = { awayMsMax, promptMs: requestTimeoutMs, slowMs };
    if (!this.#returns.isFutile(key, call.startedMs, nowMs, rules)) return ending;
    if (isRenewal) return NO_LEADER;
    return this.#deps.isAuthEnabled() ? TIMEOUT : NO_LOGIN;
  }

  #wrapMethod(method: GrpcMethod): GrpcMethod {
    if (method.kind === 'serverStream') return method;
    if (method.kind === 'bidi') {
      return {
        kind: 'bidi',
        open: (call) => {
          // A stream that waits for its token reads no renewals, so register it now. Its client has
          // just logged in on another member, which it can therefore reach.
          if (this.#deps.awaitsToken(call)) this.#addStream(call);
          return method.open(call);
        },
      };
    }
    return {
      kind: 'unary',
      handle: (call) => {
        const absence = this.#deps.absence();
        if (absence !== undefined && this.#isExcused(call, absence)) {
          call.fail(NO_LOGIN.status, NO_LOGIN.message);
          return;
        }
        if (absence !== undefined && isClientV3(call) && this.#needsLeader(call))
          this.#addCall(call, absence);
        method.handle(call);
      },
    };
  }

  #isExcused(call: UnaryCall, absence: LeaderAbsence): boolean {
    return (
      call.path === LOGIN && this.#excusedPeers.get(call.peer) === absence && isUnbounded(call)
    );
  }

  #needsLeader(call: UnaryCall): boolean {
    return this.#deps.awaitsToken(call) || !isSerializable(call);
  }

  /**
   * Schedules a call's redirect. Without a deadline, only a login gets one; clientv3 retries other
   * calls after the member's request timeout.
   */
  #addCall(call: GrpcCall, absence: LeaderAbsence): void {
    const { startedMs, deadlineMs, path } = call;
    const shareMs = (deadlineMs - startedMs) * REDIRECT_DEADLINE_FRACTION;
    const isLogin = path === LOGIN;
    const waitMs = isLogin && shareMs === Number.POSITIVE_INFINITY ? REDIRECT_LOGIN_MS : shareMs;
    const ending = isLogin ? LOGIN_ENDING : CALL_ENDING;
    this.#waiting.set(call, { absence, dueMs: startedMs + waitMs, ending });
  }

  #addStream(call: GrpcCall, leaseId?: bigint): void {
    const absence = this.#deps.absence();
    if (absence === undefined || !isClientV3(call)) return;
    const dueMs = call.startedMs + REDIRECT_STREAM_MS;
    this.#waiting.set(call, { absence, dueMs, ending: STREAM_ENDING, leaseId });
  }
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
