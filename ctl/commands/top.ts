// Implements `etcdctl top`, which etcd does not have: hot keys, large prefixes and busy clients.

import type { HotKeysOptions, PrefixSizesOptions, Top } from '../../client/top.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { rawBytes } from '../../lib/command-line/raw-text.ts';
import { sleep } from '../../lib/process/real-timers.ts';
import type { UserUsage } from '../../lib/proto/gen/tenants.ts';
import { CLUSTER_FLAG } from '../endpoints.ts';
import { boolFlag, durationFlag, intFlag, textFlag } from '../flag-specs.ts';
import { applyEnvironment, givenTimeout, timeoutOf, withSession } from '../global-flags.ts';
import { Display } from '../print/display.ts';
import type { Printer } from '../print/printer.ts';
import { type UserRate, userRatesPrinter } from '../print/tenants.ts';
import {
  clientsPrinter,
  historyPrinter,
  hotKeysPrinter,
  keyBytesPrinter,
  prefixSizesPrinter,
} from '../print/top.ts';
import { askMembers, explained } from './top-members.ts';

const GROUP_FLAGS: NonNullable<Command['flags']> = [
  textFlag('separator', 'separator of the levels of a key', '/'),
  intFlag(
    'depth',
    'levels below the prefix to group by; if not given, a prefix that holds nearly everything is replaced by its parts',
    1,
  ),
];

export const topCommand: Command = {
  use: 'top <subcommand>',
  short: 'Shows hot keys, the largest prefixes and the busiest clients (etcd-ts only)',
  group: Group.cluster,
  sharedFlags: [intFlag('limit', 'maximum number of rows', 20)],
  commands: [
    {
      use: 'keys [prefix]',
      short: 'Counts requests on each endpoint and shows the most requested keys',
      flags: [
        CLUSTER_FLAG,
        durationFlag('duration', 'how long to count', '5s'),
        textFlag('sort-by', 'requests, bytes or time', 'requests'),
      ],
      takesBytes: true,
      run: keys,
    },
    {
      use: 'prefixes [prefix]',
      short: 'Shows the prefixes whose keys and values take the most space, without history',
      flags: GROUP_FLAGS,
      takesBytes: true,
      run: prefixes,
    },
    {
      use: 'history [prefix]',
      short: 'Shows the prefixes and keys with the most old revisions',
      flags: [...GROUP_FLAGS, textFlag('sort-by', 'bytes or revisions', 'bytes')],
      takesBytes: true,
      run: history,
    },
    {
      use: 'clients',
      short: 'Counts the load on each endpoint by address, certificate and user',
      flags: [
        CLUSTER_FLAG,
        durationFlag('duration', 'how long to count', '5s'),
        textFlag('sort-by', 'bytes, time, requests, watchers, leases or connections', 'bytes'),
        boolFlag('ports', 'show each connection of an address'),
      ],
      run: clients,
    },
    {
      use: 'users',
      short: 'Counts requests on each endpoint and shows the busiest users',
      flags: [CLUSTER_FLAG, durationFlag('duration', 'how long to count', '2s')],
      run: users,
    },
  ],
};

async function keys(invocation: Invocation): Promise<void> {
  const prefix = prefixOf(invocation);
  const sortBy = orderOf(invocation, ['requests', 'bytes', 'time']);
  if (sortBy === 'requests') {
    await count(invocation, hotKeysPrinter, (top, endpoint, options) =>
      top.hotKeys(endpoint, { ...options, prefix }),
    );
  } else {
    await count(invocation, keyBytesPrinter(sortBy), (top, endpoint, options) =>
      top.keyBytes(endpoint, { ...options, prefix, byTime: sortBy === 'time' }),
    );
  }
}

async function clients(invocation: Invocation): Promise<void> {
  if (invocation.args.length > 0) throw badArgs('top clients accepts no arguments');
  const sortBy = orderOf(invocation, [
    'bytes',
    'time',
    'requests',
    'watchers',
    'leases',
    'connections',
  ]);
  const printer = clientsPrinter(sortBy, invocation.flags.durationMs('duration'));
  await count(invocation, printer, (top, endpoint, options) =>
    top.clients(endpoint, { ...options, sortBy, byPort: invocation.flags.bool('ports') }),
  );
}

