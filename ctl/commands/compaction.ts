// Implements `etcdctl compaction`. etcd: compaction_command.go.

import { parseInt64 } from '../../lib/base/go-number.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { writeOut } from '../../lib/process/output.ts';
import { boolFlag } from '../flag-specs.ts';
import { withSession } from '../global-flags.ts';

export const compactionCommand: Command = {
  use: 'compaction [options] <revision>',
  short: 'Compacts the history before a revision',
  group: Group.keys,
  flags: [boolFlag('physical', 'wait until the old revisions are removed from the database')],
  run,
};

async function run(invocation: Invocation): Promise<void> {
  const { flags, args } = invocation;
  if (args.length !== 1) throw badArgs('compaction command needs 1 argument');
  const revision = Number(parseInt64(args[0] ?? '', 10));
  await withSession(invocation, async ({ client }) => {
    await client.kv.compact(revision, { physical: flags.bool('physical') });
    writeOut(`compacted revision ${revision}\n`);
  });
}
