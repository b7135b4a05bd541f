// Implements `etcdctl alarm`. etcd: alarm_command.go.

import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { type AlarmMember, type AlarmResponse, AlarmType } from '../../lib/proto/gen/rpc.ts';
import { type Session, withSession } from '../global-flags.ts';
import { alarmPrinter } from '../print/cluster.ts';

export const alarmCommand: Command = {
  use: 'alarm <subcommand>',
  short: 'Lists and disarms alarms',
  group: Group.cluster,
  commands: [
    { use: 'disarm', short: 'Disarms all alarms', run: disarm },
    { use: 'list', short: 'Lists all alarms', run: list },
  ],
};

async function list(invocation: Invocation): Promise<void> {
  if (invocation.args.length > 0) throw badArgs('alarm list command accepts no arguments');
  await withSession(invocation, async ({ client, display }) => {
    display.show(alarmPrinter, await client.maintenance.alarms());
  });
}

async function disarm(invocation: Invocation): Promise<void> {
  if (invocation.args.length > 0) throw badArgs('alarm disarm command accepts no arguments');
  await withSession(invocation, async (session) => {
    session.display.show(alarmPrinter, await disarmAll(session));
  });
}

/** Clears one alarm after another. etcd: clientv3 Maintenance.AlarmDisarm with an empty member. */
async function disarmAll({ client }: Session): Promise<AlarmResponse> {
  const { alarms } = await client.maintenance.alarms();
  const cleared: AlarmMember[] = [];
  for (const alarm of alarms) {
    if (alarm.alarm === AlarmType.none) continue;
    const response = await client.maintenance.deactivateAlarm(alarm);
    cleared.push(...response.alarms);
  }
  return { header: undefined, alarms: cleared };
}
