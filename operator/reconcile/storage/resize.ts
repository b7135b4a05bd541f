// Completes the expansion of volumes. A kubelet usually grows the file system while it is mounted.
// Where it does not, the claim stays in FileSystemResizePending until its Pod is recreated: these
// Pods are rolled like any others, once each.
import { parseTime } from '../../api/time.ts';
import { roll } from '../rollout/roll.ts';
import { ONLINE_RESIZE_MS } from '../view/limits.ts';
import type { Step } from '../view/step.ts';
import { type ClusterView, type MemberView, stayingVoters } from '../view/view.ts';

export function completeResize(view: ClusterView): Step | undefined {
  const pending = stayingVoters(view).filter((member) => pendingSinceMs(member) !== undefined);
  if (pending.length === 0) return undefined;
  const isDue = (_: ClusterView, member: MemberView): boolean =>
    view.nowMs - (pendingSinceMs(member) ?? view.nowMs) >= ONLINE_RESIZE_MS;
  const names = pending.map(({ name }) => name).join(', ');
  const message = `waiting for the file systems of ${names} to grow (FileSystemResizePending)`;
  return (
    roll(view, isDue, 'ResizingVolumes') ?? { actions: [], reason: 'ResizingVolumes', message }
  );
}

/** Undefined unless a new Pod could help, which is not the case if it was already recreated. */
function pendingSinceMs({ claim, pod }: MemberView): number | undefined {
  const pending = claim?.status?.conditions?.find(
    ({ type, status }) => type === 'FileSystemResizePending' && status === 'True',
  );
  const sinceMs = parseTime(pending?.lastTransitionTime);
  const createdMs = parseTime(pod?.metadata.creationTimestamp);
  if (sinceMs === undefined || createdMs === undefined) return undefined;
  return createdMs <= sinceMs ? sinceMs : undefined;
}
