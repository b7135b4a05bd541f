// Computes the MemberStranded condition: a voter is down, and waits for its node because no other
// one is known to be free.

import type { ConditionDraft } from '../../api/conditions.ts';
import { replaceAdvice } from '../members/replacement.ts';
import { nodeWaitOf } from '../view/node-wait.ts';
import type { ClusterView } from '../view/view.ts';

export function evaluateStranded(view: ClusterView): ConditionDraft | undefined {
  const waits = view.members.flatMap((member) => {
    // The timer runs only beside a quorum, without which no member can be replaced.
    const isTimed = member.object.status?.unhealthySince !== undefined;
    const wait = isTimed ? nodeWaitOf(view, member) : undefined;
    return wait === undefined || wait.place === 'found' ? [] : { member, ...wait };
  });
  if (waits.length === 0) return undefined;
  const message = waits
    .map((wait) => `${wait.message}; ${replaceAdvice(view, wait.member)}`)
    .join('; ');
  const type = 'MemberStranded';
  // Unknown prevails, because node-wait.ts measures the length of a doubt by this condition.
  return waits.some(({ place }) => place === 'unknown')
    ? { type, status: 'Unknown', reason: 'FreeNodeUnknown', message }
    : { type, status: 'True', reason: 'NoFreeNode', message };
}
