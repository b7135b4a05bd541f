// Implements `etcdctl defrag`. etcd: defrag_command.go.

import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { Exit, SilentExit } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { writeError, writeOut } from '../../lib/process/output.ts';
import { atEndpoint, CLUSTER_FLAG, endpointsToAsk, tookSince } from '../endpoints.ts';
import { errorText } from '../failure.ts';
import { textFlag } from '../flag-specs.ts';
import { clientSettings, timeoutOf } from '../global-flags.ts';
import { runEtcdutl } from './moved-to-etcdutl.ts';

export const defragCommand: Command = {
  use: 'defrag',
  short: 'Defragments the databases of members',
  group: Group.cluster,
  sharedFlags: [CLUSTER_FLAG],
  flags: [
    textFlag('data-dir', 'run `etcdutl defrag` on this directory of a stopped member (deprecated)'),
  ],
  run: (invocation) =>
    invocation.flags.text('data-dir') === ''
      ? run(invocation)
      : runEtcdutl('defrag', invocation, ['data-dir']),
};

async function run(invocation: Invocation): Promise<void> {
  const settings = await clientSettings(invocation);
  const timeout = timeoutOf(invocation);
  let failures = 0;
  for (const endpoint of await endpointsToAsk(invocation, settings)) {
    const startMs = performance.now();
    try {
      await atEndpoint(settings, endpoint, (client) =>
        client.maintenance.defragment(endpoint, timeout),
      );
      const took = tookSince(startMs);
      writeOut(`Finished defragmenting etcd member[${endpoint}]. took ${took}\n`);
    } catch (error) {
      failures++;
      const took = tookSince(startMs);
      const reason = errorText(error);
      writeError(`Failed to defragment etcd member[${endpoint}]. took ${took}. (${reason})\n`);
    }
  }
  if (failures > 0) throw new SilentExit(Exit.error);
}
