// Implements `etcdctl endpoint`. etcd: ep_command.go.
import type { EtcdClient } from '../../client/client.ts';
import { isEtcdError, OUT_OF_SERVICE } from '../../lib/base/errors.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { Exit, ExitError, SilentExit } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { writeError } from '../../lib/process/output.ts';
import type { AlarmMember } from '../../lib/proto/gen/rpc.ts';
import { atEndpoint, CLUSTER_FLAG, endpointsToAsk, tookSince } from '../endpoints.ts';
import { errorText } from '../failure.ts';
import { intFlag } from '../flag-specs.ts';
import { type ClientSettings, clientSettings } from '../global-flags.ts';
import { REFUSAL_PROBE_MS } from '../limits.ts';
import { Display } from '../print/display.ts';
import type { EndpointHealth } from '../print/endpoints.ts';
import {
  endpointHashPrinter,
  endpointHealthPrinter,
  endpointStatusPrinter,
} from '../print/endpoints.ts';
import { alarmName } from '../print/enum-names.ts';

const DEADLINE_EXCEEDED = 'context deadline exceeded';
const REFUSES_CLIENTS =
  'the member refuses clients, because its disk is stalled or its store is damaged';

export const endpointCommand: Command = {
  use: 'endpoint <subcommand>',
  short: 'Shows health, status and hashes of endpoints',
  group: Group.cluster,
  sharedFlags: [CLUSTER_FLAG],
  commands: [
    { use: 'health', short: 'Checks the health of each endpoint', run: health },
    {
      use: 'status',
      short: 'Shows the status of each endpoint',
      long: `Shows the status of each endpoint. Columns of the format simple: endpoint, ID,
version, storage version, size, size in use, share not in use, quota, is leader, is learner, raft term,
raft index, raft applied index, errors, version of a downgrade, whether a downgrade is on.`,
      run: status,
    },
    {
      use: 'hashkv',
      short: 'Shows the hash of the key-value history of each endpoint',
      flags: [intFlag('rev', 'maximum revision to hash (0: all)')],
      run: hashKv,
    },
  ],
};

/** A client's settings, the display, and the endpoints to ask. */
async function prepare(invocation: Invocation): Promise<{
  readonly settings: ClientSettings;
  readonly display: Display;
  readonly endpoints: readonly string[];
}> {
  const settings = await clientSettings(invocation);
  const display = new Display(invocation.flags);
  return { settings, display, endpoints: await endpointsToAsk(invocation, settings) };
}

async function health(invocation: Invocation): Promise<void> {
  const { settings, display, endpoints } = await prepare(invocation);
  const list: EndpointHealth[] = [];
  await Promise.all(
    endpoints.map(async (endpoint) => {
      const startMs = performance.now();
      const found = await atEndpoint(settings, endpoint, (client) =>
        healthOf(client, endpoint, settings),
      ).catch((error: unknown): EndpointHealth => {
        // etcd: an entry for which no client can be made is unhealthy, and hides no other.
        return { endpoint, health: false, took: tookSince(startMs), error: errorText(error) };
      });
      // Listed in response order, as in etcd's etcdctl.
      list.push(found);
    }),
  );
  display.show(endpointHealthPrinter, list);
  if (list.some(({ error }) => error !== '')) throw new ExitError(Exit.error, 'unhealthy cluster');
}

async function healthOf(
  client: EtcdClient,
  endpoint: string,
  settings: ClientSettings,
): Promise<EndpointHealth> {
  const startMs = performance.now();
  const problem = await problemOf(() => client.kv.get('health'));
  const took = tookSince(startMs);
  if (problem !== '') {
    return { endpoint, health: false, took, error: await withCause(problem, endpoint, settings) };
  }
  const alarms = await alarmsOf(client);
  return { endpoint, health: alarms === '', took, error: alarms };
}

/** A permission error counts as healthy, because the request went through consensus. */
async function problemOf(ask: () => Promise<unknown>): Promise<string> {
  try {
    await ask();
    return '';
  } catch (error) {
    return isEtcdError(error) && error.code === 'permissionDenied' ? '' : refusalText(error);
  }
}

