// Asks the leader of a cluster that has passed half of its quota whether it was ever compacted.
import type { MemberEndpoint, Observed } from '../model/observed.ts';
import { isPastHalfQuota } from '../reconcile/status/never-compacted.ts';

/** Empty below half of the quota, or if no leader responds. */
export async function observeCompaction(
  seen: Pick<Observed, 'cluster' | 'statuses'>,
  endpoints: readonly MemberEndpoint[],
  ask: (endpoint: MemberEndpoint) => Promise<boolean>,
): Promise<Pick<Observed, 'isCompacted'>> {
  if (isPastHalfQuota(seen) !== true) return {};
  const leader = endpoints.find(({ name }) => {
    const status = seen.statuses.get(name);
    return status?.kind === 'answered' && status.leaderId === status.memberId;
  });
  if (leader === undefined) return {};
  return await ask(leader).then(
    (isCompacted) => ({ isCompacted }),
    () => ({}),
  );
}
