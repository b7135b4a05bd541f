// Assembles the EtcdUser loop. Like the backup loop it is separate from the cluster loop, so that
// hundreds of users do not delay work on members.

import type { ControllerLog } from '../controller/ports.ts';
import { RoundLoop } from '../controller/round-loop.ts';
import { type Look, runUserRound } from '../controller/user-round.ts';
import type { ClusterObjects } from '../kube/cluster-objects.ts';
import { UserObjects, type UserObjectsParts } from '../kube/user-objects.ts';
import type { EtcdMembers } from '../member/etcd-members.ts';
import type { ClusterKey } from '../model/observed.ts';
import type { OperatorMetrics } from './operator-metrics.ts';
import { SYSTEM_CLOCK } from './system-clock.ts';

export interface UserLoopParts extends UserObjectsParts {
  readonly kube: ClusterObjects;
  readonly members: EtcdMembers;
  readonly metrics: OperatorMetrics;
}

export function buildUsers(parts: UserLoopParts, log: ControllerLog): RoundLoop {
  const { kube, members, metrics } = parts;
  const users = new UserObjects(parts);
  const clock = SYSTEM_CLOCK;
  const ports = { users, kube, member: members, clock, looked: new Map<string, Look>() };
  return new RoundLoop(
    {
      clock,
      random: Math.random,
      log,
      onRound: (_, { kind }, durationMs) => metrics.countRound(kind, durationMs, 'etcduser'),
    },
    (key, signals) => runUserRound(ports, key, signals),
  );
}

/** The clusters that EtcdUsers refer to, including deleted ones. */
export function clustersWithUsers({ store }: UserObjectsParts): readonly ClusterKey[] {
  return [...store.caches.EtcdUser.all()].map(({ metadata, spec }) => ({
    namespace: metadata.namespace ?? 'default',
    name: spec.clusterName,
  }));
}
