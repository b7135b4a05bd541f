// Asks the other members whether they have disk space. Only a member that is short of it, or a
// leader under NOSPACE, needs to know.

import type { Clock } from '../../../lib/base/clock.ts';
import type { SurveyedPeers } from '../../cluster/damage-survey.ts';
import { formatId, type Member } from '../../cluster/member.ts';
import type { PeerSpace } from '../../node/space/plan-space.ts';

type Answer = Pick<PeerSpace, 'state' | 'storeBytes'>;

interface Known {
  answer: Answer;
  /** When the unanswered question was sent. */
  askedMs: number | undefined;
  /** When the leader last said that it hears from this member. */
  followsMs: number;
}

const ABSENT: Answer = { state: 'absent', storeBytes: Infinity };

export class PeerSpaces {
  readonly #peers: SurveyedPeers;
  readonly #clock: Clock;
  readonly #patienceMs: number;
  #known: Map<bigint, Known> = new Map();

  /** `patienceMs`: a member that takes longer to answer counts as absent. */
  constructor(peers: SurveyedPeers, clock: Clock, patienceMs: number) {
    this.#peers = peers;
    this.#clock = clock;
    this.#patienceMs = patienceMs;
  }

  ask(members: readonly Member[]): void {
    for (const { id, peerUrls } of members) {
      const known: Known = this.#known.get(id) ?? {
        answer: { state: 'unknown', storeBytes: Infinity },
        askedMs: undefined,
        followsMs: Number.NEGATIVE_INFINITY,
      };
      this.#known.set(id, known);
      if (known.askedMs !== undefined) continue;
      known.askedMs = this.#clock.monotonicMs();
      void Promise.any(peerUrls.map((url) => this.#peers.status(url)))
        .then(
          (status) => this.#read(status),
          () => ABSENT,
        )
        .then((answer) => Object.assign(known, { answer, askedMs: undefined }));
    }
  }

  /** For when nobody is asked any more, since the answers grow old. */
  forget(): void {
    if (this.#known.size > 0) this.#known = new Map();
  }

  of({ id, isLearner }: Member): PeerSpace {
    const known = this.#known.get(id);
    const member = { id, isVoter: !isLearner };
    if (known === undefined) return { ...member, state: 'unknown', storeBytes: Infinity };
    const nowMs = this.#clock.monotonicMs();
    const answer = nowMs - (known.askedMs ?? nowMs) > this.#patienceMs ? ABSENT : known.answer;
    // Only the link to this member is down. If it is short too, it will step back or say so itself.
    const follows = answer === ABSENT && nowMs - known.followsMs < this.#patienceMs;
    return { ...member, ...answer, ...(follows && { state: 'room' }) };
  }

  /** Go etcd and earlier releases say nothing of their space, and never step back. */
  #read(status: Readonly<Record<string, unknown>>): Answer {
    const { space, isHealthy, followerIds, sizeBytes, diskBytes = sizeBytes } = status;
    for (const [id, known] of this.#known) {
      const follows = Array.isArray(followerIds) && followerIds.includes(formatId(id));
      if (follows) known.followsMs = this.#clock.monotonicMs();
    }
    if (space === 'out') return { state: space, storeBytes: Infinity };
    if (isHealthy === false) return { state: 'absent', storeBytes: Infinity };
    // A member that is behind may be small for that reason.
    const storeBytes = Math.min(Number(sizeBytes), Number(diskBytes));
    const isKnown = status['isLeader'] === true && storeBytes >= 0;
    return {
      state: space === 'short' ? space : 'room',
      storeBytes: isKnown ? storeBytes : Infinity,
    };
  }
}
