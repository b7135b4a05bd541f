// Plans the limits and quotas of an EtcdUser. A prefix is recorded in the status before its quota
// is set, and stays there until the quota is removed, so that no quota is left behind.

import { type EtcdUser, usernameOf } from '../../api/etcd-user.ts';
import type { EtcdUserStatus } from '../../api/gen/etcd-user.ts';
import { canonicalJson } from '../../api/hash.ts';
import { parseQuantity } from '../../api/quantity.ts';
import type { AuthCall, QuotaSize } from '../../model/auth.ts';
import type { KnownUser, ObservedUser } from '../../model/users.ts';
import { keysText } from './accounts.ts';

export interface TenancyStep {
  readonly calls: readonly AuthCall[];
  readonly status: Pick<EtcdUserStatus, 'usage' | 'quotas'>;
  /** False while prefixes are still to be recorded. */
  readonly isRecorded: boolean;
}

export function hasTenancy({ spec }: EtcdUser): boolean {
  return Object.keys(spec.limits ?? {}).length > 0 || (spec.quotas ?? []).length > 0;
}

export function planTenancy({ user, all, account: { tenancy } }: ObservedUser): TenancyStep {
  if (tenancy === undefined) return { calls: [], status: {}, isRecorded: true };
  const {
    requestsPerSecond = 0,
    bytesPerSecond = '0',
    watchers = 0,
    leases = 0,
  } = user.spec.limits ?? {};
  const limits = {
    requestsPerSecond,
    bytesPerSecond: parseQuantity(bytesPerSecond) ?? 0,
    watchers,
    leases,
  };
  const calls: AuthCall[] = [];
  const recorded = prefixesOf(user.status?.quotas);
  for (const prefix of recorded) {
    const quota = wantedQuota(prefix, all);
    const { maxBytes = 0, maxKeys = 0 } = tenancy.quotas.get(prefix) ?? {};
    if (quota.maxBytes !== maxBytes || quota.maxKeys !== maxKeys)
      calls.push({ call: 'quotaSet', prefix, quota });
  }
  const wanted = prefixesOf(user.spec.quotas);
  const quotas = (calls.length > 0 ? recorded : wanted).map((prefix) => {
    const found = tenancy.quotas.get(prefix);
    return { prefix, ...(found && { usedBytes: found.usedBytes, usedKeys: found.usedKeys }) };
  });
  if (canonicalJson(limits) !== canonicalJson(tenancy.limits)) {
    calls.unshift({ call: 'limitsSet', role: usernameOf(user), limits });
  }
  const { denied } = tenancy;
  const usage = {
    ...tenancy.usage,
    ...(denied && { denied: `${denied.access} ${keysText(denied)}` }),
  };
  const status = { usage, ...(recorded.length + wanted.length > 0 && { quotas }) };
  return { calls, status, isRecorded: wanted.every((prefix) => recorded.includes(prefix)) };
}

/** For an EtcdUser that is being deleted. Its limits are deleted with its role. */
export function releaseQuotas({ user, all }: Pick<KnownUser, 'user' | 'all'>): readonly AuthCall[] {
  return prefixesOf(user.status?.quotas).map((prefix) => ({
    call: 'quotaSet',
    prefix,
    quota: wantedQuota(prefix, all),
  }));
}

function prefixesOf(quotas: readonly { readonly prefix: string }[] = []): string[] {
  return quotas.map(({ prefix }) => prefix);
}

/** The lowest values of the EtcdUsers that manage this prefix. */
function wantedQuota(prefix: string, all: readonly EtcdUser[]): QuotaSize {
  const specs = all
    .filter(
      ({ metadata, status }) =>
        metadata.deletionTimestamp === undefined && prefixesOf(status?.quotas).includes(prefix),
    )
    .flatMap(({ spec }) => spec.quotas?.filter((quota) => quota.prefix === prefix) ?? []);
  return {
    maxBytes: lowest(specs.map(({ maxBytes = '0' }) => parseQuantity(maxBytes) ?? 0)),
    maxKeys: lowest(specs.map(({ maxKeys = 0 }) => maxKeys)),
  };
}

function lowest(values: readonly number[]): number {
  const set = values.filter((value) => value > 0);
  return set.length === 0 ? 0 : Math.min(...set);
}
