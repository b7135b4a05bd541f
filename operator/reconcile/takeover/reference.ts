// Chooses the member whose hash a learner is compared with. Go etcd commits nothing while it
// hashes, so a hash on its only member stops all writes, and leases can expire.

import { formatBytes } from '../../api/quantity.ts';
import { isAccepted } from '../../api/takeover.ts';
import { votersOf } from '../view/source.ts';
import { type ClusterView, stayingVoters } from '../view/view.ts';
import { acceptAdvice } from './steps.ts';

/** How fast Go etcd hashes its database on a busy machine: 422 MB took 16 s. */
const HASH_BYTES_PER_SECOND = 25 * 1024 ** 2;
/** A pause of writes up to this is like a change of leader, and is below etcd's shortest lease. */
const HASH_PAUSE_MS_MAX = 1_000;
/** The two choices in takeover.accept. */
const WRITE_PAUSE = 'write-pause';
export const UNVERIFIED_COPY = 'unverified-copy';

export interface Reference {
  readonly name: string;
  /** The name of its endpoint. */
  readonly endpoint: string;
  /** It is the only voter. */
  readonly isBlocking: boolean;
}

/** A voter of ours was compared before its promotion, and serves on while it hashes. */
export function referenceOf(view: ClusterView): Reference | undefined {
  const ours = stayingVoters(view).filter(({ isHealthy, isCaughtUp }) => isHealthy && isCaughtUp);
  const own = ours.find(({ isLeader }) => !isLeader) ?? ours[0];
  if (own !== undefined) return { name: own.name, endpoint: own.name, isBlocking: false };
  const voters = votersOf(view.source);
  const { name = '', endpoint } = voters.find(({ isLeader }) => !isLeader) ?? voters[0] ?? {};
  if (endpoint === undefined || (voters.length === 1 && view.counts.voters > 1)) return undefined;
  return { name, endpoint, isBlocking: voters.length === 1 };
}

/** For the check: what the hash costs a source of one Go member, until the owner has chosen. */
export function hashCost({ cluster, observed }: ClusterView): readonly string[] {
  const { memberList, statuses = new Map<string, never>() } = observed.source ?? {};
  const answer = [...statuses.values()].find((each) => each.kind === 'answered');
  const isAlone = memberList?.kind === 'known' && memberList.entries.length === 1;
  // Only etcd-ts reports on its disk.
  if (!isAlone || answer === undefined || answer.disk !== undefined) return [];
  const seconds = answer.dbSizeBytes / HASH_BYTES_PER_SECOND;
  const hasChosen = [WRITE_PAUSE, UNVERIFIED_COPY].some((name) => isAccepted(cluster, name));
  if (hasChosen || seconds * 1000 <= HASH_PAUSE_MS_MAX) return [];
  return [
    `the source's only member stops all writes while it hashes its ${formatBytes(answer.dbSizeBytes)} for the comparison with our copy, once at the join and once at the handover. On a busy machine that takes about ${Math.ceil(seconds)} s, and shorter leases may expire: ${acceptAdvice(WRITE_PAUSE)}, or ${UNVERIFIED_COPY} to do without the comparison`,
  ];
}
