// Keeps upkeep from starting or changing members during a quorum recovery, when old members could
// form a second cluster beside the survivor. Also applies while a restore removes the members, when
// a restarted member would accept writes that are then discarded.
import { isForcedPod } from '../../specs/forced-pod.ts';
import type { ClusterView, MemberView } from './view.ts';

export function isFenced({ cluster }: ClusterView, { pod }: MemberView): boolean {
  if (cluster.status?.restoring?.phase === 'Clearing') return true;
  const phase = cluster.status?.recovery?.phase;
  return phase === 'Fencing' || phase === 'Forcing' || (pod !== undefined && isForcedPod(pod));
}
