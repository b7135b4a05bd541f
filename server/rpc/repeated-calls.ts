// Ends clientv3's renewals and logins on a member that has long had no leader. Both are safe to
// repeat, so they are redirected whenever they began. `KeepAliveOnce` repeats both without end, and
// an error of etcd's own is its only sign that the lease may expire. Hence one rule: a call without
// a deadline fails as on etcd once it has waited here, or kept coming back, for a request timeout.
// test/server/rpc/renewals has the outcomes.

import type { Clock } from '../../lib/base/clock.ts';
import { EtcdError, GrpcStatus, OUT_OF_SERVICE } from '../../lib/base/errors.ts';
import type { LeaderAbsence } from '../node/leader-contact.ts';
import type { GrpcCall, GrpcPeer } from './grpc/types.ts';
import { REDIRECTS_PER_TICK } from './limits.ts';
import { dueMsOf, type Ending, isClientV3, redirect } from './redirects.ts';

/**
 * The least age at which a renewal's stream, or a login without a deadline, is redirected.
 * `KeepAliveOnce` repeats both without a pause.
 */
const REDIRECT_REPEATED_MS = 300;

/** The time that a redirected call may need for its way back, beside its stays on other members. */
const RETURN_TRAVEL_MS = 200;

/**
 * Ends a login, with which clientv3 begins each stream. Once its attempts are used up, clientv3
 * starts over after this error, but closes its watches after any of etcd's own (`isHaltErr`).
 */
const LOGIN_ENDING: Ending = { status: GrpcStatus.unavailable, message: OUT_OF_SERVICE };

/** Ends a stream that clientv3 should open again without telling its program. */
const STREAM_ENDING: Ending = {
  status: GrpcStatus.unavailable,
  message: 'etcdserver: this member has no contact with a leader',
};

/** How a renewal and a login end on etcd. */
const NO_LEADER: Ending = new EtcdError('noLeader');
const TIMEOUT: Ending = new EtcdError('timeout');

export interface RepeatedCallDeps {
  readonly absence: () => LeaderAbsence | undefined;
  /** --redirect-when-cut-off */
  readonly mayRedirect: boolean;
  /** True if the call waits for a token that another member has issued. */
  readonly awaitsToken: (call: GrpcCall) => boolean;
  readonly voterCount: () => number;
  readonly clock: Clock;
  readonly heartbeatMs: number;
  readonly requestTimeoutMs: number;
}

/** A lease, or a login. Undefined for a stream that waits for a token from another member. */
type Subject = bigint | 'login' | undefined;

interface Waiting {
  readonly subject: Subject;
  /** When its first attempt arrived. */
  readonly sinceMs: number;
  /** Answers a login without a leader, if that is possible. */
  answerHere: (() => boolean) | undefined;
}

/** The attempts of one call, or the logins of one connection. */
interface Run {
  readonly sinceMs: number;
  readonly seenMs: number;
}

export class RepeatedCalls {
  readonly #deps: RepeatedCallDeps;
  readonly #waiting: Map<GrpcCall, Waiting> = new Map();
  readonly #runs: Map<string, Run> = new Map();
  /** The leaderless period in which each connection's keep-alive stream was last redirected. */
  readonly #redirectedPeers: WeakMap<GrpcPeer, LeaderAbsence> = new WeakMap();
  readonly #peersThatLogIn: WeakSet<GrpcPeer> = new WeakSet();

  constructor(deps: RepeatedCallDeps) {
    this.#deps = deps;
  }

  /**
   * A login without a deadline may be that of a watch, which should outlast the outage, or that of
   * `KeepAliveOnce`, which must fail. `answerHere` lets the stream open and get its own outcome.
   * Returns true if it has done so at once.
   */
  addLogin(call: GrpcCall, answerHere: () => boolean): boolean {
    if (!isClientV3(call)) return false;
    this.#peersThatLogIn.add(call.peer);
    const absence = this.#deps.absence();
    const mayAnswer = isUnbounded(call);
    // Another member comes first, since it may no longer accept a token that is valid here.
    const hasReturned = absence?.isLong === true && this.#runs.has(keyOf(call, 'login'));
    if (mayAnswer && hasReturned && answerHere()) return true;
    this.#add(call, 'login', mayAnswer ? answerHere : undefined);
    return false;
  }

  /** The login has had its answer from a leader. Its wait for a password check is no outage. */
  removeLogin(call: GrpcCall): void {
    this.#waiting.delete(call);
  }

  /**
   * Ends a login that has met a passing error so that it is repeated, unless an outage has lasted
   * too long for that. Returns false for other clients than clientv3.
   */
  endLogin(call: GrpcCall): boolean {
    if (!isClientV3(call)) return false;
    const absence = this.#deps.absence();
    const waiting = absence?.isLong === true ? this.#waiting.get(call) : undefined;
    const nowMs = this.#deps.clock.monotonicMs();
    if (
      absence === undefined ||
      waiting === undefined ||
      !this.#decide(call, waiting, absence, nowMs)
    )
      call.fail(LOGIN_ENDING.status, LOGIN_ENDING.message);
    return true;
  }

