// The table of experiments, which are measurements that need their own cluster. `--experiments`
// selects them by name.

import type { CallKind } from '../calls/call-kind.ts';
import { runCallCosts } from '../calls/experiment.ts';
import { CLUSTER_LOAD_EXPERIMENTS } from '../cluster-load/experiments.ts';
import { runCrowd } from '../crowd/experiment.ts';
import { runFleet } from '../fleet/experiment.ts';
import { runKubernetes } from '../kubernetes/experiment.ts';
import { runArchiveCost, runArchiveRestore } from './archive.ts';
import { runCatchUp, runMemoryLimit, runRestarts } from './bulk-limits.ts';
import { runBulkTasks } from './bulk-tasks.ts';
import { runFirstPuts, runTool, TOOL_LOADS, type ToolOptions } from './etcd-tool.ts';
import { runEveryday } from './everyday.ts';
import { runFailovers, runHandOvers } from './failover.ts';
import { runFanOut, runIdleWatchers, runStalledWatchers } from './fan-out.ts';
import { runFresh, runWrittenBytes } from './footprint.ts';
import { runHuge } from './huge.ts';
import { runLarge } from './large.ts';
import { runLargeDeletion, runLargeReads, runRangeStream } from './large-requests.ts';
import { runLayers } from './layers.ts';
import { runLearner } from './learner.ts';
import { runLongLists } from './long-lists.ts';
import { runMaintenance } from './maintenance.ts';
import { runAccepts, runFirstRequest, runQuiet } from './quiet-members.ts';
import { runRequests, type Side } from './requests.ts';
import type { Emit } from './samples.ts';
import { LAYER_SCENARIOS } from './scenarios.ts';
import { runSmallShare } from './small-share.ts';

export interface Experiment {
  readonly row: string;
  readonly section: string;
  /** "SIZE" stands for the size. */
  readonly about: string;
  /** The size that its targets are meant for; `--experiments name=N` gives another. */
  readonly size?: number;
  readonly isOursOnly?: true;
  /** Compares with the released build instead of etcd. */
  readonly isBesideBaseline?: true;
  /** It is so long that it runs once, or has rounds of its own. */
  readonly isOnce?: true;
  /** Its figures have plain names, and the reference page shows them all. */
  readonly isPublishedWhole?: true;
  /** One round, of one program or of all together. */
  readonly run:
    | ((binary: string, emit: Emit, size: number, isOurs: boolean) => Promise<void>)
    | {
        readonly together: (
          sides: readonly Side[],
          options: ToolOptions & { readonly callKinds: readonly CallKind[] },
          size: number,
        ) => Promise<void>;
      };
}

const SIZE = 'Size';
const WATCHERS = 'Many watchers';
const REQUESTS = 'Large requests';
const CHANGES = 'Changes under load';
const QUIET = 'New and quiet members, with mutual TLS';
const ARCHIVE = 'Archive of the log';

const BULK = 'Bulk work';
const RELEASED = 'Beside the released build';

/** What `--experiments bulk` runs. */
export const BULK_EXPERIMENTS: readonly Experiment[] = [
  ...[0, 4000, 10_000].map(
    (rate): Experiment => ({
      row: `tasks-${rate}`,
      section: BULK,
      about: `one member with SIZE records of 1 KiB, ${rate === 0 ? 'idle' : `beside ${rate} puts/s`}`,
      size: 400_000,
      run: (binary, emit, size) => runBulkTasks(binary, emit, size, rate),
    }),
  ),
  {
    row: 'restarts',
    section: BULK,
    about: 'SIZE keys, killed three times and then stopped',
    size: 10_000_000,
    isOnce: true,
    run: runRestarts,
  },
  {
    row: 'memory-limit',
    section: BULK,
    about: '100 000 keys of 1 KiB under churn for SIZE s, with a limit of 256 MiB',
    size: 600,
    isOursOnly: true,
    isOnce: true,
    run: runMemoryLimit,
  },
  {
    row: 'range-stream',
    section: RELEASED,
    about: 'RangeStream of SIZE keys with values of 1 KiB',
    size: 1_000_000,
    isBesideBaseline: true,
    isOnce: true,
    run: runRangeStream,
  },
  {
    row: 'catch-up',
    section: RELEASED,
    about: 'a watcher catches up on SIZE events',
    size: 1_000_000,
    isBesideBaseline: true,
    isOnce: true,
    run: runCatchUp,
  },
  {
    row: 'requests',
    section: RELEASED,
    about: 'requests a second, 500 000 keys',
    isBesideBaseline: true,
    run: { together: runRequests },
  },
];

/** What `--experiments tool` runs. */
export const TOOL_EXPERIMENTS: readonly Experiment[] = TOOL_LOADS.map((load) => ({
  row: load.row,
  section: "etcd's own benchmark, with mutual TLS",
  about: load.about,
  isOnce: true,
  run: { together: (sides, options) => runTool(sides, load, options) },
}));

