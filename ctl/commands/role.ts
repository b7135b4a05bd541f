// Implements `etcdctl role`. etcd: role_command.go.
import { type KeyRange, keyRange } from '../../client/key-range.ts';
import { equalBytes } from '../../lib/base/bytes.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { printErrorLine } from '../../lib/process/output.ts';
import type { AuthRoleGetResponse } from '../../lib/proto/gen/rpc.ts';
import { withSession } from '../global-flags.ts';
import {
  roleAddPrinter,
  roleDeletePrinter,
  roleGetPrinter,
  roleGrantPrinter,
  roleListPrinter,
  roleRevokePrinter,
} from '../print/roles.ts';

const RANGE_FLAGS: readonly FlagSpec[] = [
  { name: 'prefix', kind: 'bool', initial: 'false', usage: 'match all keys with this prefix' },
  {
    name: 'from-key',
    kind: 'bool',
    initial: 'false',
    usage: 'match all keys greater than or equal to the key',
  },
];

export const roleCommand: Command = {
  use: 'role <subcommand>',
  short: 'Adds, deletes and lists roles, and grants them permissions',
  group: Group.auth,
  commands: [
    { use: 'add <role name>', short: 'Adds a role', run: add },
    { use: 'delete <role name>', short: 'Deletes a role', run: remove },
    { use: 'get <role name>', short: 'Shows the permissions of a role', run: get },
    { use: 'list', short: 'Lists all roles', run: list },
    {
      use: 'grant-permission [options] <role name> <permission type> <key> [endkey]',
      short: 'Grants a role read, write or readwrite permission on keys',
      flags: RANGE_FLAGS,
      run: grantPermission,
    },
    {
      use: 'revoke-permission <role name> <key> [endkey]',
      short: 'Revokes permissions on keys from a role',
      flags: RANGE_FLAGS,
      run: revokePermission,
    },
  ],
};

async function add(invocation: Invocation): Promise<void> {
  const name = onlyArg(invocation, 'role add');
  await withSession(invocation, async ({ client, display }) => {
    display.show(roleAddPrinter, { name, response: await client.auth.roleAdd(name) });
  });
}

async function remove(invocation: Invocation): Promise<void> {
  const name = onlyArg(invocation, 'role delete');
  await withSession(invocation, async ({ client, display }) => {
    display.show(roleDeletePrinter, { name, response: await client.auth.roleDelete(name) });
  });
}

async function get(invocation: Invocation): Promise<void> {
  const name = onlyArg(invocation, 'role get');
  await withSession(invocation, async ({ client, display }) => {
    display.show(roleGetPrinter, { name, response: await client.auth.roleGet(name) });
  });
}

async function list(invocation: Invocation): Promise<void> {
  if (invocation.args.length > 0) throw badArgs('role list command requires no arguments');
  await withSession(invocation, async ({ client, display }) => {
    display.show(roleListPrinter, await client.auth.roleList());
  });
}

async function grantPermission(invocation: Invocation): Promise<void> {
  const [name, type, ...keys] = invocation.args;
  if (name === undefined || type === undefined || keys.length === 0) {
    throw badArgs(
      'role grant command requires role name, permission type, and key [endkey] as its argument',
    );
  }
  const permissionType = permissionTypeOf(type);
  const { key, rangeEnd } = permissionRange(invocation, keys);
  await withSession(invocation, async ({ client, display }) => {
    const permission = { type: permissionType, key, rangeEnd };
    const response = await client.auth.roleGrantPermission(name, permission);
    display.show(roleGrantPrinter, { name, response });
    if (permissionType === 'readwrite') return;
    // The grant has succeeded, whether or not the role can be read.
    const role = await client.auth.roleGet(name).catch(() => undefined);
    warnOfEarlierGrant(role?.perm ?? [], permission);
  });
}

/** etcd: a grant replaces only the first permission with its key, and otherwise adds another. */
function warnOfEarlierGrant(all: AuthRoleGetResponse['perm'], { key, rangeEnd }: KeyRange): void {
  const same = all.filter(
    (each) => equalBytes(each.key, key) && equalBytes(each.rangeEnd, rangeEnd),
  );
  if (new Set(same.map(({ permType }) => permType)).size < 2) return;
  printErrorLine(
    'Warning: the role also keeps its earlier permission for these keys. ' +
      'To narrow it, run role revoke-permission for them, and then this command again.',
  );
}

async function revokePermission(invocation: Invocation): Promise<void> {
  const [name, ...keys] = invocation.args;
  if (name === undefined || keys.length === 0) {
    throw badArgs(
      'role revoke-permission command requires role name and key [endkey] as its argument',
    );
  }
  const range = permissionRange(invocation, keys);
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.auth.roleRevokePermission(name, range);
    const shownKey = keyRange(keys[0] ?? '', {}).key;
    display.show(roleRevokePrinter, { name, key: shownKey, rangeEnd: range.rangeEnd, response });
  });
}

function permissionTypeOf(text: string): 'read' | 'write' | 'readwrite' {
  const type = text.toLowerCase();
  if (type === 'read' || type === 'write' || type === 'readwrite') return type;
  throw badArgs(`invalid permission type: ${text}`);
}

function permissionRange({ flags }: Invocation, keys: readonly string[]): KeyRange {
  const [key = '', end] = keys;
  const prefix = flags.bool('prefix');
  const fromKey = flags.bool('from-key');
  if (prefix && fromKey) throw badArgs('--from-key and --prefix flags are mutually exclusive');
  if (end !== undefined && key !== '') {
    if (prefix) throw badArgs('unexpected endkey argument with --prefix flag');
    if (fromKey) throw badArgs('unexpected endkey argument with --from-key flag');
    return keyRange(key, { rangeEnd: end });
  }
  // etcd: an empty key without flags means the smallest possible key.
  if (key === '' && !prefix && !fromKey) return keyRange('\0', {});
  return keyRange(key, { prefix, fromKey });
}

function onlyArg({ args }: Invocation, command: string): string {
  const [arg] = args;
  if (arg !== undefined && args.length === 1) return arg;
  throw badArgs(`${command} command requires role name as its argument`);
}