  /** Notes a keep-alive stream, since it reads no renewals while it waits for its token. */
  addStream(call: GrpcCall): void {
    if (this.#deps.awaitsToken(call)) this.addRenewal(call, undefined);
  }

  /**
   * Notes the oldest unanswered renewal of a stream. `KeepAlive` and `KeepAliveOnce` both open
   * another stream after an Unavailable that is not one of etcd's own errors (client/v3/lease.go).
   */
  addRenewal(call: GrpcCall, leaseId: bigint | undefined): void {
    if (isClientV3(call)) this.#add(call, leaseId, undefined);
  }

  /** The renewal has its answer, so the next one of its lease is a new call. */
  removeRenewal(call: GrpcCall): void {
    const waiting = this.#waiting.get(call);
    this.#waiting.delete(call);
    if (waiting !== undefined && this.#runs.size > 0)
      this.#runs.delete(keyOf(call, waiting.subject));
  }

  /** True for a keep-alive stream that replaces one that was redirected in this outage. */
  isReopened({ path, peer }: GrpcCall): boolean {
    const absence = path.endsWith('/LeaseKeepAlive') ? this.#redirectedPeers.get(peer) : undefined;
    return absence !== undefined && absence === this.#deps.absence();
  }

  /** Ends the calls that are due. Call it at every heartbeat. */
  tick(): void {
    const absence = this.#deps.absence();
    const nowMs = this.#deps.clock.monotonicMs();
    for (const [key, { seenMs }] of this.#runs) {
      const isOver = absence === undefined || nowMs - seenMs > this.#deps.requestTimeoutMs;
      if (isOver) this.#runs.delete(key);
    }
    let count = 0;
    for (const [call, waiting] of this.#waiting) {
      if (call.finished) this.#waiting.delete(call);
      else if (absence?.isLong === true && count < REDIRECTS_PER_TICK)
        count += Number(this.#decide(call, waiting, absence, nowMs));
    }
  }

  /** Returns true if the call has left. */
  #decide(call: GrpcCall, waiting: Waiting, absence: LeaderAbsence, nowMs: number): boolean {
    const { subject, sinceMs, answerHere } = waiting;
    const isLogin = subject === 'login';
    const isTimed = subject !== undefined && isUnbounded(call);
    if (isTimed) {
      const firstMs = Math.min(sinceMs, this.#runOf(call, subject, nowMs)?.sinceMs ?? sinceMs);
      this.#runs.set(keyOf(call, subject), { sinceMs: firstMs, seenMs: nowMs });
    }
    const mayLeave = this.#deps.mayRedirect && absence.isCutOff;
    const isLate = isTimed && nowMs - sinceMs >= this.#deps.requestTimeoutMs;
    if (isLate || !mayLeave) {
      waiting.answerHere = undefined;
      if (answerHere?.() === true) return this.#waiting.delete(call);
    }
    if (isLate) {
      // The run of logins goes on, since it cannot tell one caller from another.
      if (!isLogin) this.removeRenewal(call);
      const { status, message } = isLogin ? TIMEOUT : NO_LEADER;
      call.stop(status, message);
      return true;
    }
    const hasShare = isLogin && call.deadlineMs !== Number.POSITIVE_INFINITY;
    const dueMs = hasShare ? dueMsOf(call) : call.startedMs + REDIRECT_REPEATED_MS;
    if (!mayLeave || nowMs < dueMs) return false;
    if (!isLogin) this.#redirectedPeers.set(call.peer, absence);
    this.#waiting.delete(call);
    redirect(call, isLogin ? LOGIN_ENDING : STREAM_ENDING, nowMs);
    return true;
  }

  #add(call: GrpcCall, subject: Subject, answerHere: Waiting['answerHere']): void {
    const nowMs = this.#deps.clock.monotonicMs();
    const run = this.#runs.size === 0 ? undefined : this.#runOf(call, subject, nowMs);
    this.#waiting.set(call, { subject, sinceMs: run?.sinceMs ?? nowMs, answerHere });
  }

  /** The run that the call continues: its own, or that of the login that has just ended. */
  #runOf(call: GrpcCall, subject: Subject, nowMs: number): Run | undefined {
    const { voterCount, heartbeatMs } = this.#deps;
    const own = this.#runs.get(keyOf(call, subject));
    const showsLogins = call.metadata('token') !== undefined && this.#peersThatLogIn.has(call.peer);
    if (own !== undefined && showsLogins) return own;
    // Otherwise only the time tells. Each of the other members may hold a call as long as this one.
    const awayMsMax = (voterCount() - 1) * (REDIRECT_REPEATED_MS + heartbeatMs) + RETURN_TRAVEL_MS;
    if (own !== undefined) return nowMs - own.seenMs <= awayMsMax ? own : undefined;
    // On its way here, it may have left each of them once as a login and once as a renewal.
    const login = this.#runs.get(keyOf(call, 'login'));
    return login !== undefined && nowMs - login.seenMs <= 2 * awayMsMax ? login : undefined;
  }
}

/** A login that succeeds on another member shows as a new token, and so ends a run. */
function keyOf(call: GrpcCall, subject: Subject): string {
  return `${call.peer.remoteAddress} ${subject} ${call.metadata('token')}`;
}

/** True if neither a deadline nor the lack of a leader ends the call. */
function isUnbounded(call: GrpcCall): boolean {
  return call.deadlineMs === Number.POSITIVE_INFINITY && call.metadata('hasleader') !== 'true';
}
