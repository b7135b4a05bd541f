// Keeps the upkeep from starting or changing members during a quorum recovery: old data that came
// back beside the survivor would be a second cluster. Nor while a restore removes the members: one
// that started then would take writes that are discarded.
import { isForcedPod } from '../../specs/forced-pod.ts';
import type { ClusterView, MemberView } from './view.ts';

export function isFenced({ cluster }: ClusterView, { pod }: MemberView): boolean {
  if (cluster.status?.restoring?.phase === 'Clearing') return true;
  const phase = cluster.status?.recovery?.phase;
  return phase === 'Fencing' || phase === 'Forcing' || (pod !== undefined && isForcedPod(pod));
}
