// Computes the NeverCompacted condition. It is advice: no other condition or action depends on it.

import { type ConditionDraft, findCondition } from '../../api/conditions.ts';
import { QUOTA_BYTES_DEFAULT } from '../../api/limits.ts';
import { parseQuantity } from '../../api/quantity.ts';
import type { Observed } from '../../model/observed.ts';

type Seen = Pick<Observed, 'cluster' | 'statuses' | 'isCompacted'>;

const type = 'NeverCompacted';

export function evaluateCompaction(seen: Seen): ConditionDraft | undefined {
  const { spec, status } = seen.cluster;
  // A round without an answer changes nothing.
  const before = findCondition(status?.conditions, type) !== undefined;
  const isNever = seen.isCompacted === undefined ? before : !seen.isCompacted;
  if (!isNever || isPastHalfQuota(seen) === false) return undefined;
  const retention = spec.options?.autoCompactionRetention ?? '0';
  const remedy = /[1-9]/.test(retention)
    ? `options.autoCompactionRetention is ${retention}: shorten it or raise the quota, unless it takes effect in time`
    : 'set options.autoCompactionRetention, or writes will stop at the quota';
  const message = `over half of the quota is in use, and the history has never been compacted; ${remedy}`;
  return { type, status: 'True', reason: 'HalfOfQuotaUsed', message };
}

/** Undefined while no member answers. */
export function isPastHalfQuota({
  cluster: { spec, status },
  statuses,
}: Seen): boolean | undefined {
  const answers = [...statuses.values()].filter((each) => each.kind === 'answered');
  if (answers.length === 0) return undefined;
  return answers.some(({ dbInUseBytes, dbQuotaBytes }) => {
    // etcd reports its quota since 3.6.
    const quotaBytes =
      dbQuotaBytes ?? parseQuantity(spec.options?.quotaBackendBytes ?? status?.defaultQuota ?? '0');
    return dbInUseBytes * 2 > (quotaBytes || QUOTA_BYTES_DEFAULT);
  });
}
