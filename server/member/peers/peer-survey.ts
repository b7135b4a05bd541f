// The latest status of each other member. Peers are asked only while the answers are in use,
// so a healthy cluster sends no requests.

import type { SurveyedPeers } from '../../cluster/damage-survey.ts';
import { type PublishedStatus, readStatus } from '../../cluster/member-status.ts';
import type { Parts } from '../parts/member-parts.ts';

/** How often an unwell member asks a peer for its status, and how long an answer stays valid. */
const SURVEY_POLL_MS = 200;
const SURVEY_KEPT_MS = 500;

/** `absent`: no answer within an election timeout. `unknown`: the first request is under way. */
export type PeerAnswer = PublishedStatus | 'absent' | 'unknown';

export interface PeerSurvey {
  /**
   * Asks a peer, unless a request is pending or has just ended. Forgets an outdated answer, unless
   * the caller `isPolling`: it has been asking all along, and is only late.
   */
  refresh(id: bigint, isPolling?: boolean): void;
  /** The latest answer. It stays current only while `refresh` is called. */
  statusOf(id: bigint): PeerAnswer;
}

export function createPeerSurvey(
  { host, config, membership }: Parts<'host' | 'config' | 'membership'>,
  peers: SurveyedPeers,
): PeerSurvey {
  /** `sinceMs`: when the pending request was sent, or else when the last one ended. */
  const known: Map<bigint, { answer: PeerAnswer; isPending: boolean; sinceMs: number }> = new Map();
  const note = (id: bigint, answer: PeerAnswer, isPending: boolean): void => {
    known.set(id, { answer, isPending, sinceMs: host.clock.monotonicMs() });
  };
  const latest = (id: bigint): { answer: PeerAnswer; isPending: boolean; ageMs: number } => {
    const { answer = 'unknown', isPending = false, sinceMs = -Infinity } = known.get(id) ?? {};
    return { answer, isPending, ageMs: host.clock.monotonicMs() - sinceMs };
  };
  return {
    refresh: (id, isPolling = false) => {
      const { answer, isPending, ageMs } = latest(id);
      if (isPending || ageMs < SURVEY_POLL_MS) return;
      const urls = membership.member(id)?.peerUrls ?? [];
      void Promise.any(urls.map(async (url) => readStatus(await peers.status(url)))).then(
        (status) => note(id, status, false),
        () => note(id, 'absent', false),
      );
      const isOutdated = !isPolling && ageMs > SURVEY_KEPT_MS + config.heartbeatIntervalMs;
      note(id, isOutdated ? 'unknown' : answer, true);
    },
    statusOf: (id) => {
      const { answer, isPending, ageMs } = latest(id);
      return isPending && ageMs > config.electionTimeoutMs ? 'absent' : answer;
    },
  };
}
