// `etcdctl scrub`, which etcd does not have: verifies the files of members now.

import { ClientError } from '../../client/client-error.ts';
import { GrpcStatus } from '../../lib/base/errors.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, SilentExit } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { writeError, writeOut } from '../../lib/process/output.ts';
import { atEndpoint, CLUSTER_FLAG, endpointsToAsk, tookSince } from '../endpoints.ts';
import { errorText } from '../failure.ts';
import { clientSettings, givenTimeout } from '../global-flags.ts';

export const scrubCommand: Command = {
  use: 'scrub',
  short: 'Verifies the checksums of everything that members have stored (etcd-ts only)',
  group: Group.cluster,
  sharedFlags: [CLUSTER_FLAG],
  run,
};

async function run(invocation: Invocation): Promise<void> {
  if (invocation.args.length > 0) throw badArgs('scrub accepts no arguments');
  const settings = await clientSettings(invocation);
  // Everything is read, which takes longer than the default allows.
  const timeout = givenTimeout(invocation);
  let isClean = true;
  for (const endpoint of await endpointsToAsk(invocation, settings)) {
    const startMs = performance.now();
    try {
      const { findings } = await atEndpoint(settings, endpoint, async ({ maintenance }) => {
        // Without a deadline, the scrub would wait for ever for a member that cannot be reached.
        await maintenance.diskStatus(endpoint);
        return await maintenance.scrub(endpoint, timeout);
      });
      for (const { damage, repaired } of findings) {
        writeOut(
          `${repaired ? 'Repaired' : 'Found'} damage on etcd member[${endpoint}]: ${damage}\n`,
        );
        isClean &&= repaired;
      }
      if (findings.length === 0)
        writeOut(`No damage on etcd member[${endpoint}]. took ${tookSince(startMs)}\n`);
    } catch (error) {
      isClean = false;
      const isUnknown = error instanceof ClientError && error.status === GrpcStatus.unimplemented;
      const reason = isUnknown ? 'it needs a member that runs etcd-ts' : errorText(error);
      writeError(`Failed to scrub etcd member[${endpoint}]. (${reason})\n`);
    }
  }
  if (!isClean) throw new SilentExit(Exit.error);
}
