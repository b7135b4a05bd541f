// Queries the state of a cluster's log archive from the leader, which writes it.
import type { MemberEndpoint, Observed, ObservedArchive } from '../model/observed.ts';

/** Undefined without an archive, or if there is no responding leader. */
export async function observeArchive(
  { cluster, statuses }: Pick<Observed, 'cluster' | 'statuses'>,
  endpoints: readonly MemberEndpoint[],
  ask: (endpoint: MemberEndpoint) => Promise<ObservedArchive['figures']>,
): Promise<ObservedArchive | undefined> {
  if (cluster.spec.archive === undefined) return undefined;
  const leader = endpoints.find(({ name }) => {
    const status = statuses.get(name);
    return status?.kind === 'answered' && status.leaderId === status.memberId;
  });
  if (leader === undefined) return undefined;
  return await ask(leader).then(
    (figures) => ({ member: leader.name, figures }),
    () => undefined,
  );
}
