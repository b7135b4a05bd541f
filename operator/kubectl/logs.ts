// Implements `kubectl etcd-ts logs`, which interleaves the logs of all members.

import { escapeControls } from '../../lib/base/safe-text.ts';
import type { Command } from '../../lib/command-line/command.ts';
import { writeOut } from '../../lib/process/output.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { recordAt, textAt } from '../kube/decode.ts';
import { findCluster, podsOf } from './clusters.ts';
import { command } from './command.ts';
import type { Workplace } from './command-context.ts';

export const logsCommand: Command = command(
  {
    use: 'logs [cluster]',
    short: 'Prints the logs of all members',
    flags: [
      { name: 'follow', short: 'f', kind: 'bool', initial: 'false', usage: 'stream the logs' },
      { name: 'tail', kind: 'int', initial: '100', usage: 'last lines of each member' },
    ],
    argsMax: 1,
    isReading: true,
  },
  async (workplace, { args: [name], flags }) => {
    const cluster = await findCluster(workplace, name);
    const options = { tail: flags.int('tail'), follow: flags.bool('follow') };
    const members = await podNames(workplace, cluster);
    await Promise.all(
      members.map(async (member) => {
        for await (const line of logOf(workplace, member, options)) {
          writeOut(`${member} ${escapeControls(line)}\n`);
        }
      }),
    );
  },
);

export async function podNames(
  workplace: Workplace,
  cluster: EtcdCluster,
): Promise<readonly string[]> {
  const pods = await workplace.list(workplace.core('pods'), podsOf(cluster));
  return pods.map((pod) => textAt(recordAt(pod, 'metadata'), 'name') ?? '');
}

export function logOf(
  workplace: Workplace,
  member: string,
  { tail, follow }: { readonly tail: number; readonly follow: boolean },
): AsyncGenerator<string, void, undefined> {
  const query = { container: 'etcd', tailLines: tail, follow };
  return workplace.lines(workplace.core(`pods/${member}/log`), query);
}
