// Implements `etcdctl move-leader`. etcd: move_leader_command.go.

import { parseUint64 } from '../../lib/base/go-number.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { atEndpoint } from '../endpoints.ts';
import { clientCall } from '../failure.ts';
import { type ClientSettings, clientSettings, endpointsOf } from '../global-flags.ts';
import { moveLeaderPrinter } from '../print/cluster.ts';
import { Display } from '../print/display.ts';
import { listText } from '../print/go-text.ts';
import { numberArgument } from './number-argument.ts';

export const moveLeaderCommand: Command = {
  use: 'move-leader <transferee-member-id>',
  short: 'Transfers leadership to another member',
  group: Group.cluster,
  run,
};

async function run(invocation: Invocation): Promise<void> {
  if (invocation.args.length !== 1) throw badArgs('move-leader command needs 1 argument');
  const targetId = numberArgument(() => parseUint64(invocation.args[0] ?? '', 16), String);
  const settings = await clientSettings(invocation);
  const display = new Display(invocation.flags);
  const endpoints = await endpointsOf(invocation);
  await clientCall(Exit.error, async () => {
    const leader = await findLeader(settings, endpoints);
    if (leader === undefined) throw badArgs(`no leader endpoint given at ${listText(endpoints)}`);
    const { endpoint, leaderId } = leader;
    const response = await atEndpoint(settings, endpoint, (client) =>
      client.maintenance.moveLeader(targetId),
    );
    display.show(moveLeaderPrinter, { leaderId, targetId, response });
  });
}

async function findLeader(
  settings: ClientSettings,
  endpoints: readonly string[],
): Promise<{ readonly endpoint: string; readonly leaderId: bigint } | undefined> {
  for (const endpoint of endpoints) {
    const status = await atEndpoint(settings, endpoint, (client) => client.maintenance.status());
    if (status.header?.memberId === status.leader) return { endpoint, leaderId: status.leader };
  }
  return undefined;
}
