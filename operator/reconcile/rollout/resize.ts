// Completes the expansion of volumes. A kubelet usually grows the file system while it is mounted.
// Where it does not, the claim stays in FileSystemResizePending until its Pod is recreated: these
// Pods are rolled like any others, once each.

import { parseTime } from '../../api/time.ts';
import { awaitSuccessor } from '../checks/pod-dry-run.ts';
import { deletePod } from '../objects/pods.ts';
import { hasFullVolume, hasShortDisk, isVolumeGoing } from '../view/pod-problems.ts';
import type { Step } from '../view/step.ts';
import { type ClusterView, type MemberView, namesOf, stayingVoters } from '../view/view.ts';
import { roll } from './roll.ts';

/** A kubelet checks its volumes once a minute. After two checks, it will not resize online. */
const ONLINE_RESIZE_MS = 150_000;

export function completeResize(view: ClusterView): Step | undefined {
  const pending = stayingVoters(view).filter((member) => pendingSinceMs(member) !== undefined);
  if (pending.length === 0) return undefined;
  const message = `waiting for the file systems of ${namesOf(pending)} to grow (FileSystemResizePending)`;
  return (
    roll(view, isDue, 'ResizingVolumes') ?? { actions: [], reason: 'ResizingVolumes', message }
  );
}

/** Recreates a Pod so that its full volume grows. Runs before the rolls that wait for space. */
export function resizeFullVolume(view: ClusterView): Step | undefined {
  const reason = 'ResizingVolumes';
  const full = view.members.filter(
    (member) =>
      (hasShortDisk(member) || hasFullVolume(member)) &&
      isDue(view, member) &&
      !isVolumeGoing(member),
  );
  const down = full.find(
    ({ isPodReady, isHealthy, pod }) =>
      !isPodReady && !isHealthy && pod?.metadata.deletionTimestamp === undefined,
  );
  const step =
    down?.pod === undefined
      ? roll(view, (_, member) => full.includes(member), reason)
      : (awaitSuccessor(view, down, reason) ?? {
          actions: [deletePod(down.pod, 'its full file system grows when it is mounted again')],
          reason,
          message: `replacing the Pod of ${down.name}`,
        });
  return step?.actions.length === 0 ? undefined : step;
}

function isDue({ nowMs }: ClusterView, member: MemberView): boolean {
  return nowMs - (pendingSinceMs(member) ?? nowMs) >= ONLINE_RESIZE_MS;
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
