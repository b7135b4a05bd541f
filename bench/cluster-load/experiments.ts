// The rows of the experiments under the load of a Kubernetes cluster.

import type { Experiment } from '../runner/experiments.ts';
import { type BusyCluster, runBusyWriters } from './busy-writers.ts';
import type { ClusterSize } from './control-plane.ts';
import { runOverload } from './overload.ts';
import { runLongPeak, runPhases, runShortOfProcessor } from './replay.ts';

const MIB = 1024 * 1024;
const SECTION = 'The load of a Kubernetes cluster';
const LARGEST: ClusterSize = { nodes: 5000, members: 1, memoryLimitBytes: 1024 * MIB };

function phases(size: ClusterSize, about: string): Experiment {
  const { memoryLimitBytes: _, ...unlimited } = size;
  return {
    row: `nodes-${size.nodes}`,
    section: SECTION,
    about: `${about}, phases of SIZE s`,
    size: 20,
    isPublishedWhole: true,
    run: (binary, emit, seconds, isOurs) =>
      runPhases(binary, emit, isOurs ? size : unlimited, seconds),
  };
}

function overload(limitMib?: number): Experiment {
  const limit = limitMib === undefined ? {} : { memoryLimitBytes: limitMib * MIB };
  return {
    row: limitMib === undefined ? 'overload' : `overload-${limitMib}`,
    section: 'Twice the saturated rate',
    about: `one member with SIZE nodes, ${limitMib === undefined ? 'no limit' : `${limitMib} MiB`}`,
    size: 1000,
    isOursOnly: true,
    isOnce: true,
    run: (binary, emit, nodes) => runOverload(binary, emit, { nodes, members: 1, ...limit }),
  };
}

function busyWriters(row: string, about: string, cluster: Omit<BusyCluster, 'nodes'>): Experiment {
  return {
    row,
    section: 'Writers that saturate a watched cluster',
    about: `15,000 Pods, ${about}, phases of SIZE s`,
    size: 12,
    isPublishedWhole: true,
    run: (binary, emit, seconds) =>
      runBusyWriters(binary, emit, { nodes: 500, ...cluster }, seconds),
  };
}

export const CLUSTER_LOAD_EXPERIMENTS: readonly Experiment[] = [
  phases({ nodes: 100, members: 3 }, '100 nodes, three members'),
  phases({ nodes: 1000, members: 3 }, '1,000 nodes, three members'),
  phases({ nodes: 3000, members: 1 }, '3,000 nodes, one member'),
  phases(LARGEST, '5,000 nodes, one member, ours with 1 GiB'),
  {
    row: 'long-peak',
    section: SECTION,
    about: '5,000 nodes, one member with 1 GiB, SIZE minutes of the peak',
    size: 15,
    isOursOnly: true,
    isOnce: true,
    isPublishedWhole: true,
    run: (binary, emit, minutes) => runLongPeak(binary, emit, LARGEST, minutes),
  },
  {
    row: 'short-processor',
    section: SECTION,
    about: '3,000 nodes, one member with SIZE % of the processor time that it takes',
    size: 80,
    isBesideBaseline: true,
    isOnce: true,
    run: (binary, emit, percent) =>
      runShortOfProcessor(binary, emit, { nodes: 3000, members: 1 }, percent),
  },
  busyWriters('busy-writers-1', 'one member', { members: 1 }),
  busyWriters('busy-writers-3', 'three members', { members: 3 }),
  busyWriters('busy-follower', 'three members, all watchers on a follower without writers', {
    members: 3,
    hasWatchedFollower: true,
  }),
  overload(256),
  overload(512),
  overload(),
];
