// Supplies the node's leadership with this member's health, and its peers' fitness and priorities.

import type { IncomingHttpHeaders } from 'node:http';
import type { Logger } from '../../../lib/base/logger.ts';
import { wait } from '../../../lib/process/scheduler.ts';
import { announcedPriority, senderOf } from '../../cluster/transport/peer-headers.ts';
import type { Candidate, TransferReason } from '../../node/duties/successor.ts';
import { HAND_OVER_POLL_MS } from '../components/limits.ts';
import type { Parts } from '../parts/member-parts.ts';
import type { PeerSurvey } from '../peers/peer-survey.ts';

/**
 * How long a stopping leader waits for another member to lead. etcd: TransferLeadership within the
 * request timeout.
 */
const HAND_OVER_MS = 3000;

/** The heartbeats by which a successor may lag and still catch up before a transfer times out. */
const CURRENT_HEARTBEATS = 5;

/** A stopping leader waits this long for its peers' status: a TLS handshake between regions. */
const HAND_OVER_SURVEY_MS = 300;

type Member = Parts<'host' | 'membership' | 'raft' | 'node' | 'disk'>;
type Peers = { readonly survey: PeerSurvey; activeSinceMs(id: bigint): number | undefined };

export function notePriority({ membership, raft }: Member, headers: IncomingHttpHeaders): void {
  const id = senderOf(headers, membership.clusterId);
  if (id !== undefined && id !== membership.localId)
    raft.priorities.set(id, announcedPriority(headers));
}

export class HandOver {
  readonly #member: Member;
  readonly #peers: Peers;
  /** The commit index at each of the last heartbeats, oldest first. */
  #commits: readonly number[] = [];

  constructor(member: Member, peers: Peers) {
    this.#member = member;
    this.#peers = peers;
  }

  tick(logReason: 'stalled' | 'slow' | undefined): void {
    const { raft, node, disk } = this.#member;
    this.#commits = [...this.#commits, raft.committed].slice(-CURRENT_HEARTBEATS);
    const isDamaged = disk.damage !== '' || disk.isDiverged;
    const reason = isDamaged ? 'damaged' : disk.space === 'short' ? 'short' : logReason;
    // A leader with a hung disk cannot wait for the survey, so it starts as soon as the log lags.
    if (reason !== undefined || node.stalls.isLagging) this.#refreshSurvey();
    if (logReason === 'stalled') this.start(logReason);
    else if (reason !== undefined && this.#isSurveyed()) this.start(reason);
  }

  /** Returns the successor, if a transfer has started. */
  start(reason: TransferReason): bigint | undefined {
    const { node } = this.#member;
    node.wake();
    this.#refreshSurvey();
    return node.leadership.transfer(reason, this.#candidates());
  }

  /**
   * Transfers leadership before a stop, so that writes do not pause for an election timeout.
   * Resolves after HAND_OVER_MS if the transfer fails.
   */
  async beforeStop(logger: Logger): Promise<void> {
    const { node, host } = this.#member;
    const until = async (isDone: () => boolean, limitMs: number): Promise<void> => {
      const endMs = host.clock.monotonicMs() + limitMs;
      while (!isDone() && host.clock.monotonicMs() < endMs)
        await wait(host.scheduler, HAND_OVER_POLL_MS);
    };
    await until(() => {
      this.#refreshSurvey();
      return node.stalls.state !== 'healthy' || this.#isSurveyed();
    }, HAND_OVER_SURVEY_MS);
    if (this.start('leaving') === undefined) return;
    await until(() => !node.isLeader && node.leader !== 0n, HAND_OVER_MS);
    logger.info('leadership transfer finished', {
      'new-leader-member-id': node.leader.toString(16),
    });
  }

  #refreshSurvey(): void {
    for (const { id } of this.#candidates()) this.#peers.survey.refresh(id);
  }

  #isSurveyed(): boolean {
    return this.#candidates().every(({ id }) => this.#peers.survey.statusOf(id) !== 'unknown');
  }

  /** The connected voters, by the longest log and then, as in etcd, by the oldest connection. */
  #candidates(): Candidate[] {
    const { raft } = this.#member;
    const { survey, activeSinceMs } = this.#peers;
    const { id: self, members, committed } = raft.status();
    return members
      .filter(({ id, isLearner }) => id !== self && !isLearner && activeSinceMs(id) !== undefined)
      .sort((a, b) => b.match - a.match || (activeSinceMs(a.id) ?? 0) - (activeSinceMs(b.id) ?? 0))
      .map(({ id, match, state, recentActive }) => {
        const answer = survey.statusOf(id);
        const assumed = recentActive ? 'fit' : 'unavailable';
        return {
          id,
          fitness: typeof answer === 'string' ? assumed : answer.fitness,
          priority: raft.priorities.of(id),
          isCurrent: match >= (state === 'replicate' ? (this.#commits[0] ?? 0) : committed),
          lagCount: Math.max(0, committed - match),
        };
      });
  }
}