export const EXPERIMENTS: readonly Experiment[] = [
  ...BULK_EXPERIMENTS,
  ...TOOL_EXPERIMENTS,
  ...CLUSTER_LOAD_EXPERIMENTS,
  {
    row: 'kubernetes',
    section: 'Under Kubernetes',
    about: 'three members with mutual TLS and one port under kube-apiserver, SIZE Pods',
    size: 50_000,
    isOnce: true,
    run: { together: (sides, _, podCount) => runKubernetes(sides, podCount) },
  },
  {
    row: 'everyday',
    section: 'At everyday rates',
    about: 'three members, SIZE minutes at 60 puts/s of 1 KB on 100 keys',
    size: 5,
    run: { together: (sides, _, minutes) => runEveryday(sides, minutes) },
  },
  {
    row: 'call-costs',
    section: 'Processor time of three members for each kind of call',
    about: 'at a follower, with mutual TLS; SIZE % of the calls',
    size: 100,
    isOnce: true,
    isPublishedWhole: true,
    run: { together: (sides, { callKinds }, percent) => runCallCosts(sides, callKinds, percent) },
  },
  {
    row: 'small-share',
    section: 'New members with a CPU limit',
    about: 'three members with SIZEm each, 50 puts/s of 1 KB',
    size: 200,
    isPublishedWhole: true,
    run: { together: (sides, _, millicores) => runSmallShare(sides, millicores) },
  },
  {
    row: 'first-puts',
    section: QUIET,
    about: 'the first 1,000 puts, 3 members, 1 client',
    run: { together: runFirstPuts },
  },
  {
    row: 'first-request',
    section: QUIET,
    about: 'the first put, 1 member, while all processors are busy',
    run: runFirstRequest,
  },
  {
    row: 'accepts',
    section: QUIET,
    about: 'SIZE connections to a new member, with one get each',
    size: 500,
    run: runAccepts,
  },
  {
    row: 'quiet',
    section: QUIET,
    about: '100 requests/s for SIZE s, 3 members with half a processor each',
    size: 10,
    run: runQuiet,
  },
  { row: 'fresh', section: SIZE, about: 'a new member', run: runFresh },
  {
    row: 'written',
    section: SIZE,
    about: 'SIZE puts of 256 bytes and one compaction',
    size: 500_000,
    run: runWrittenBytes,
  },
  {
    row: 'large',
    section: SIZE,
    about: 'a million keys of 40 bytes with values of 256, then SIZE s of churn',
    size: 20,
    run: runLarge,
  },
  {
    row: 'huge',
    section: SIZE,
    about: 'SIZE keys of 40 bytes, values of 256; MB',
    size: 10_000_000,
    run: runHuge,
  },
  {
    row: 'vast',
    section: SIZE,
    about: 'SIZE keys of 40 bytes, values of 256; MB',
    size: 100_000_000,
    isOursOnly: true,
    run: runHuge,
  },
  {
    row: 'fan-out',
    section: WATCHERS,
    about: 'a million events a second to SIZE watchers of all keys on 100 connections',
    size: 1000,
    run: runFanOut,
  },
  {
    row: 'fan-out-few',
    section: WATCHERS,
    about: 'a million events a second to SIZE watchers of all keys on 100 connections',
    size: 100,
    run: runFanOut,
  },
  {
    row: 'idle-watchers',
    section: WATCHERS,
    about: 'SIZE idle watchers, each of its own key; 100 to a stream, 1000 to a connection',
    size: 1_000_000,
    run: runIdleWatchers,
  },
  {
    row: 'stalled-watchers',
    section: WATCHERS,
    about: '1000 stalled watchers miss SIZE events beside 10 000 healthy ones',
    size: 1_000_000,
    run: runStalledWatchers,
  },
  {
    row: 'large-deletion',
    section: REQUESTS,
    about: 'one deletion of SIZE keys',
    size: 300_000,
    run: runLargeDeletion,
  },
  {
    row: 'long-lists',
    section: REQUESTS,
    about: 'lists of 20,000 values of 4 KiB, 3 members with mutual TLS, 1 client',
    isOnce: true,
    run: { together: (sides, options) => runLongLists(sides, options) },
  },
  {
    row: 'large-reads',
    section: REQUESTS,
    about: 'SIZE ranges of 8 MB at once, each on its own connection',
    size: 100,
    run: runLargeReads,
  },
  {
    row: 'maintenance',
    section: CHANGES,
    about: 'compaction, snapshot, hash, defragmentation and a learner in turn for SIZE s',
    size: 600,
    run: runMaintenance,
  },
  {
    row: 'learner',
    section: CHANGES,
    about: 'a learner joins three members with SIZE MiB',
    size: 1024,
    run: runLearner,
  },
  {
    row: 'leader-kill',
    section: CHANGES,
    about: 'leader of three killed at 20 000 puts/s, SIZE times a round',
    size: 20,
    run: runFailovers,
  },
  {
    row: 'crowd',
    section: CHANGES,
    about: 'leader of three killed and restarted under SIZE clients with a lease and a watcher',
    size: 10_000,
    isPublishedWhole: true,
    run: runCrowd,
  },
  {
    row: 'hand-over',
    section: CHANGES,
    about: 'leadership of three transferred, SIZE times a round',
    size: 10,
    run: runHandOvers,
  },
  {
    row: 'fleet',
    section: RELEASED,
    about: 'the operator with SIZE idle clusters of three stand-in members with TLS',
    size: 250,
    isBesideBaseline: true,
    isOnce: true,
    isPublishedWhole: true,
    run: { together: (sides, _options, size) => runFleet(sides, size) },
  },
  {
    row: 'archive',
    section: ARCHIVE,
    about: 'three members at 5000 puts/s, archived in a folder',
    isOursOnly: true,
    run: runArchiveCost,
  },
  {
    row: 'restore',
    section: ARCHIVE,
    about: 'a base of SIZE MiB and 3 M puts of log',
    size: 1024,
    isOursOnly: true,
    run: runArchiveRestore,
  },
  ...LAYER_SCENARIOS.map(
    ({ name, about, load }): Experiment => ({
      row: `layers-${name}`,
      section: 'Where the time of an operation goes',
      about,
      isOursOnly: true,
      run: (binary, emit) => runLayers(binary, load, emit),
    }),
  ),
];
