// Decides whether the status of a Pod is reliable. Only the kubelet updates container statuses, so
// on a lost node they stay out of memory, starting or pulling an image forever. The view drops them
// here, so that no concern spares a member because of a stale status.
import type { Pod } from '../../api/kube-objects.ts';
import { parseTime } from '../../api/time.ts';
import type { ObservedObjects } from '../../model/observed.ts';
import { RESTART_MS_MAX, TERMINATION_SLACK_MS } from './limits.ts';

/**
 * Uses the Node's readiness or, if the Node is unreadable, signs that no kubelet manages the Pod.
 */
export function isOnLostNode(pod: Pod, { nodes }: ObservedObjects, nowMs: number): boolean {
  const { metadata, spec, status } = pod;
  if (spec.nodeName === undefined || status?.ready === true) return false;
  const node = nodes?.get(spec.nodeName);
  if (node !== undefined) return !node.isReady;
  // deletionTimestamp is the end of the grace period.
  const endMs = parseTime(metadata.deletionTimestamp);
  if (endMs !== undefined && nowMs > endMs + TERMINATION_SLACK_MS) return true;
  // A kubelet restarts an exited container within five minutes.
  const { endedAt, waitingReason } = status?.container ?? {};
  const endedMs = waitingReason === 'CrashLoopBackOff' ? parseTime(endedAt) : undefined;
  return endedMs !== undefined && nowMs - endedMs > RESTART_MS_MAX;
}

/** The Pod without its kubelet's last report. */
export function withoutStaleStatus(pod: Pod): Pod {
  const { phase = 'Unknown', report } = pod.status ?? {};
  const hasEnded = phase === 'Failed' || phase === 'Succeeded';
  if (hasEnded) return pod;
  const problem = `its node ${pod.spec.nodeName} is not ready`;
  const kept = report === undefined ? {} : { report };
  return { ...pod, status: { phase: 'Unknown', ready: false, problem, ...kept } };
}
