// Asks the other members whether they have disk space. Only a member that is short of it, or a
// leader under NOSPACE, needs to know.

import type { Clock } from '../../../lib/base/clock.ts';
import type { SurveyedPeers } from '../../cluster/damage-survey.ts';
import { formatId, type Member } from '../../cluster/member.ts';
import { bytesAfter } from '../../node/space/backlog.ts';
import type { PeerSpace, SpaceFacts } from '../../node/space/plan-space.ts';

type Status = Readonly<Record<string, unknown>>;

interface Known {
  /** The last answer; see own-status.ts. */
  status: Status | 'absent' | 'unknown';
  /** When the unanswered question was sent. */
  askedMs: number | undefined;
  /** When the leader last said that it hears from this member. */
  followsMs: number;
}

export class PeerSpaces {
  readonly #peers: SurveyedPeers;
  readonly #clock: Clock;
  readonly #patienceMs: number;
  readonly #known: Map<bigint, Known> = new Map();

  /** `patienceMs`: a member that takes longer to answer counts as absent. */
  constructor(peers: SurveyedPeers, clock: Clock, patienceMs: number) {
    this.#peers = peers;
    this.#clock = clock;
    this.#patienceMs = patienceMs;
  }

  ask(members: readonly Member[]): void {
    for (const { id, peerUrls } of members) {
      const known: Known = this.#known.get(id) ?? {
        status: 'unknown',
        askedMs: undefined,
        followsMs: Number.NEGATIVE_INFINITY,
      };
      this.#known.set(id, known);
      if (known.askedMs !== undefined) continue;
      known.askedMs = this.#clock.monotonicMs();
      void Promise.any(peerUrls.map((url) => this.#peers.status(url)))
        .catch(() => 'absent' as const)
        .then((status) => {
          Object.assign(known, { status, askedMs: undefined });
          if (status !== 'absent') this.#noteFollowers(status['followerIds']);
        });
    }
  }

  /** For when nobody is asked any more, since the answers grow old. */
  forget(): void {
    this.#known.clear();
  }

  of({ id, isLearner }: Member): PeerSpace {
    return { id, isVoter: !isLearner, state: this.#stateOf(id) };
  }

  /** What the leader has said, for a member whose log ends at an index. */
  leader(lastIndex: number): SpaceFacts['leader'] {
    for (const id of this.#known.keys()) {
      const status = this.#statusOf(id);
      if (typeof status === 'string' || status['isLeader'] !== true) continue;
      const { sizeBytes, diskBytes = sizeBytes, backlog } = status;
      const storeBytes = Math.min(Number(sizeBytes), Number(diskBytes));
      const rows = Array.isArray(backlog) ? backlog.filter(Array.isArray) : [];
      const pairs = rows.map(([index, bytes]) => [Number(index), Number(bytes)] as const);
      return { storeBytes, catchUpBytes: bytesAfter(pairs, lastIndex) ?? storeBytes };
    }
    return undefined;
  }

  #statusOf(id: bigint): Known['status'] {
    const { status = 'unknown', askedMs = Infinity } = this.#known.get(id) ?? {};
    return this.#clock.monotonicMs() - askedMs > this.#patienceMs ? 'absent' : status;
  }

  /** Go etcd and earlier releases say nothing of their space, and never step back. */
  #stateOf(id: bigint): PeerSpace['state'] {
    const status = this.#statusOf(id);
    const silentMs = this.#clock.monotonicMs() - (this.#known.get(id)?.followsMs ?? 0);
    // Only the link to this member is down. If it is short too, it will step back or say so itself.
    if (status === 'absent' && silentMs < this.#patienceMs) return 'room';
    if (typeof status === 'string') return status;
    if (status['space'] === 'out') return 'out';
    if (status['isHealthy'] === false) return 'absent';
    return status['space'] === 'short' ? 'short' : 'room';
  }

  #noteFollowers(ids: unknown): void {
    for (const [id, known] of this.#known) {
      if (Array.isArray(ids) && ids.includes(formatId(id)))
        known.followsMs = this.#clock.monotonicMs();
    }
  }
}
