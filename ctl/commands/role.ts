// Implements `etcdctl role`. etcd: role_command.go.

import type { EtcdClient } from '../../client/client.ts';
import { type KeyRange, keyRange } from '../../client/key-range.ts';
import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import { type Grant, type GrantStep, grantSteps } from '../../lib/base/grant-steps.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { rawBytes, requireUtf8 } from '../../lib/command-line/raw-text.ts';
import { type Permission, PermissionType } from '../../lib/proto/gen/auth.ts';
import { errorText } from '../failure.ts';
import { RANGE_FLAGS } from '../flag-specs.ts';
import { withSession } from '../global-flags.ts';
import type { Acknowledgement } from '../print/printer.ts';
import {
  roleAddPrinter,
  roleDeletePrinter,
  roleGetPrinter,
  roleGrantPrinter,
  roleListPrinter,
  roleRevokePrinter,
} from '../print/roles.ts';

/** Indexed by etcd's permission type. */
const TYPES = ['read', 'write', 'readwrite'] as const;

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
      takesBytes: true,
      run: grantPermission,
    },
    {
      use: 'revoke-permission <role name> <key> [endkey]',
      short: 'Revokes permissions on keys from a role',
      flags: RANGE_FLAGS,
      takesBytes: true,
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
  requireUtf8('the role name', name);
  const permType = permissionTypeOf(type);
  const wanted = grantOf({ ...permissionRange(invocation, keys), permType });
  await withSession(invocation, async ({ client, display }) => {
    const role = await client.auth.roleGet(name);
    const steps = grantSteps(role.perm.map(grantOf), wanted);
    let response: Acknowledgement['response'] = role;
    for (const [done, step] of steps.entries()) {
      try {
        response = await takeStep(client, name, step);
      } catch (cause) {
        if (done === 0) throw cause;
        const text =
          `role ${name} is only partly updated (${done} of ${steps.length} steps): ${errorText(cause)}\n` +
          'It may have its earlier permission for these keys, a temporary one, or none. Run this command again.';
        throw new ExitError(Exit.error, text, { cause });
      }
    }
    display.show(roleGrantPrinter, { name, response });
  });
}

function grantOf({ key, rangeEnd, permType }: Permission): Grant {
  const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');
  return { key: text(key), rangeEnd: text(rangeEnd), permType };
}

function takeStep(
  { auth }: EtcdClient,
  name: string,
  step: GrantStep,
): Promise<Acknowledgement['response']> {
  const range = {
    key: Buffer.from(step.key, 'latin1'),
    rangeEnd: Buffer.from(step.rangeEnd, 'latin1'),
  };
  return step.action === 'revoke'
    ? auth.roleRevokePermission(name, range)
    : auth.roleGrantPermission(name, { ...range, type: TYPES[step.permType] ?? 'read' });
}

async function revokePermission(invocation: Invocation): Promise<void> {
  const [name, ...keys] = invocation.args;
  if (name === undefined || keys.length === 0) {
    throw badArgs(
      'role revoke-permission command requires role name and key [endkey] as its argument',
    );
  }
  requireUtf8('the role name', name);
  const range = permissionRange(invocation, keys);
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.auth.roleRevokePermission(name, range);
    const shownKey = rawBytes(keys[0] ?? '');
    display.show(roleRevokePrinter, { name, key: shownKey, rangeEnd: range.rangeEnd, response });
  });
}

function permissionTypeOf(text: string): Permission['permType'] {
  const type = text.toLowerCase();
  if (type === 'read' || type === 'write' || type === 'readwrite') return PermissionType[type];
  throw badArgs(`invalid permission type: ${text}`);
}

function permissionRange({ flags }: Invocation, keys: readonly string[]): KeyRange {
  const [key = EMPTY_BYTES, end] = keys.map(rawBytes);
  const prefix = flags.bool('prefix');
  const fromKey = flags.bool('from-key');
  if (prefix && fromKey) throw badArgs('--from-key and --prefix flags are mutually exclusive');
  if (end !== undefined && key.length > 0) {
    if (prefix) throw badArgs('unexpected endkey argument with --prefix flag');
    if (fromKey) throw badArgs('unexpected endkey argument with --from-key flag');
    return keyRange(key, { rangeEnd: end });
  }
  // etcd: an empty key without flags means the smallest possible key.
  if (key.length === 0 && !prefix && !fromKey) return keyRange('\0', {});
  return keyRange(key, { prefix, fromKey });
}

function onlyArg({ args }: Invocation, command: string): string {
  const [arg] = args;
  if (arg !== undefined && args.length === 1) return arg;
  throw badArgs(`${command} command requires role name as its argument`);
}
