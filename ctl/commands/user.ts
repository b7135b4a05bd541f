// Implements `etcdctl user`. etcd: user_command.go.

import { isEtcdError } from '../../lib/base/errors.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { askSecret } from '../../lib/command-line/terminal.ts';
import { writeOut } from '../../lib/process/output.ts';
import { boolFlag, textFlag } from '../flag-specs.ts';
import { withSession } from '../global-flags.ts';
import { roleGetPrinter } from '../print/roles.ts';
import {
  userAddPrinter,
  userDeletePrinter,
  userGetPrinter,
  userGrantPrinter,
  userListPrinter,
  userPasswordPrinter,
  userRevokePrinter,
} from '../print/users.ts';

const INTERACTIVE: FlagSpec = boolFlag(
  'interactive',
  'prompt for the password; false reads it as one line from standard input',
  true,
);

const WITHOUT_ONE = 'a user without one is added with --no-password';

export const userCommand: Command = {
  use: 'user <subcommand>',
  short: 'Adds, deletes and lists users, and grants them roles',
  group: Group.auth,
  commands: [
    {
      use: 'add <user name or user:password> [options]',
      short: 'Adds a user',
      flags: [
        INTERACTIVE,
        textFlag('new-user-password', 'password of the new user'),
        boolFlag('no-password', 'create a user without a password (certificate authentication)'),
      ],
      run: add,
    },
    { use: 'delete <user name>', short: 'Deletes a user', run: remove },
    {
      use: 'get <user name> [options]',
      short: 'Shows the roles of a user',
      flags: [boolFlag('detail', 'show the permissions of the roles')],
      run: get,
    },
    { use: 'list', short: 'Lists all users', run: list },
    {
      use: 'passwd <user name> [options]',
      short: 'Changes the password of a user',
      flags: [INTERACTIVE],
      run: changePassword,
    },
    {
      use: 'grant-role <user name> <role name>',
      short: 'Grants a role to a user',
      run: grantRole,
    },
    {
      use: 'revoke-role <user name> <role name>',
      short: 'Revokes a role from a user',
      run: revokeRole,
    },
  ],
};

async function add(invocation: Invocation): Promise<void> {
  const { user, password } = await newUser(invocation);
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.auth.userAdd(user, password);
    display.show(userAddPrinter, { name: user, response });
  });
}

async function newUser(
  invocation: Invocation,
): Promise<{ readonly user: string; readonly password: string | undefined }> {
  const { flags } = invocation;
  const text = onlyArg(invocation, 'user add');
  if (flags.bool('no-password')) return { user: text, password: undefined };
  const given = flags.text('new-user-password');
  if (given !== '') return { user: text, password: given };
  const colon = text.indexOf(':');
  if (colon < 0) return { user: text, password: await readPassword(invocation, text) };
  if (colon === 0) throw badArgs('empty user name is not allowed');
  if (colon === text.length - 1) throw badArgs(`empty password after the colon; ${WITHOUT_ONE}`);
  return { user: text.slice(0, colon), password: text.slice(colon + 1) };
}

async function remove(invocation: Invocation): Promise<void> {
  const name = onlyArg(invocation, 'user delete');
  await withSession(invocation, async ({ client, display }) => {
    display.show(userDeletePrinter, { name, response: await client.auth.userDelete(name) });
  });
}

async function get(invocation: Invocation): Promise<void> {
  const name = onlyArg(invocation, 'user get');
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.auth.userGet(name);
    if (!invocation.flags.bool('detail')) {
      display.show(userGetPrinter, { name, response });
      return;
    }
    writeOut(`User: ${name}\n`);
    for (const role of response.roles) {
      writeOut('\n');
      display.show(roleGetPrinter, { name: role, response: await client.auth.roleGet(role) });
    }
  });
}

async function list(invocation: Invocation): Promise<void> {
  if (invocation.args.length > 0) throw badArgs('user list command requires no arguments');
  await withSession(invocation, async ({ client, display }) => {
    display.show(userListPrinter, await client.auth.userList());
  });
}

async function changePassword(invocation: Invocation): Promise<void> {
  const name = onlyArg(invocation, 'user passwd');
  const password = await readPassword(invocation, name);
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.auth.userChangePassword(name, password).catch((cause) => {
      if (!isEtcdError(cause) || cause.code !== 'noPasswordUser') throw cause;
      const text = `user ${name} was added with --no-password and cannot get one: delete the user and add it again`;
      throw new ExitError(Exit.error, text, { cause });
    });
    display.show(userPasswordPrinter, { response });
  });
}

async function grantRole(invocation: Invocation): Promise<void> {
  const [name, role] = invocation.args;
  if (name === undefined || role === undefined || invocation.args.length > 2) {
    throw badArgs('user grant command requires user name and role name as its argument');
  }
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.auth.userGrantRole(name, role);
    display.show(userGrantPrinter, { name, role, response });
  });
}

async function revokeRole(invocation: Invocation): Promise<void> {
  const [name, role] = invocation.args;
  if (name === undefined || role === undefined || invocation.args.length > 2) {
    throw badArgs('user revoke-role requires user name and role name as its argument');
  }
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.auth.userRevokeRole(name, role);
    display.show(userRevokePrinter, { name, role, response });
  });
}

function onlyArg({ args }: Invocation, command: string): string {
  const [arg] = args;
  if (arg !== undefined && args.length === 1) return arg;
  throw badArgs(`${command} command requires user name as its argument`);
}

async function readPassword({ flags }: Invocation, name: string): Promise<string> {
  const isInteractive = flags.bool('interactive');
  const password = await askSecret(isInteractive ? `Password of ${name}: ` : '');
  if (/[^\P{Cc}\t]/u.test(password)) throw badArgs('the password has a control character');
  if (!isInteractive) return checkPiped(password);
  if (password === '') throw badArgs('empty password');
  const again = await askSecret(`Type password of ${name} again for confirmation: `);
  if (password !== again) throw badArgs('given passwords are different');
  return password;
}

/** etcd takes the line's first word, even if there is none. We take the whole line, or refuse. */
function checkPiped(password: string): string {
  if (password === '') throw badArgs(`empty password on standard input; ${WITHOUT_ONE}`);
  if (password !== password.trim()) {
    throw badArgs(
      'the password begins or ends with white space; remove it, or give the password twice without --interactive=false',
    );
  }
  return password;
}
