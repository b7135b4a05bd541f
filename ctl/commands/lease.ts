// Implements `etcdctl lease`. etcd: lease_command.go.

import { parseInt64 } from '../../lib/base/go-number.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { writeOut } from '../../lib/process/output.ts';
import { clientCall } from '../failure.ts';
import { boolFlag } from '../flag-specs.ts';
import { type Session, withPatientSession, withSession } from '../global-flags.ts';
import { hexLease } from '../print/go-text.ts';
import {
  leaseGrantPrinter,
  leaseKeepAlivePrinter,
  leaseListPrinter,
  leaseRevokePrinter,
  leaseTimeToLivePrinter,
} from '../print/leases.ts';
import { numberArgument } from './number-argument.ts';

export const leaseCommand: Command = {
  use: 'lease <subcommand>',
  short: 'Grants, renews and revokes leases',
  group: Group.keys,
  commands: [
    { use: 'grant <ttl>', short: 'Grants a lease with the given TTL in seconds', run: grant },
    { use: 'revoke <leaseID>', short: 'Revokes a lease and deletes its keys', run: revoke },
    {
      use: 'timetolive <leaseID> [options]',
      short: 'Shows the remaining time to live of a lease',
      flags: [boolFlag('keys', 'show the keys attached to the lease')],
      run: timeToLive,
    },
    { use: 'list', short: 'Lists all leases', run: list },
    {
      use: 'keep-alive [options] <leaseID>',
      short: 'Keeps a lease alive until interrupted',
      flags: [boolFlag('once', 'renew the lease once and exit')],
      run: keepAlive,
    },
  ],
};

async function grant(invocation: Invocation): Promise<void> {
  if (invocation.args.length !== 1) throw badArgs('lease grant command needs TTL argument');
  const ttl = numberArgument(
    () => parseInt64(invocation.args[0] ?? '', 10),
    (why) => `bad TTL (${why})`,
  );
  await withSession(invocation, async ({ client, display }) => {
    const response = await clientCall(
      Exit.error,
      () => client.leases.grant(Number(ttl)),
      (text) => `failed to grant lease (${text})`,
    );
    display.show(leaseGrantPrinter, response);
  });
}

async function revoke(invocation: Invocation): Promise<void> {
  if (invocation.args.length !== 1) throw badArgs('lease revoke command needs 1 argument');
  const id = leaseId(invocation.args[0]);
  await withSession(invocation, async ({ client, display }) => {
    const response = await clientCall(
      Exit.error,
      () => client.leases.revoke(id),
      (text) => `failed to revoke lease (${text})`,
    );
    display.show(leaseRevokePrinter, { id, response });
  });
}

async function timeToLive(invocation: Invocation): Promise<void> {
  if (invocation.args.length !== 1) {
    throw badArgs('lease timetolive command needs lease ID as argument');
  }
  const id = leaseId(invocation.args[0]);
  const keys = invocation.flags.bool('keys');
  await withSession(invocation, async ({ client, display }) => {
    const response = await clientCall(Exit.badConnection, () =>
      client.leases.timeToLive(id, { keys }),
    );
    display.show(leaseTimeToLivePrinter, { response, keys });
  });
}

async function list(invocation: Invocation): Promise<void> {
  await withSession(invocation, async ({ client, display }) => {
    const response = await clientCall(Exit.badConnection, () => client.leases.list());
    display.show(leaseListPrinter, response);
  });
}

async function keepAlive(invocation: Invocation): Promise<void> {
  if (invocation.args.length !== 1) {
    throw badArgs('lease keep-alive command needs lease ID as argument');
  }
  const id = leaseId(invocation.args[0]);
  if (invocation.flags.bool('once'))
    await withSession(invocation, (session) => keepAliveOnce(session, id));
  else await withPatientSession(invocation, (session) => keepAliveUntilGone(session, id));
}

async function keepAliveOnce({ client, display }: Session, id: bigint): Promise<void> {
  const response = await clientCall(Exit.badConnection, () => client.leases.keepAliveOnce(id));
  display.show(leaseKeepAlivePrinter, response);
}

async function keepAliveUntilGone({ client, display }: Session, id: bigint): Promise<void> {
  const keeper = client.leases.keepAlive(id);
  keeper.on('renewed', (response) => display.show(leaseKeepAlivePrinter, response));
  await keeper.done;
  if (display.format === 'simple') writeOut(`lease ${hexLease(id)} expired or revoked.\n`);
}

function leaseId(text: string | undefined): bigint {
  return numberArgument(
    () => parseInt64(text ?? '', 16),
    (why) => `bad lease ID arg (${why}), expecting ID in Hex`,
  );
}
