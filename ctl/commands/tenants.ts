// `etcdctl limit` and `etcdctl quota`, which etcd does not have.

import { ClientError } from '../../client/client-error.ts';
import { maybeAmount } from '../../lib/base/amount.ts';
import { equalBytes } from '../../lib/base/bytes.ts';
import { GrpcStatus } from '../../lib/base/errors.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { rawBytes } from '../../lib/command-line/raw-text.ts';
import { boolFlag } from '../flag-specs.ts';
import { type Session, withSession } from '../global-flags.ts';
import { quoted } from '../print/go-text.ts';
import { limitsPrinter, quotasPrinter, tenantChangePrinter } from '../print/tenants.ts';

const amount = (name: string, usage: string): FlagSpec => ({
  name,
  kind: 'text',
  initial: '',
  usage: `${usage} (0: no limit)`,
});

const LIMIT_FLAGS = [
  amount('requests-per-second', 'requests a second on each member'),
  amount(
    'bytes-per-second',
    'bytes of requests and responses a second on each member, such as 10MB',
  ),
  amount('watchers', 'watchers on each member'),
  amount('leases', 'leases in the cluster'),
];

const QUOTA_FLAGS = [
  amount('max-bytes', 'bytes of keys and current values, such as 1GiB'),
  amount('max-keys', 'number of keys'),
];

export const limitCommand: Command = {
  use: 'limit <subcommand>',
  short: 'Limits the load of users and roles (etcd-ts only)',
  group: Group.cluster,
  commands: [
    {
      use: 'set <user|role> <name> [options]',
      short: 'Sets the given limits and keeps the others',
      flags: LIMIT_FLAGS,
      run: setLimits,
    },
    {
      use: 'remove <user|role> <name>',
      short: 'Removes all limits of a user or role',
      run: removeLimits,
    },
    { use: 'list', short: 'Lists limits', run: (invocation) => list(invocation, 'limit') },
  ],
};

export const quotaCommand: Command = {
  use: 'quota <subcommand>',
  short: 'Limits what is stored under prefixes (etcd-ts only)',
  group: Group.cluster,
  commands: [
    {
      use: 'set <prefix> [options]',
      short: 'Sets the given parts of a quota and keeps the other',
      flags: QUOTA_FLAGS,
      takesBytes: true,
      run: setQuota,
    },
    {
      use: 'remove <prefix>',
      short: 'Removes a quota',
      flags: [boolFlag('all', 'remove every quota')],
      takesBytes: true,
      run: removeQuota,
    },
    {
      use: 'list',
      short: 'Lists quotas and their usage',
      run: (invocation) => list(invocation, 'quota'),
    },
  ],
};

async function setLimits(invocation: Invocation): Promise<void> {
  const account = accountOf(invocation);
  const [requests, bytes, watchers, leases] = amountsOf(invocation, LIMIT_FLAGS);
  await withTenants(invocation, async ({ client: { tenants }, display }) => {
    const { limits } = await tenants.settings();
    const old = limits.find(({ user, role }) => user === account.user && role === account.role);
    const wanted = {
      requestsPerSecond: requests ?? old?.requestsPerSecond ?? 0,
      bytesPerSecond: bytes ?? old?.bytesPerSecond ?? 0,
      watchers: watchers ?? old?.watchers ?? 0,
      leases: leases ?? old?.leases ?? 0,
    };
    await tenants.setLimits(account, wanted);
    display.show(tenantChangePrinter, `Limits of ${invocation.args.join(' ')} updated`);
  });
}

async function removeLimits(invocation: Invocation): Promise<void> {
  const account = accountOf(invocation);
  await withTenants(invocation, async ({ client, display }) => {
    await client.tenants.setLimits(account, {});
    display.show(tenantChangePrinter, `Limits of ${invocation.args.join(' ')} removed`);
  });
}

async function setQuota(invocation: Invocation): Promise<void> {
  if (invocation.args.length !== 1) throw badArgs('quota set needs one prefix');
  const prefix = rawBytes(invocation.args[0] ?? '');
  const [bytes, keys] = amountsOf(invocation, QUOTA_FLAGS);
  await withTenants(invocation, async ({ client: { tenants }, display }) => {
    const old = (await tenants.settings()).quotas.find((quota) => equalBytes(quota.prefix, prefix));
    const wanted = { maxBytes: bytes ?? old?.maxBytes ?? 0, maxKeys: keys ?? old?.maxKeys ?? 0 };
    await tenants.setQuota(prefix, wanted);
    display.show(tenantChangePrinter, `Quota of ${quoted(prefix)} updated`);
  });
}

async function removeQuota(invocation: Invocation): Promise<void> {
  const { args, flags } = invocation;
  const isAll = flags.bool('all');
  if (args.length !== (isAll ? 0 : 1)) throw badArgs('quota remove needs one prefix, or --all');
  const named = rawBytes(args[0] ?? '');
  await withTenants(invocation, async ({ client: { tenants }, display }) => {
    const quotas = (await tenants.settings()).quotas.filter(
      ({ prefix }) => isAll || equalBytes(prefix, named),
    );
    if (!isAll && quotas.length === 0) throw badArgs(`prefix ${quoted(named)} has no quota`);
    for (const { prefix } of quotas) {
      await tenants.setQuota(prefix, {});
      display.show(tenantChangePrinter, `Quota of ${quoted(prefix)} removed`);
    }
  });
}

async function list(invocation: Invocation, what: 'limit' | 'quota'): Promise<void> {
  if (invocation.args.length > 0) throw badArgs(`${what} list accepts no arguments`);
  await withTenants(invocation, async ({ client, display }) => {
    const { limits, quotas } = await client.tenants.settings();
    if (what === 'limit') display.show(limitsPrinter, limits);
    else display.show(quotasPrinter, quotas);
  });
}

async function withTenants(
  invocation: Invocation,
  use: (session: Session) => Promise<void>,
): Promise<void> {
  try {
    await withSession(invocation, use);
  } catch (error) {
    if (!(error instanceof ClientError) || error.status !== GrpcStatus.unimplemented) throw error;
    throw new ExitError(
      Exit.badFeature,
      'this endpoint has no limits or quotas: it runs Go etcd, an older etcd-ts or a proxy',
    );
  }
}

function accountOf({ args }: Invocation): { readonly user: string; readonly role: string } {
  const [kind, name = ''] = args;
  if (args.length !== 2 || (kind !== 'user' && kind !== 'role')) {
    throw badArgs('expected "user NAME" or "role NAME"');
  }
  return { user: '', role: '', [kind]: name };
}

/** Undefined for a flag that is not given. */
function amountsOf({ flags }: Invocation, specs: readonly FlagSpec[]): (number | undefined)[] {
  const names = specs.map(({ name }) => name);
  if (!names.some((name) => flags.changed(name)))
    throw badArgs(`give at least one of --${names.join(', --')}`);
  return names.map((name) =>
    flags.changed(name) ? parseAmount(name, flags.text(name)) : undefined,
  );
}

function parseAmount(flag: string, text: string): number {
  const value = maybeAmount(text);
  if (value !== undefined) return value;
  throw badArgs(`--${flag} must be a whole number such as 500, 10k or 1GiB, not ${quoted(text)}`);
}
