// Builds and merges conditions. lastTransitionTime changes only with the status, and reasons come
// from the table.
import { MESSAGE_LENGTH_MAX } from './limits.ts';
import type { Condition } from './meta.ts';
import type { ConditionReason, ConditionType } from './reasons.ts';
import { formatTime } from './time.ts';

export interface ConditionDraft<Type = ConditionType, Reason = ConditionReason> {
  readonly type: Type;
  readonly status: Condition['status'];
  readonly reason: Reason;
  readonly message: string;
}

export function findCondition(
  conditions: readonly Condition[] | undefined,
  type: string,
): Condition | undefined {
  return conditions?.find((condition) => condition.type === type);
}

/** The drafts as conditions, in their order; times are kept where the status did not change. */
export function mergeConditions(
  previous: readonly Condition[] | undefined,
  drafts: readonly ConditionDraft<string, string>[],
  at: { readonly generation: number; readonly nowMs: number },
): readonly Condition[] {
  return drafts.map((draft) => {
    const before = findCondition(previous, draft.type);
    const kept = before?.status === draft.status ? before.lastTransitionTime : undefined;
    return {
      type: draft.type,
      status: draft.status,
      observedGeneration: at.generation,
      lastTransitionTime: kept ?? formatTime(at.nowMs),
      reason: draft.reason,
      message: draft.message.slice(0, MESSAGE_LENGTH_MAX),
    };
  });
}
