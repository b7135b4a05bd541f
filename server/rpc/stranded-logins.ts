// Recognizes a client of clientv3 that has tried to log in for a whole request timeout, and has
// found no member with a leader. Each login carries the client's last token, so a login that
// succeeds elsewhere shows as a new token.

import type { Clock } from '../../lib/base/clock.ts';
import type { LeaderAbsence } from '../node/leader-contact.ts';
import type { GrpcCall, GrpcPeer } from './grpc/types.ts';

export interface StrandedLoginDeps {
  readonly absence: () => LeaderAbsence | undefined;
  readonly clock: Clock;
  readonly requestTimeoutMs: number;
  readonly leaseTtlSeconds: (id: bigint) => number | undefined;
  readonly voterCount: () => number;
}

interface FirstLogin {
  readonly token: string;
  readonly absence: LeaderAbsence;
  readonly atMs: number;
}

export class StrandedLogins {
  readonly #deps: StrandedLoginDeps;
  readonly #first: WeakMap<GrpcPeer, FirstLogin> = new WeakMap();
  /** Until when each connection counts as that of a holder. */
  readonly #holders: WeakMap<GrpcPeer, number> = new WeakMap();

  constructor(deps: StrandedLoginDeps) {
    this.#deps = deps;
  }

  /** Notes a login. One with a deadline ends by itself. */
  noteLogin(call: GrpcCall): void {
    const absence = this.#deps.absence();
    const token = call.metadata('token');
    if (absence === undefined || token === undefined || !isUnbounded(call)) return;
    const first = this.#first.get(call.peer);
    if (first?.token === token && first.absence === absence) return;
    this.#first.set(call.peer, { token, absence, atMs: this.#deps.clock.monotonicMs() });
  }

  /** True for a call without a deadline whose client is stranded. */
  isStranded(call: GrpcCall): boolean {
    const { absence, clock, requestTimeoutMs } = this.#deps;
    const first = this.#first.get(call.peer);
    if (first === undefined || first.absence !== absence() || !isUnbounded(call)) return false;
    const lastedMs = clock.monotonicMs() - first.atMs;
    return first.token === call.metadata('token') && lastedMs >= requestTimeoutMs;
  }

  /** Notes the first renewal of a keep-alive stream. The next ones may go to the other members. */
  noteRenewal(call: GrpcCall, id: bigint): void {
    const { leaseTtlSeconds, voterCount } = this.#deps;
    this.noteLeaseCall(call, voterCount() * (leaseTtlSeconds(id) ?? 0));
  }

  /**
   * Notes a grant or a renewal, with the time within which the next renewal is due. Only the stream
   * of `KeepAlive` always requires a leader.
   */
  noteLeaseCall(call: GrpcCall, dueSeconds: number): void {
    if (call.metadata('hasleader') === 'true') return;
    const untilMs = this.#deps.clock.monotonicMs() + 1000 * dueSeconds;
    this.#holders.set(call.peer, Math.max(untilMs, this.#holders.get(call.peer) ?? untilMs));
  }

  /** Whether the call's connection may be that of a program that uses `KeepAliveOnce`. */
  mayHoldLease({ peer }: GrpcCall): boolean {
    const [first, untilMs] = [this.#first.get(peer), this.#holders.get(peer)];
    return first !== undefined && untilMs !== undefined && first.atMs <= untilMs;
  }
}

/** True if neither a deadline nor the lack of a leader ends the call. */
export function isUnbounded(call: GrpcCall): boolean {
  return call.deadlineMs === Number.POSITIVE_INFINITY && call.metadata('hasleader') !== 'true';
}
