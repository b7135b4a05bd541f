// Implements `etcdctl top`, which etcd does not have: hot keys, large prefixes and busy users.

import { ClientError } from '../../client/client-error.ts';
import { GrpcStatus } from '../../lib/base/errors.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { sleep } from '../../lib/process/real-timers.ts';
import type { UserUsage } from '../../lib/proto/gen/tenants.ts';
import { atEndpoint, CLUSTER_FLAG, endpointsToAsk } from '../endpoints.ts';
import { applyEnvironment, clientSettings, timeoutOf, withSession } from '../global-flags.ts';
import { Display } from '../print/display.ts';
import { type UserRate, userRatesPrinter } from '../print/tenants.ts';
import { hotKeysPrinter, prefixSizesPrinter } from '../print/top.ts';

export const topCommand: Command = {
  use: 'top <subcommand>',
  short: 'Shows hot keys, the largest prefixes and the busiest users (etcd-ts only)',
  group: Group.cluster,
  sharedFlags: [{ name: 'limit', kind: 'int', initial: '20', usage: 'maximum number of rows' }],
  commands: [
    {
      use: 'keys [prefix]',
      short: 'Counts requests on each endpoint and shows the most requested keys',
      flags: [
        CLUSTER_FLAG,
        { name: 'duration', kind: 'duration', initial: '5s', usage: 'how long to count' },
      ],
      run: (invocation) => keys(invocation).catch(explain),
    },
    {
      use: 'prefixes [prefix]',
      short: 'Shows the prefixes whose keys and values take the most space',
      flags: [
        {
          name: 'separator',
          kind: 'text',
          initial: '/',
          usage: 'separator of the levels of a key',
        },
        { name: 'depth', kind: 'int', initial: '1', usage: 'levels below the prefix to group by' },
      ],
      run: (invocation) => prefixes(invocation).catch(explain),
    },
    {
      use: 'users',
      short: 'Counts requests on each endpoint and shows the busiest users',
      flags: [
        CLUSTER_FLAG,
        { name: 'duration', kind: 'duration', initial: '2s', usage: 'how long to count' },
      ],
      run: (invocation) => users(invocation).catch(explain),
    },
  ],
};

async function keys(invocation: Invocation): Promise<void> {
  const prefix = prefixOf(invocation);
  applyEnvironment(invocation);
  const { flags } = invocation;
  const display = new Display(flags);
  const settings = await clientSettings(invocation);
  const durationMs = Math.ceil(flags.durationMs('duration'));
  const timeoutMs = Math.max(durationMs, 0) + timeoutOf(invocation).timeoutMs;
  const options = { prefix, durationMs, timeoutMs, limit: flags.int('limit') };
  const counts = (await endpointsToAsk(invocation, settings)).map((endpoint) =>
    atEndpoint(settings, endpoint, async ({ top }) => ({
      endpoint,
      ...(await top.hotKeys(endpoint, options)),
    })),
  );
  display.show(hotKeysPrinter, await Promise.all(counts));
}

async function prefixes(invocation: Invocation): Promise<void> {
  const prefix = prefixOf(invocation);
  const { flags } = invocation;
  await withSession(invocation, async ({ client, display, timeout }) => {
    const sizes = await client.top.prefixSizes({
      prefix,
      separator: flags.text('separator'),
      depth: flags.int('depth'),
      limit: flags.int('limit'),
      // Every value is read, which takes longer than the default allows.
      ...(flags.changed('command-timeout') ? timeout : {}),
    });
    display.show(prefixSizesPrinter, sizes);
  });
}

async function users(invocation: Invocation): Promise<void> {
  applyEnvironment(invocation);
  const { flags, args } = invocation;
  const [durationMs, limit] = [flags.durationMs('duration'), flags.int('limit')];
  if (args.length > 0) throw badArgs('top users accepts no arguments');
  if (durationMs <= 0 || limit <= 0) throw badArgs('--duration and --limit must be positive');
  const display = new Display(flags);
  const settings = await clientSettings(invocation);
  const counts = (await endpointsToAsk(invocation, settings)).map((endpoint) =>
    atEndpoint(settings, endpoint, async ({ tenants }): Promise<UserRate[]> => {
      const first = await tenants.usage(endpoint, timeoutOf(invocation));
      const startMs = performance.now();
      await sleep(durationMs);
      const last = await tenants.usage(endpoint, timeoutOf(invocation));
      const seconds = (performance.now() - startMs) / 1000;
      const before = new Map(first.users.map((row) => [row.user, row]));
      return last.users.map((row) => ({
        endpoint,
        seconds,
        ...growthOf(row, before.get(row.user)),
      }));
    }),
  );
  const rows = (await Promise.all(counts)).flat().sort((a, b) => b.requests - a.requests);
  display.show(userRatesPrinter, rows.slice(0, limit));
}

function growthOf(now: UserUsage, before: UserUsage | undefined): UserUsage {
  const growth = { ...now };
  // Counters start over when the member restarts.
  if (before === undefined || before.requests > now.requests) return growth;
  for (const field of ['requests', 'refused', 'receivedBytes', 'sentBytes'] as const)
    growth[field] -= before[field];
  return growth;
}

function prefixOf({ args }: Invocation): string {
  if (args.length > 1) throw badArgs('top command accepts at most one prefix');
  return args[0] ?? '';
}

function explain(error: unknown): never {
  if (!(error instanceof ClientError) || error.status !== GrpcStatus.unimplemented) throw error;
  throw new ExitError(Exit.badFeature, 'top is supported only by members that run etcd-ts');
}
