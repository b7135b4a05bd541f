// The faults that progress.ts combines. Each begins when it is called, and returns what ends it;
// one that returns nothing is over at once, or never.

import { must } from '../../lib/base/assert.ts';
import type { EtcdClusterSpec } from '../../operator/api/etcd-cluster.ts';
import type { ContainerStatus, Pod } from '../../operator/api/kube-objects.ts';
import { formatTime } from '../../operator/api/time.ts';
import { leadRight } from './misleading.ts';
import { permit } from './refusing.ts';
import { killForMemory } from './stale-statuses.ts';
import { BAD_TAG, type World } from './world.ts';

export interface Trial {
  readonly world: World;
  /** Voters that the cluster is to have: an invalid spec does not change them. */
  replicas: number;
  /** What a round that writes takes longer. */
  writeMs: number;
  /** Reasons of Ready, of which one is due at the end, for faults that a person has to remove. */
  readonly causes: Set<string>;
}

export type Lasting = (() => void) | undefined;

export const PROGRESS_FAULTS: Readonly<Record<string, (trial: Trial) => Lasting>> = {
  'a node is lost': ({ world }) => loseNode(world, anyPod(world)),
  'a node is lost with a stale status': ({ world }) => {
    const pod = anyPod(world);
    const stale = staleStatuses(world);
    const container = stale[world.prng.below(stale.length + 1)];
    if (container === undefined) killForMemory(world, pod);
    else {
      world.stopProcess(pod.metadata.name);
      world.held.set(pod.metadata.name, container);
    }
    world.pass(1_000);
    world.held.delete(pod.metadata.name);
    return loseNode(world, pod);
  },
  'a Pod is deleted': ({ world }) => {
    world.deletePod(anyPod(world));
    return undefined;
  },
  'the clock is ahead': ({ world }) => {
    world.clockAheadMs = world.prng.chance(0.5) ? 86_400_000 : 3_600_000;
    // A certificate that is lost meanwhile is issued by that clock.
    world.api.secrets.delete('main-server-tls');
    return () => {
      world.clockAheadMs = 0;
    };
  },
  'the spec is invalid': (trial) =>
    misconfigure(trial, 'InvalidSpec', { service: { annotations: { 'bad key!': 'x' } } }),
  'the Pod is refused': (trial) =>
    misconfigure(trial, 'PodRefused', { pod: { priorityClassName: BAD_TAG } }),
  'the API server is slow': (trial) => {
    trial.writeMs = trial.world.prng.between(8_000, 30_000);
    return () => {
      trial.writeMs = 0;
    };
  },
  'the API server refuses': ({ world }) => {
    const kinds = ['createPod', 'createClaim', 'patchPod', 'createMember', 'patchMember'] as const;
    world.refused.add(must(kinds[world.prng.below(kinds.length)], 'a kind'));
    return () => permit(world);
  },
  'only followers answer, and refuse promotions': (trial) => {
    const { world } = trial;
    world.doFollowersRefuse = true;
    world.hidden.add(world.etcd.list.find(({ id }) => id === world.etcd.leaderId)?.name ?? '');
    return () => leadRight(world);
  },
  'the cluster is scaled': (trial) => {
    // Nothing tells the operator of a change that comes with an invalid one.
    if (trial.world.api.cluster?.spec.service?.annotations !== undefined) return undefined;
    trial.replicas = trial.replicas === 3 ? 5 : 3;
    edit(trial.world, { replicas: trial.replicas });
    return undefined;
  },
  'the configuration changes': ({ world }) => {
    edit(world, { options: { snapshotCount: 5_000 } });
    return undefined;
  },
  'a volume grows offline': ({ world }) => {
    world.offlineResizes.add(`data-${anyPod(world).metadata.name}`);
    edit(world, { storage: { size: '9Gi' } });
    return undefined;
  },
};

/** Faults that a cluster meets again and again. */
export const REPEATED_FAULTS: Readonly<Record<string, (trial: Trial) => Lasting>> = {
  'history fills the database': ({ world }) => void world.space.fill(world.etcd),
  'keys fill the database, and are deleted': ({ world }) => {
    world.space.fillWithKeys(world.etcd);
    return () => world.space.deleteKeys();
  },
  'a Pod is deleted': ({ world }) => void world.deletePod(anyPod(world)),
  'a deleted Pod is refused': ({ world }) => {
    world.refused.add('createPod');
    world.deletePod(anyPod(world));
    return () => permit(world);
  },
  'a larger volume is refused': ({ world }) => {
    world.refused.add('growClaim');
    const size = Number.parseInt(world.api.cluster?.spec.storage?.size ?? '8Gi', 10);
    edit(world, { storage: { size: `${size + 1}Gi` } });
    return () => permit(world);
  },
};

function staleStatuses({ nowMs }: World): readonly ContainerStatus[] {
  const down = { restartCount: 3, ready: false };
  return [
    { ...down, waitingReason: 'CrashLoopBackOff', lastTerminationReason: 'OOMKilled' },
    { ...down, waitingReason: 'ImagePullBackOff' },
    { ...down, restartCount: 0, startingSince: formatTime(nowMs) },
  ];
}

/** Half of these mistakes are never corrected. */
function misconfigure({ world, causes }: Trial, cause: string, change: EtcdClusterSpec): Lasting {
  const seen = world.api.cluster?.status?.observedGeneration;
  // An edit that the operator has not seen yet would share the fate of this one.
  if (seen !== world.api.cluster?.metadata.generation) return undefined;
  edit(world, change);
  if (world.prng.chance(0.5)) {
    causes.add(cause);
    return undefined;
  }
  return () => edit(world, Object.fromEntries(Object.keys(change).map((key) => [key, {}])));
}

/** For good. One at most: a second could take the quorum, which is for a person to recover. */
function loseNode(world: World, pod: Pod): undefined {
  const node = world.podNodes.get(pod.metadata.uid ?? '');
  if (node === undefined || [...world.nodes.values()].some(({ isAlive }) => !isAlive)) return;
  world.nodes.set(node, { isAlive: false, lostAtMs: world.nowMs });
  world.stopProcess(pod.metadata.name);
}

function anyPod({ api, prng }: World): Pod {
  const pods = [...api.pods.values()];
  return must(pods[prng.below(pods.length)], 'a Pod');
}

function edit({ api }: World, change: EtcdClusterSpec): void {
  api.editSpec((spec) => ({ ...spec, ...change }));
}