/** A refused or waiting read or login ends with its deadline, which hides the cause. */
export async function withCause(
  text: string,
  endpoint: string,
  settings: ClientSettings,
): Promise<string> {
  if (text !== DEADLINE_EXCEEDED) return text;
  const [isRefusing, reason] = await Promise.all([
    atEndpoint(settings, endpoint, (client) => refusesClients(client, endpoint)),
    diskProblemAt(endpoint, settings),
  ]);
  if (isRefusing) return `${text}: ${REFUSES_CLIENTS}`;
  return reason === undefined ? text : `${text}: ${reason}`;
}

/** This call is not retried and needs no login, and no member has the revision to hash. */
async function refusesClients(client: EtcdClient, endpoint: string): Promise<boolean> {
  const options = { token: '', timeoutMs: REFUSAL_PROBE_MS };
  const ask = client.maintenance.hashKv(endpoint, Number.MAX_SAFE_INTEGER, options);
  return (await ask.then(() => '', errorText)).includes(OUT_OF_SERVICE);
}

/**
 * Reads a member's disk problem from /health, which needs no login. A member that the cluster needs
 * keeps serving clients despite the problem.
 */
async function diskProblemAt(
  endpoint: string,
  { tls }: ClientSettings,
): Promise<string | undefined> {
  const { V2Client } = await import('../v2/http-client.ts');
  const limits = { timeoutMs: REFUSAL_PROBE_MS, totalTimeoutMs: REFUSAL_PROBE_MS };
  const http = new V2Client([], { tls: tls ?? {}, credentials: undefined, ...limits });
  const base = endpoint.includes('://') ? endpoint : `${tls ? 'https' : 'http'}://${endpoint}`;
  try {
    const url = new URL('/health?serializable=true', base);
    const { body } = await http.askAt(url, { method: 'GET', path: '' }, REFUSAL_PROBE_MS);
    return /the disk is stalled|the store is damaged/.exec(body)?.[0];
  } catch {
    return undefined;
  }
}

/** The member's own words are those on which clients move to another one, and name no cause. */
export function refusalText(error: unknown): string {
  const text = errorText(error);
  return text.includes(OUT_OF_SERVICE) ? `${text}: ${REFUSES_CLIENTS}` : text;
}

async function alarmsOf(client: EtcdClient): Promise<string> {
  let alarms: readonly AlarmMember[];
  try {
    alarms = (await client.maintenance.alarms()).alarms;
  } catch {
    return 'Unable to fetch the alarm list';
  }
  if (alarms.length === 0) return '';
  return `Active Alarm(s): ${alarms.map(({ alarm }) => `${alarmName(alarm)} `).join('')}`;
}

async function status(invocation: Invocation): Promise<void> {
  const { settings, display, endpoints } = await prepare(invocation);
  const { list, failure } = await askEach(settings, endpoints, 'status', (client, endpoint) =>
    client.maintenance.status({ endpoint }),
  );
  display.show(endpointStatusPrinter, list);
  if (failure !== undefined) throw new SilentExit(Exit.error);
}

async function hashKv(invocation: Invocation): Promise<void> {
  const { settings, display, endpoints } = await prepare(invocation);
  const revision = invocation.flags.int('rev');
  const { list, failure } = await askEach(settings, endpoints, 'hash', (client, endpoint) =>
    client.maintenance.hashKv(endpoint, revision),
  );
  display.show(endpointHashPrinter, list);
  if (failure !== undefined) throw new ExitError(Exit.error, failure);
}

/** Queries endpoints sequentially. Prints each failure immediately and returns the last. */
async function askEach<Response>(
  settings: ClientSettings,
  endpoints: readonly string[],
  what: string,
  ask: (client: EtcdClient, endpoint: string) => Promise<Response>,
): Promise<{
  readonly list: readonly { readonly endpoint: string; readonly response: Response }[];
  readonly failure: string | undefined;
}> {
  const list: { readonly endpoint: string; readonly response: Response }[] = [];
  let failure: string | undefined;
  for (const endpoint of endpoints) {
    try {
      const response = await atEndpoint(settings, endpoint, (client) => ask(client, endpoint));
      list.push({ endpoint, response });
    } catch (error) {
      failure = await withCause(refusalText(error), endpoint, settings);
      writeError(`Failed to get the ${what} of endpoint ${endpoint} (${failure})\n`);
    }
  }
  return { list, failure };
}
