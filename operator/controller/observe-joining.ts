// Finds out whether a new member could join. Open connections outlast a failure of DNS or a new
// network policy, so a cluster can be healthy although no new member can connect.
import { messageOf } from '../../lib/base/message-of.ts';
import type { MemberEndpoint, Observed } from '../model/observed.ts';
import { STATUS_DEADLINE_MS } from './limits.ts';
import type { MemberPort } from './ports.ts';

/** Returns why a new member could not join; undefined if it could, or no voter is unhealthy. */
export async function observeJoinObstacle(
  port: MemberPort,
  seen: Pick<Observed, 'members' | 'statuses'> & { readonly endpoints: readonly MemberEndpoint[] },
  within: (delayMs: number) => AbortSignal,
): Promise<string | undefined> {
  const { members, statuses, endpoints } = seen;
  const isSick = (
    { metadata, status }: Observed['members'][number],
    name = metadata.name,
  ): boolean =>
    metadata.name === name && status?.phase === 'Voter' && status.unhealthySince !== undefined;
  if (!members.some((member) => isSick(member))) return undefined;
  const sick = endpoints.filter(({ name }) => members.some((member) => isSick(member, name)));
  const well = endpoints.filter(
    (endpoint) => !sick.includes(endpoint) && statuses.get(endpoint.name)?.kind === 'answered',
  );
  if (well.length === 0) return undefined;
  const signal = within(STATUS_DEADLINE_MS);
  const lacksDns = async (group: readonly MemberEndpoint[]): Promise<boolean> => {
    const asked = group.map((endpoint) =>
      port.silentReport(endpoint, signal).catch(() => undefined),
    );
    return (await Promise.all(asked)).some((report) => report?.hasFailingLookups === true);
  };
  const [connected, ...lacking] = await Promise.all([
    Promise.allSettled(well.map((endpoint) => port.connectAnew(endpoint, signal))),
    lacksDns(sick),
    lacksDns(well),
  ]);
  const [first] = connected;
  if (first?.status === 'rejected' && connected.every(({ status }) => status === 'rejected')) {
    return `new connections to healthy members fail (check DNS and network policies): ${messageOf(first.reason)}`;
  }
  // Both groups must report failed lookups: the unhealthy member's node may have lost DNS, and the
  // others' lookups of a deleted Pod may time out upstream.
  return lacking.every(Boolean) ? 'DNS does not answer the members' : undefined;
}
