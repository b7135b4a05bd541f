// Tells whether a member is down under a version of the Pod that no other member has proven.

import { podVersion } from './outcomes.ts';
import { hasFullVolume, hasShortDisk } from './pod-problems.ts';
import type { ClusterView, MemberView } from './view.ts';

/**
 * The Pod version with which an unhealthy member began to fail. For one whose Pod was deleted, that
 * is the version it is rebuilt from.
 */
export function failingWith(view: ClusterView, { pod, object }: MemberView): string {
  const isRebuilt = pod === undefined || pod.metadata.deletionTimestamp !== undefined;
  return object.status?.failingWith ?? (isRebuilt ? view.podVersion : podVersion(pod.metadata));
}

/** Other members run, and none of them with a version that this one has failed with. */
export function isOnUnprovenVersion(view: ClusterView, member: MemberView): boolean {
  const { pod, isVolumeLost, isNodeLost } = member;
  if (pod === undefined || isVolumeLost || isNodeLost) return false;
  // A roll begins with members that are short of space. If one runs out, the version is innocent.
  const hasSteppedBack = hasShortDisk(member) && member.answer?.disk?.fitness === 'unavailable';
  if (hasSteppedBack || hasFullVolume(member)) return false;
  const failed = [failingWith(view, member), podVersion(pod.metadata)];
  const running = view.members.flatMap((other) =>
    other !== member && other.isPodReady && other.pod ? podVersion(other.pod.metadata) : [],
  );
  return running.length > 0 && !running.some((version) => failed.includes(version));
}
