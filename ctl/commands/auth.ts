// Implements `etcdctl auth`. etcd: auth_command.go.

import { isEtcdError } from '../../lib/base/errors.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { writeOut } from '../../lib/process/output.ts';
import { type Session, withSession } from '../global-flags.ts';
import { authStatusPrinter } from '../print/users.ts';

export const authCommand: Command = {
  use: 'auth <subcommand>',
  short: 'Enables or disables authentication',
  group: Group.auth,
  commands: [
    { use: 'enable', short: 'Enables authentication', run: enable },
    { use: 'disable', short: 'Disables authentication', run: disable },
    { use: 'status', short: 'Shows whether authentication is enabled', run: status },
  ],
};

async function enable(invocation: Invocation): Promise<void> {
  checkArgs(invocation, 'enable');
  await withSession(invocation, async (session) => {
    await enableWithRoot(session);
    writeOut('Authentication Enabled\n');
  });
}

/** Gives the user root its role when that is all that is missing. */
async function enableWithRoot({ client }: Session): Promise<void> {
  try {
    await client.auth.enable();
    return;
  } catch (error) {
    if (!isEtcdError(error) || error.code !== 'rootRoleNotExist') throw error;
  }
  await client.auth.roleAdd('root');
  await client.auth.userGrantRole('root', 'root');
  await client.auth.enable();
}

async function disable(invocation: Invocation): Promise<void> {
  checkArgs(invocation, 'disable');
  await withSession(invocation, async ({ client }) => {
    await client.auth.disable();
    writeOut('Authentication Disabled\n');
  });
}

async function status(invocation: Invocation): Promise<void> {
  checkArgs(invocation, 'status');
  await withSession(invocation, async ({ client, display }) => {
    display.show(authStatusPrinter, await client.auth.status());
  });
}

function checkArgs({ args }: Invocation, name: string): void {
  if (args.length > 0) throw badArgs(`auth ${name} command does not accept any arguments`);
}
