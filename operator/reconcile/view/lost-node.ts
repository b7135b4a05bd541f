// Decides whether the status of a Pod can be believed. Only the kubelet updates container statuses,
// so a lost node leaves them as they were: out of memory, starting or pulling an image, for ever.
// The view drops them all at this one place, and no concern spares a member for what they say.
import type { Pod } from '../../api/kube-objects.ts';
import { parseTime } from '../../api/time.ts';
import type { ObservedObjects } from '../../model/observed.ts';
import { RESTART_MS_MAX, TERMINATION_SLACK_MS } from './limits.ts';

/** The Node says so, or, where it cannot be read, the Pod shows that no kubelet tends it. */
export function isOnLostNode(pod: Pod, { nodes }: ObservedObjects, nowMs: number): boolean {
  const { metadata, spec, status } = pod;
  if (spec.nodeName === undefined || status?.ready === true) return false;
  const node = nodes?.get(spec.nodeName);
  if (node !== undefined) return !node.isReady;
  // The time of a deletion is the end of its grace period.
  const endMs = parseTime(metadata.deletionTimestamp);
  if (endMs !== undefined && nowMs > endMs + TERMINATION_SLACK_MS) return true;
  // A kubelet restarts a container that has ended within five minutes.
  const { endedAt, waitingReason } = status?.container ?? {};
  const endedMs = waitingReason === 'CrashLoopBackOff' ? parseTime(endedAt) : undefined;
  return endedMs !== undefined && nowMs - endedMs > RESTART_MS_MAX;
}

/** The Pod without what its kubelet last reported. */
export function withoutStaleStatus(pod: Pod): Pod {
  const { phase = 'Unknown', report } = pod.status ?? {};
  const hasEnded = phase === 'Failed' || phase === 'Succeeded';
  if (hasEnded) return pod;
  const problem = `its node ${pod.spec.nodeName} is not ready`;
  const kept = report === undefined ? {} : { report };
  return { ...pod, status: { phase: 'Unknown', ready: false, problem, ...kept } };
}
