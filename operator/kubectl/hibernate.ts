// Implements `hibernate` and `wake`. A hibernated cluster has no Pods, but keeps its volumes and
// size.

import type { Command } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import { writeOut } from '../../lib/process/output.ts';
import { ANNOTATION_AWAKE } from '../api/labels.ts';
import { findCluster } from './clusters.ts';
import { command } from './command.ts';

export const hibernateCommand: Command = command(
  {
    use: 'hibernate [cluster]',
    short: 'Stops all members and keeps their volumes',
    argsMax: 1,
  },
  async (workplace, { args: [name] }) => {
    const { metadata, spec } = await findCluster(workplace, name);
    const { replicas = 3 } = spec;
    if (replicas === 0) throw badArgs(`${metadata.name} is already hibernated`);
    await workplace.patch(workplace.own(`etcdclusters/${metadata.name}`), {
      metadata: { annotations: { [ANNOTATION_AWAKE]: String(replicas) } },
      spec: { replicas: 0 },
    });
    writeOut(
      `${metadata.name} is scaling to zero; "kubectl etcd-ts wake ${metadata.name}" scales it back up\n`,
    );
  },
);

export const wakeCommand: Command = command(
  {
    use: 'wake [cluster]',
    short: 'Starts the members of a hibernated cluster',
    argsMax: 1,
  },
  async (workplace, { args: [name] }) => {
    const { metadata, spec } = await findCluster(workplace, name);
    if (spec.replicas !== 0) throw badArgs(`${metadata.name} is not hibernated`);
    const replicas = Number(metadata.annotations?.[ANNOTATION_AWAKE] ?? 3);
    await workplace.patch(workplace.own(`etcdclusters/${metadata.name}`), {
      metadata: { annotations: { [ANNOTATION_AWAKE]: null } },
      spec: { replicas },
    });
    writeOut(`${metadata.name} wakes up with ${replicas} members\n`);
  },
);
