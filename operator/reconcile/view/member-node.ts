// The node on which a member runs, or on which it last ran.

import type { ObservedNode } from '../../model/observed.ts';
import { type Closure, closureOf } from './node-filters.ts';
import type { ClusterView, MemberView } from './view.ts';

export function nodeNameOf({ pod, object }: MemberView): string | undefined {
  return pod?.spec.nodeName ?? object.status?.nodeName;
}

export function nodeOf({ observed }: ClusterView, member: MemberView): ObservedNode | undefined {
  return observed.nodes?.get(nodeNameOf(member) ?? '');
}

/** True if the Node does not exist. Other Nodes prove that the operator may read it. */
export function isNodeDeleted(view: ClusterView, member: MemberView): boolean {
  const { nodes, unreadNodes = [] } = view.observed;
  const name = nodeNameOf(member);
  if (name === undefined || nodes === undefined) return false;
  return nodes.size > 0 && !nodes.has(name) && !unreadNodes.includes(name);
}

/** How the member's node keeps its next Pod out. A changed spec may add the missing toleration. */
export function ownClosure(view: ClusterView, member: MemberView): Closure | undefined {
  const node = nodeOf(view, member);
  const tolerations = [member.pod?.spec.tolerations ?? [], view.spec.pod.tolerations ?? []];
  return node && closureOf(node, tolerations.flat());
}