async function count<Response>(
  invocation: Invocation,
  printer: Printer<readonly (Response & { readonly endpoint: string })[]>,
  ask: (top: Top, endpoint: string, options: HotKeysOptions) => Promise<Response>,
): Promise<void> {
  applyEnvironment(invocation);
  const { flags } = invocation;
  const display = new Display(flags);
  const durationMs = Math.ceil(flags.durationMs('duration'));
  const timeoutMs = Math.max(durationMs, 0) + timeoutOf(invocation).timeoutMs;
  const options = { durationMs, timeoutMs, limit: flags.int('limit') };
  await askMembers(
    invocation,
    async ({ top }, endpoint) => ({ endpoint, ...(await ask(top, endpoint, options)) }),
    (counts) => display.show(printer, counts),
  );
}

async function prefixes(invocation: Invocation): Promise<void> {
  const prefix = prefixOf(invocation);
  await scan(invocation, prefixSizesPrinter, (top) =>
    top.prefixSizes({ prefix, ...scanOf(invocation) }),
  );
}

async function history(invocation: Invocation): Promise<void> {
  const prefix = prefixOf(invocation);
  const sortBy = orderOf(invocation, ['bytes', 'revisions']);
  await scan(
    invocation,
    (descends) => historyPrinter(descends, sortBy),
    (top) => top.history({ prefix, sortBy, ...scanOf(invocation) }),
  );
}

function scan<Response>(
  invocation: Invocation,
  printerOf: (descends: boolean) => Printer<Response>,
  ask: (top: Top) => Promise<Response>,
): Promise<void> {
  return withSession(invocation, async ({ client, display }) => {
    try {
      // A scan has no deadline, and would wait for ever for a cluster that cannot be reached.
      await client.cluster.memberList({ linearizable: false });
      const answer = await ask(client.top);
      display.show(printerOf(!invocation.flags.changed('depth')), answer);
    } catch (error) {
      throw await explained(error, client);
    }
  });
}

function scanOf(invocation: Invocation): PrefixSizesOptions {
  const { flags } = invocation;
  return {
    separator: flags.text('separator'),
    depth: flags.int('depth'),
    limit: flags.int('limit'),
    // Every value is read, which takes longer than the default allows.
    ...givenTimeout(invocation),
  };
}

function orderOf<const Order>({ flags }: Invocation, orders: readonly Order[]): Order {
  const order = orders.find((each) => each === flags.text('sort-by').toLowerCase());
  if (order === undefined) throw badArgs(`--sort-by must be one of ${orders.join(', ')}`);
  return order;
}

async function users(invocation: Invocation): Promise<void> {
  applyEnvironment(invocation);
  const { flags, args } = invocation;
  const [durationMs, limit] = [flags.durationMs('duration'), flags.int('limit')];
  if (args.length > 0) throw badArgs('top users accepts no arguments');
  if (durationMs <= 0 || limit <= 0) throw badArgs('--duration and --limit must be positive');
  const display = new Display(flags);
  await askMembers(
    invocation,
    async ({ tenants }, endpoint): Promise<UserRate[]> => {
      const first = await tenants.usage(endpoint);
      const startMs = performance.now();
      await sleep(durationMs);
      const last = await tenants.usage(endpoint);
      const seconds = (performance.now() - startMs) / 1000;
      const before = new Map(first.users.map((row) => [row.user, row]));
      return last.users.map((row) => ({
        endpoint,
        seconds,
        ...growthOf(row, before.get(row.user)),
      }));
    },
    (counts) => {
      const rows = counts.flat().sort((a, b) => b.requests - a.requests);
      display.show(userRatesPrinter, rows.slice(0, limit));
    },
  );
}

function growthOf(now: UserUsage, before: UserUsage | undefined): UserUsage {
  const growth = { ...now };
  // Counters start over when the member restarts.
  if (before === undefined || before.requests > now.requests) return growth;
  for (const field of ['requests', 'refused', 'receivedBytes', 'sentBytes'] as const)
    growth[field] -= before[field];
  return growth;
}

function prefixOf({ args }: Invocation): Uint8Array {
  if (args.length > 1) throw badArgs('top command accepts at most one prefix');
  return rawBytes(args[0] ?? '');
}
