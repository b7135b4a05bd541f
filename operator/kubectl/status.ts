// Implements `kubectl etcd-ts status`.

import { escapeControls } from '../../lib/base/safe-text.ts';
import type { Command } from '../../lib/command-line/command.ts';
import { writeOut } from '../../lib/process/output.ts';
import { decodeBackup, recordAt, textAt } from '../kube/decode.ts';
import { findCluster, findClusters, podsOf } from './clusters.ts';
import { command } from './command.ts';
import { drawCluster } from './tree.ts';

export const statusCommand: Command = command(
  {
    use: 'status [cluster]',
    short: 'Shows clusters, their members, backups and conditions',
    long: 'Shows all clusters of the namespace, or one. A line with an exclamation mark marks a problem.',
    argsMax: 1,
    isReading: true,
  },
  async (workplace, { args: [name] }) => {
    const clusters =
      name === undefined ? await findClusters(workplace) : [await findCluster(workplace, name)];
    if (clusters.length === 0) writeOut(`no EtcdCluster in ${workplace.namespace}\n`);
    const backups = (await workplace.list(workplace.own('etcdbackups'))).map(decodeBackup);
    for (const cluster of clusters) {
      const pods = await workplace.list(workplace.core('pods'), podsOf(cluster));
      const nodes = pods.map((pod): [string, string] => [
        textAt(recordAt(pod, 'metadata'), 'name') ?? '',
        textAt(recordAt(pod, 'spec'), 'nodeName') ?? '',
      ]);
      writeOut(escapeControls(drawCluster(cluster, new Map(nodes), backups)));
    }
  },
);
