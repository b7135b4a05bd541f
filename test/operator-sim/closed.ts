// Rule 22: a cluster lets in nobody without a credential unless its spec says so, and the operator
// neither opens a closed cluster nor closes an open one. Also a way in which a spec
// loses its sections.
import type { EtcdClusterSpec } from '../../operator/api/etcd-cluster.ts';
import type { Surface } from '../../operator/api/tls.ts';
import { Violation } from './etcd-model.ts';
import { takes } from './schemes.ts';
import type { World } from './world.ts';

export const PLAIN_TEXT: Pick<EtcdClusterSpec, 'tls'> = { tls: { default: 'PlainText' } };

/** The Pods that let in anybody on this port. */
export function openPods(world: World, port: Surface): readonly string[] {
  const flag = port === 'client' ? '--trusted-ca-file=' : '--peer-trusted-ca-file=';
  return [...world.api.pods]
    .filter(
      ([name, { spec }]) =>
        takes(world, name, port, 'http') ||
        !spec.containers[0].args.some((arg) => arg.startsWith(flag)),
    )
    .map(([name]) => name);
}

/** `isOpen`: the cluster began in plain text. */
export function checkPorts(world: World, isOpen: boolean): void {
  const open = openPods(world, 'client').length + openPods(world, 'peer').length;
  if (isOpen && open < 2 * world.api.pods.size)
    throw new Violation('a port of an open cluster is closed');
  if (!isOpen && open > 0) throw new Violation('a closed cluster has an open port');
}

/** As `kubectl replace` with the original manifest, or as a cluster of release 0.7.0 is stored. */
export function dropTls({ api }: World): string {
  api.editSpec(({ tls: _, ...spec }) => spec);
  return 'spec.tls is removed';
}
