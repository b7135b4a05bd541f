// Plans for a cluster that waits for other clusters to roll (roll-limit.ts): everything except
// replacing healthy Pods for their configuration or image.

import { scale } from '../members/scale.ts';
import { defragment } from '../storage/defragment.ts';
import { hasOldPod } from '../view/pod-problems.ts';
import type { Step } from '../view/step.ts';
import { type ClusterView, stayingVoters } from '../view/view.ts';
import { rollConfiguration, upgrade } from './roll.ts';

/** Whether the Pods of voters are built as this operator builds them: all, some or none. */
export type RollState = 'current' | 'mixed' | 'old';

export function rollStateOf(view: ClusterView): RollState {
  const running = stayingVoters(view).filter(({ pod }) => pod !== undefined);
  const old = running.filter((member) => hasOldPod(view, member));
  if (old.length === 0) return 'current';
  return old.length < running.length ? 'mixed' : 'old';
}

const QUEUED: Step = {
  actions: [],
  reason: 'RollQueued',
  message: "Pods are outdated; the operator's --max-concurrent-rolls allows no further roll",
  isMoving: false,
};

export function awaitRollSlot(view: ClusterView): Step | undefined {
  const { observed, spec } = view;
  if (observed.isRollQueued !== true || rollStateOf(view) === 'current') return undefined;
  // Without volumes, adding a member to a complete cluster is how it is rolled (surge.ts).
  const isSurge = spec.storage.medium !== 'Disk' && stayingVoters(view).length === spec.replicas;
  const scaling = scale(view);
  if (scaling !== undefined && !isSurge) return scaling;
  const roll = isSurge ? scaling : (rollConfiguration(view) ?? upgrade(view));
  // A roll that cannot start reports why, and takes no slot from a cluster that can.
  if (roll === undefined || roll.isMoving === false) return roll;
  return defragment(view) ?? QUEUED;
}
