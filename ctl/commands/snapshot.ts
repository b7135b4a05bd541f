// Implements `etcdctl snapshot`. etcd: snapshot_command.go.

import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { writeOut } from '../../lib/process/output.ts';
import { atEndpoint } from '../endpoints.ts';
import { clientCall } from '../failure.ts';
import { textFlag } from '../flag-specs.ts';
import { clientSettings, endpointsOf, givenTimeout, PATIENT } from '../global-flags.ts';
import { listText } from '../print/go-text.ts';
import { SNAPSHOT_RESTORE_FLAGS } from '../utl/restore-flag-specs.ts';
import { isSerializable } from './get.ts';
import { runEtcdutl } from './moved-to-etcdutl.ts';

export const snapshotCommand: Command = {
  use: 'snapshot <subcommand>',
  short: 'Saves snapshots of the database',
  group: Group.cluster,
  commands: [
    {
      use: 'save <filename>',
      short: 'Saves a snapshot of one member to a file',
      flags: [
        textFlag(
          'consistency',
          'l = fail unless a quorum confirms that the data is current, s = save it anyway',
          'l',
        ),
      ],
      run: save,
    },
    {
      use: 'status <filename>',
      short: 'Runs `etcdutl snapshot status` (deprecated)',
      run: (invocation) => runEtcdutl('snapshot status', invocation, ['write-out']),
    },
    {
      use: 'restore <filename>',
      short: 'Runs `etcdutl snapshot restore` (deprecated)',
      flags: SNAPSHOT_RESTORE_FLAGS,
      run: (invocation) =>
        runEtcdutl(
          'snapshot restore',
          invocation,
          SNAPSHOT_RESTORE_FLAGS.map(({ name }) => name),
        ),
    },
  ],
};

async function save(invocation: Invocation): Promise<void> {
  const [path] = invocation.args;
  if (path === undefined || invocation.args.length > 1) {
    throw badArgs('snapshot save expects one argument <filename>');
  }
  const settings = { ...(await clientSettings(invocation)), ...PATIENT };
  const endpoints = await endpointsOf(invocation);
  const [endpoint] = endpoints;
  if (endpoint === undefined || endpoints.length > 1) {
    throw new ExitError(
      Exit.interrupted,
      `snapshot must be requested to one selected node, not multiple ${listText(endpoints)}`,
    );
  }
  // Snapshots can take long, so only an explicit timeout applies.
  const timeout = givenTimeout(invocation);
  const mayBeOld = isSerializable(invocation.flags.text('consistency'));
  const { confirmCurrent, saveFile } = await import('./snapshot-file.ts');
  const version = await clientCall(Exit.interrupted, () =>
    atEndpoint(settings, endpoint, async (client) => {
      if (!mayBeOld) await confirmCurrent(client, endpoint, timeout.timeoutMs);
      return await saveFile({ client, endpoint, path, timeout });
    }),
  );
  writeOut(`Snapshot saved at ${path}\n`);
  if (version !== '') writeOut(`Server version ${version}\n`);
}
