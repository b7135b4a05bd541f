// Implements `etcdctl downgrade`. etcd: downgrade_command.go.

import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { withSession } from '../global-flags.ts';
import { downgradePrinter } from '../print/cluster.ts';

export const downgradeCommand: Command = {
  use: 'downgrade <subcommand>',
  short: 'Validates, starts or cancels a downgrade of the cluster',
  group: Group.cluster,
  commands: [
    {
      use: 'validate <TARGET_VERSION>',
      short: 'Checks whether the cluster can downgrade to a version',
      run: (invocation) => downgrade(invocation, 'validate'),
    },
    {
      use: 'enable <TARGET_VERSION>',
      short: 'Starts a downgrade to a version',
      run: (invocation) => downgrade(invocation, 'enable'),
    },
    {
      use: 'cancel',
      short: 'Cancels the downgrade',
      run: (invocation) => downgrade(invocation, 'cancel'),
    },
  ],
};

async function downgrade(
  invocation: Invocation,
  action: 'validate' | 'enable' | 'cancel',
): Promise<void> {
  const version = action === 'cancel' ? '' : versionOf(invocation);
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.maintenance.downgrade(action, version);
    display.show(downgradePrinter, { action, response });
  });
}

function versionOf({ args }: Invocation): string {
  const [version] = args;
  if (version === undefined) throw badArgs('TARGET_VERSION not provided');
  if (args.length > 1) throw badArgs('too many arguments');
  if (version === '') throw badArgs('target version not provided');
  return version;
}
