// Decides whether refused connections count as the death of a member. A proxy in front of a live
// member refuses them too while it restarts, and the two look alike until the member is back.

import type { MemberId } from './types.ts';

/** A member that is away for longer than this would have lost its leadership in any case. */
const FALSE_ALARM_ELECTION_TIMEOUTS = 2;

/**
 * How long followers wait out their election timeout after a false alarm: an hour by default, which
 * outlasts a rollout of proxies. The price is a failover as slow as etcd's.
 */
export const WARY_ELECTION_TIMEOUTS = 3600;

interface Peer {
  /** Identifies its process; empty if it does not say. */
  readonly incarnation: string;
  /** The tick at which it began to refuse connections. */
  refusedAt: number | undefined;
}

export class FalseAlarms {
  readonly #electionTicks: number;
  readonly #peers: Map<MemberId, Peer> = new Map();
  #now = 0;
  #waryUntil = 0;

  constructor(electionTicks: number) {
    this.#electionTicks = electionTicks;
  }

  tick(): void {
    this.#now++;
  }

  /** Returns whether to believe it. Members are set up alike, so a false alarm counts for all. */
  refused(id: MemberId): boolean {
    const peer = this.#peers.get(id);
    if (peer !== undefined) peer.refusedAt ??= this.#now;
    return this.#now >= this.#waryUntil;
  }

  /** Returns true if the same process is back so soon that waiting could have saved an election. */
  connected(id: MemberId, incarnation: string): boolean {
    const before = this.#peers.get(id);
    this.#peers.set(id, { incarnation, refusedAt: undefined });
    if (before?.refusedAt === undefined || before.incarnation !== incarnation) return false;
    if (this.#now - before.refusedAt > FALSE_ALARM_ELECTION_TIMEOUTS * this.#electionTicks)
      return false;
    this.#waryUntil = this.#now + WARY_ELECTION_TIMEOUTS * this.#electionTicks;
    return true;
  }
}
