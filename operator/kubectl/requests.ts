// Commands that request a backup or a CA rotation through an object or an annotation. The operator
// responds with events and conditions, and may refuse the request.
import type { Command } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import { writeOut } from '../../lib/process/output.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { ANNOTATION_ROTATE_CA } from '../api/labels.ts';
import { ROTATION_ABORTED } from '../api/tls.ts';
import { recordAt, textAt } from '../kube/decode.ts';
import { findCluster } from './clusters.ts';
import { command } from './command.ts';
import type { Workplace } from './command-context.ts';

export const backupCommand: Command = command(
  {
    use: 'backup [cluster]',
    short: 'Backs up a cluster now, with the settings of its schedule',
    long: 'Creates an EtcdBackup like those of an EtcdBackupSchedule of the cluster.',
    argsMax: 1,
  },
  async (workplace, { args: [name] }) => {
    const { metadata } = await findCluster(workplace, name);
    const schedules = await workplace.list(workplace.own('etcdbackupschedules'));
    const backups = schedules.map((schedule) => recordAt(schedule, 'spec', 'backup'));
    const spec = backups.find((each) => textAt(each, 'clusterName') === metadata.name);
    if (spec === undefined) {
      throw badArgs(`${metadata.name} has no EtcdBackupSchedule: create an EtcdBackup`);
    }
    const created = await workplace.create(workplace.own('etcdbackups'), {
      apiVersion: 'etcd-ts.io/v1alpha1',
      kind: 'EtcdBackup',
      metadata: { generateName: `${metadata.name}-manual-` },
      spec,
    });
    writeOut(`etcdbackup/${textAt(recordAt(created, 'metadata'), 'name')} created\n`);
  },
);

export const rotateCaCommand: Command = command(
  {
    use: 'rotate-ca [cluster]',
    short: 'Rotates the CAs of a cluster',
    flags: [{ name: 'abort', kind: 'bool', initial: 'false', usage: 'go back to trusting both' }],
    argsMax: 1,
  },
  async (workplace, { args: [name], flags }) => {
    const value = flags.bool('abort') ? ROTATION_ABORTED : new Date().toISOString();
    const cluster = await findCluster(workplace, name);
    await annotate(workplace, cluster, { [ANNOTATION_ROTATE_CA]: value });
  },
);

export async function annotate(
  workplace: Workplace,
  { metadata: { name } }: EtcdCluster,
  annotations: Readonly<Record<string, string>>,
): Promise<void> {
  await workplace.patch(workplace.own(`etcdclusters/${name}`), { metadata: { annotations } });
  writeOut(`requested; "kubectl describe etcdcluster ${name}" shows the result\n`);
}
