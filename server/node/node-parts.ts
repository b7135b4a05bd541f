// Builds the parts of a node that need much wiring. They are given the node's other parts, or
// callbacks for those that are built later.

import { uint64Bytes } from '../../lib/base/bytes.ts';
import type { ApplierDeps } from '../apply/applier.ts';
import { Applier } from '../apply/applier.ts';
import type { Message } from '../raft/types.ts';
import { AppendBrake } from './append-brake.ts';
import type { ApplyQueue } from './apply-queue.ts';
import type { EntryApplier } from './entry-applier.ts';
import type { LeaderContact } from './leader-contact.ts';
import type { NodeDeps, NodeOptions } from './node-deps.ts';
import type { Proposals } from './propose/proposals.ts';
import type { RequestIdGenerator } from './propose/request-id.ts';
import { ReadIndexQueue } from './read/read-index.ts';
import type { ReadyEffects } from './ready-loop.ts';
import { ReadyLoop } from './ready-loop.ts';
import { SnapshotInstalls } from './snapshot-installs.ts';
import type { StoreCommits } from './store-commits.ts';
import type { Background } from './work/background.ts';

type ApplierHooks = Pick<ApplierDeps, 'onCompaction' | 'onNoSpace' | 'appliedIndex'>;

export function createApplier(deps: NodeDeps, options: NodeOptions, hooks: ApplierHooks): Applier {
  const { store, lessor, alarms, auth, membership, snapshots } = deps;
  return new Applier({
    store,
    lessor,
    alarms,
    auth,
    membership,
    quotaBytes: options.quotaBytes,
    persistCheckpoints: options.persistLeaseCheckpoints,
    onLastQuotaRemoved: () => snapshots.forgetHistory(),
    ...hooks,
  });
}

export function createReads(
  { raft, metrics }: NodeDeps,
  ids: RequestIdGenerator,
  appliedIndex: () => number,
  timeoutMs: number,
): ReadIndexQueue {
  return new ReadIndexQueue(
    {
      nextContext: () => uint64Bytes(ids.next()),
      readIndex: (context) => {
        raft.readIndex(context);
      },
      appliedIndex,
      onSlow: () => metrics.slowReadIndexes.inc(),
      onFailed: () => metrics.readIndexesFailed.inc(),
    },
    timeoutMs,
  );
}

export interface LoopParts {
  readonly applier: Applier;
  readonly background: Background;
  readonly commits: StoreCommits;
  readonly contact: LeaderContact;
  readonly entries: EntryApplier;
  readonly proposals: Proposals;
  readonly queue: ApplyQueue;
  readonly reads: ReadIndexQueue;
  readonly onSoftState: ReadyEffects['onSoftState'];
  /** Gets the acknowledgement that the brake has held back, if it is due. */
  readonly flush: (acknowledgement: Message | undefined) => void;
  readonly wake: () => void;
  readonly isStopped: () => boolean;
}

export function createLoop(deps: NodeDeps, options: NodeOptions, parts: LoopParts): ReadyLoop {
  const { proposals, reads, contact, queue, entries } = parts;
  const installs = createInstalls(deps, parts);
  const { backlogBytesMax = () => Number.POSITIVE_INFINITY } = options;
  const backlogBytes = (): number => queue.waitingBytes + deps.raft.blockedBytes;
  const brake = new AppendBrake(() => backlogBytes() > backlogBytesMax());
  return new ReadyLoop({
    ...deps,
    log: deps.metrics.entryTimes.timed(deps.log, deps.clock),
    proposals,
    reads,
    contact,
    effects: {
      onSoftState: parts.onSoftState,
      saveSnapshot: (snapshot, saved) => installs.save(snapshot, saved),
      onSnapshotPersisted: (snapshot) => installs.install(snapshot),
      send: (messages) => deps.send(brake.pass(messages)),
      apply: applyEffect(deps, queue),
      appliedIndex: () => entries.appliedIndex,
      flush: () => parts.flush(brake.release()),
    },
  });
}

/** Avoids the listener's overhead when there is none. */
function applyEffect({ onCommitted }: NodeDeps, queue: ApplyQueue): ReadyEffects['apply'] {
  if (onCommitted === undefined) return (entries) => queue.add(entries);
  return (entries) => {
    onCommitted(entries);
    queue.add(entries);
  };
}

/** The store is replaced while Raft keeps running. Entries committed meanwhile are queued. */
function createInstalls(deps: NodeDeps, parts: LoopParts): SnapshotInstalls {
  const { queue, commits, entries, applier, background, wake, isStopped } = parts;
  return new SnapshotInstalls({
    installer: deps.installer,
    pause: (done) =>
      queue.hold(() => {
        // Nothing staged may outlive the store that is about to be replaced.
        commits.commit();
        done();
      }),
    onInstalled: ({ metadata: { index, term } }) => {
      entries.reset(index, term);
      applier.restore();
      deps.snapshots.recordSnapshot(index);
      deps.raft.applied(index);
      wake();
    },
    resume: () => {
      queue.release();
      background.compact();
    },
    onBusy: (isBusy) => deps.metrics.snapshotsInApply.set(isBusy ? 1 : 0),
    isStopped,
  });
}
