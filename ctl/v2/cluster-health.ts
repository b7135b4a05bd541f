// Implements `cluster-health`, which checks every member. etcd:
// etcdctl/ctlv2/command/cluster_health.go.
import { setTimeout as pause } from 'node:timers/promises';
import { readObject } from '../../lib/base/json.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { SilentExit } from '../../lib/command-line/exit-error.ts';
import { printLine } from '../../lib/process/output.ts';
import { untilInterrupted } from '../interrupt.ts';
import { switchFlag, type V2Command, type V2Invocation } from './command.ts';
import { failure, V2Exit } from './failure.ts';
import type { V2Client } from './http-client.ts';
import { HEALTH_INTERVAL_MS, HEALTH_TIMEOUT_MS } from './limits.ts';
import { MembersApi, type V2Member } from './members.ts';
import { openClientAsGiven } from './session.ts';

export const clusterHealthCommand: V2Command = {
  name: 'cluster-health',
  takes: '',
  short: 'Checks the health of every member',
  flags: [switchFlag('forever', 'check every 10 seconds until CTRL+C', 'f')],
  run: clusterHealth,
};

async function clusterHealth({ globals, flags }: V2Invocation): Promise<void> {
  const client = await openClientAsGiven(globals);
  const members = await listMembers(client);
  if (!flags.bool('forever')) {
    if (!(await checkAll(client, members))) throw new SilentExit(V2Exit.notHealthy);
    return;
  }
  await untilInterrupted(async (signal) => {
    while (!signal.aborted) {
      await checkAll(client, members);
      printLine('\nnext check after 10 second...\n');
      // Rejects on interrupt, which the loop condition handles.
      await pause(HEALTH_INTERVAL_MS, undefined, { signal }).catch(() => {});
    }
  });
}

async function listMembers(client: V2Client): Promise<readonly V2Member[]> {
  try {
    return await new MembersApi(client).list();
  } catch (error) {
    printLine('cluster may be unhealthy: failed to list members');
    throw failure(V2Exit.server, error);
  }
}

/** Returns true if all members are healthy. */
async function checkAll(client: V2Client, members: readonly V2Member[]): Promise<boolean> {
  let healthyCount = 0;
  for (const member of members) if (await isHealthy(client, member)) healthyCount++;
  const isWhole = healthyCount === members.length;
  const some = healthyCount === 0 ? 'unavailable' : 'degraded';
  printLine(`cluster is ${isWhole ? 'healthy' : some}`);
  return isWhole;
}

/** The first URL that answers decides. */
async function isHealthy(client: V2Client, { id, clientUrls }: V2Member): Promise<boolean> {
  if (clientUrls.length === 0) {
    printLine(`member ${id} is unreachable: no available published client urls`);
    return false;
  }
  for (const url of clientUrls) {
    try {
      const health = await askHealth(client, url);
      const [state, result] = health ? ['healthy', 'healthy'] : ['unhealthy', 'unhealthy'];
      printLine(`member ${id} is ${state}: got ${result} result from ${url}`);
      return health;
    } catch (error) {
      printLine(`failed to check the health of member ${id} on ${url}: ${messageOf(error)}`);
    }
  }
  printLine(`member ${id} is unreachable: [${clientUrls.join(' ')}] are all unreachable`);
  return false;
}

async function askHealth(client: V2Client, url: string): Promise<boolean> {
  const path = `${url}/health`;
  try {
    const request = { method: 'GET', path: '/health' } as const;
    const { body } = await client.askAt(new URL(path), request, HEALTH_TIMEOUT_MS);
    const { health } = readObject(JSON.parse(body));
    return health === 'true' || health === true;
  } catch (cause) {
    throw new Error(`Get "${path}": ${messageOf(cause)}`, { cause });
  }
}
