// Reads the limits, quotas and usage of one user from a cluster.

import type { EtcdClient } from '../../client/client.ts';
import { ClientError } from '../../client/client-error.ts';
import { utf8Text } from '../../lib/base/bytes.ts';
import { GrpcStatus } from '../../lib/base/errors.ts';
import type { SeenTenancy } from '../model/auth.ts';
import { USAGE_TIMEOUT_MS } from './limits.ts';

/** Undefined where the member does not support limits. The user's role has the user's name. */
export async function observeTenancy(
  { tenants }: EtcdClient,
  urls: readonly string[],
  user: string,
  signal: AbortSignal,
): Promise<SeenTenancy | undefined> {
  const settings = await tenants.settings({ signal }).catch(ignoreUnimplemented);
  if (settings === undefined) return undefined;
  const {
    requestsPerSecond = 0,
    bytesPerSecond = 0,
    watchers = 0,
    leases = 0,
  } = settings.limits.find(({ role }) => role === user) ?? {};
  // A member that is down must not keep the user from being reconciled.
  const answers = await Promise.allSettled(
    urls.map((url) => tenants.usage(url, { user, signal, timeoutMs: USAGE_TIMEOUT_MS })),
  );
  const reports = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []));
  const rows = reports.flatMap(({ users }) => users);
  const [last] = reports.flatMap(({ denial }) => denial ?? []).sort((a, b) => b.atMs - a.atMs);
  const sum = (field: 'requests' | 'refused' | 'watchers'): number =>
    rows.reduce((total, row) => total + row[field], 0);
  return {
    limits: { requestsPerSecond, bytesPerSecond, watchers, leases },
    quotas: new Map(settings.quotas.map((quota) => [utf8Text(quota.prefix), quota])),
    ...(last && {
      denied: {
        key: last.key.toHex(),
        end: last.rangeEnd.toHex(),
        access: last.isWrite ? 'write' : 'read',
      },
    }),
    usage: {
      requests: sum('requests'),
      refused: sum('refused'),
      watchers: sum('watchers'),
      leases: Math.max(0, ...rows.map((row) => row.leases)),
    },
  };
}

export function ignoreUnimplemented(error: unknown): undefined {
  if (error instanceof ClientError && error.status === GrpcStatus.unimplemented) return undefined;
  throw error;
}
