// Limits the clusters that roll at a time because this version of the operator builds Pods
// differently. Such a cluster has outdated Pods and an unchanged spec when the process first sees
// it, so nothing has to be stored. A change of spec never waits for other clusters.
import { findCondition } from '../api/conditions.ts';
import type { Observed } from '../model/observed.ts';
import { type Plan, plan } from './plan.ts';
import { holdsHealthyRoll } from './view/blocker.ts';

type SlotState = 'unseen' | 'queued' | 'rolling' | 'exempt';

/** What the controller remembers of a cluster from one round to the next. */
export interface RollRecord {
  /** UID and generation of the EtcdCluster. */
  readonly version: string;
  readonly state: SlotState;
}

export interface Slots {
  readonly limit: number;
  /** Clusters whose state is `rolling`. */
  readonly taken: number;
  /** The record from this cluster's last round. */
  readonly record: RollRecord | undefined;
}

export function planWithinLimit(
  observed: Observed,
  slots: Slots,
  nowMs: number,
): { readonly plan: Plan; readonly record: RollRecord } {
  const { metadata, status } = observed.cluster;
  const { record } = slots;
  const version = `${metadata.uid}/${metadata.generation}`;
  const isChanged =
    record === undefined
      ? status?.observedGeneration !== metadata.generation
      : record.version !== version;
  const before = isChanged ? 'exempt' : (record?.state ?? 'unseen');
  const isRollQueued = before === 'unseen' || before === 'queued';
  const result = plan({ ...observed, isRollQueued }, nowMs);
  const state = nextState(before, result, slots);
  const isAdmitted = isRollQueued && state === 'rolling';
  return {
    plan: isAdmitted ? plan(observed, nowMs) : result,
    record: { version, state },
  };
}

function nextState(
  before: SlotState,
  { rollState, status, blocker }: Plan,
  slots: Slots,
): SlotState {
  if (before === 'exempt') return before;
  // A maintenance may last for days, and says nothing about the new Pods.
  if (before === 'rolling' && blocker?.kind === 'nodeWait') return 'queued';
  if (rollState === 'current') {
    // Hold the slot until the last Pod is back, so that a failure stops the rollout at this
    // cluster.
    const isHealthy = (status.readyReplicas ?? 0) >= Math.max(status.replicas ?? 0, 1);
    return before === 'rolling' && !isHealthy ? before : 'exempt';
  }
  const { reason } = findCondition(status.conditions, 'Progressing') ?? {};
  if (reason === 'PodRefused' || reason === 'Paused' || reason === 'InvalidSpec') return 'queued';
  if (reason === 'OutsideWindow' || (blocker && holdsHealthyRoll(blocker))) return 'queued';
  if (before === 'rolling') return before;
  // The previous operator process had started this roll.
  if (before === 'unseen' && rollState === 'mixed' && slots.limit > 0) return 'rolling';
  return reason === 'RollQueued' && slots.taken < slots.limit ? 'rolling' : 'queued';
}
