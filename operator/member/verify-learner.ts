// Verifies a learner during a takeover. Unlike compare-data.ts, it passes only on proof: whatever
// cannot be established is a failure.

import { PORTS } from '../api/names.ts';
import type { MaintenanceWork } from '../model/maintenance.ts';
import type { ReachedMember } from './maintain.ts';
import { readMetrics } from './metrics-text.ts';

/** The quick questions before a learner's hash must not use up the long deadline of that hash. */
const VERIFY_QUESTION_MS = 5_000;

type Verification = MaintenanceWork & { readonly kind: 'verify' };

/** `isFinal` makes the planner back off, since a hash is expensive for the source. */
class VerificationError extends Error {
  readonly isFinal: boolean = true;
}

/** Resolves with a summary for the event. */
export async function verifyLearner(
  { learner: name, peers }: Verification,
  [learner, source]: readonly [ReachedMember, ReachedMember | undefined],
  signal: AbortSignal,
): Promise<string> {
  const { url } = learner;
  const soon = AbortSignal.any([signal, AbortSignal.timeout(VERIFY_QUESTION_MS)]);
  const absent = notConnected(await readMetrics(url, soon), peers);
  if (absent.length > 0) {
    throw new VerificationError(
      `no connection from ${absent.join(', ')} to ${new URL(url).hostname}:${PORTS.peer}. The source has to resolve and reach this name, and each side has to accept the other's peer certificate`,
    );
  }
  if (source === undefined) return 'the source has connected to it';
  return await compareHashes(name, [learner, source], signal);
}

export async function compareHashes(
  name: string,
  both: readonly [learner: ReachedMember, source: ReachedMember],
  signal: AbortSignal,
): Promise<string> {
  const soon = AbortSignal.any([signal, AbortSignal.timeout(VERIFY_QUESTION_MS)]);
  const seen = await Promise.all(
    both.map(({ client }) => client.maintenance.status({ signal: soon })),
  );
  const revision = Math.min(...seen.map(({ header }) => header?.revision ?? 0));
  const hashesAt = (at: number) =>
    Promise.all(both.map(({ client, url }) => client.maintenance.hashKv(url, at, { signal })));
  // An idle cluster may be compacted at its newest revision. Asked by number, etcd then refuses, or
  // returns the hash from before that compaction, which the learner never had.
  const isCurrent = ({ header }: Pick<(typeof seen)[number], 'header'>): boolean =>
    header?.revision === revision;
  const newest = seen.every(isCurrent) ? await hashesAt(0) : undefined;
  const [ours, theirs] = newest?.every(isCurrent) ? newest : await hashesAt(revision);
  if (ours?.compactRevision !== theirs?.compactRevision) {
    throw new VerificationError('a compaction came between the two hashes; trying again');
  }
  if (ours?.hash === theirs?.hash) return `equal at revision ${revision}`;
  throw new VerificationError(
    `its data differs from the source's at revision ${revision}. Compare the source's members with etcdctl endpoint hashkv --cluster; to copy the data again: kubectl delete etcdmember ${name}`,
  );
}

function notConnected(metrics: string, peers: Verification['peers']): readonly string[] {
  const open = metrics.matchAll(/^etcd_network_peer_inbound_streams\{From="(\w+)"\} [1-9]/gm);
  const ids = new Set([...open].map(([, id]) => id));
  return peers.filter(({ id }) => !ids.has(id)).map(({ name }) => name);
}
