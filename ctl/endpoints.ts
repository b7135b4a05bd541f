// Helpers for commands that query each endpoint separately: those in --endpoints or, with
// --cluster, those that the members advertise.
import type { EtcdClient } from '../client/client.ts';
import { formatDurationNs } from '../lib/base/duration.ts';
import type { Invocation } from '../lib/command-line/command.ts';
import { Exit } from '../lib/command-line/exit-error.ts';
import type { FlagSpec } from '../lib/command-line/flag-set.ts';
import { clientCall } from './failure.ts';
import { boolFlag } from './flag-specs.ts';
import { type ClientSettings, endpointsOf, openClient } from './global-flags.ts';

export const CLUSTER_FLAG: FlagSpec = boolFlag(
  'cluster',
  'use the endpoints of all cluster members instead of --endpoints',
);

/** Throws ExitError if the member list cannot be fetched. */
export async function endpointsToAsk(
  invocation: Invocation,
  settings: ClientSettings,
  linearizable = true,
): Promise<readonly string[]> {
  const { flags } = invocation;
  // etcd: an empty entry fails here, so that an unset variable leaves no member unchecked.
  if (!flags.bool('cluster')) return flags.list('endpoints').map((entry) => entry.trim());
  await using client = await openClient(settings, await endpointsOf(invocation));
  const { members } = await clientCall(
    Exit.error,
    () => client.cluster.memberList({ linearizable }),
    (text) => `failed to fetch endpoints from etcd cluster member list: ${text}`,
  );
  return members.flatMap((member) => member.clientUrls);
}

/** Runs `use` with a client of that endpoint alone. */
export async function atEndpoint<Result>(
  settings: ClientSettings,
  endpoint: string,
  use: (client: EtcdClient) => Promise<Result>,
): Promise<Result> {
  await using client = await openClient(settings, [endpoint]);
  return await use(client);
}

/** The time since `startMs`, a performance.now() value, as a Go duration. */
export function tookSince(startMs: number): string {
  return formatDurationNs(Math.round((performance.now() - startMs) * 1e6));
}
