// Lists the leases of the keys that a viewer may read, with only those keys.
import { EtcdError } from '../../lib/base/errors.ts';
import type { Lessor } from '../lease/lessor.ts';
import type { LeaseAccess } from '../node/lease/lease-access.ts';
import type { Binary, LeaseRow, LeaseTime, Listing } from './api.ts';
import { FieldError } from './fields.ts';
import { END, listed } from './intervals.ts';
import { LEASE_KEYS_MAX, LEASES_MAX } from './limits.ts';
import type { Scanner } from './scanner.ts';
import type { Viewer } from './viewer.ts';

export interface LeaseDeps {
  readonly scanner: Scanner;
  readonly lessor: Lessor;
  readonly leases: LeaseAccess;
}

export async function listLeases(
  { scanner, lessor, leases }: LeaseDeps,
  viewer: Viewer,
  prefix: Binary,
): Promise<Listing<LeaseRow>> {
  const rows = new Map<bigint, LeaseRow>();
  const rowOf = (id: bigint): LeaseRow | undefined => {
    const isAdded = !rows.has(id) && rows.size <= LEASES_MAX;
    if (isAdded) rows.set(id, { id: String(id), keyCount: 0, keys: [] });
    return rows.get(id);
  };
  await scanner.scan(viewer, {
    prefix,
    revision: scanner.store.revision,
    visit: (key, indexRow) => {
      const id = lessor.leaseOf(scanner.store.keyView(indexRow));
      const row = id === 0n ? undefined : rowOf(id);
      if (row !== undefined && row.keyCount++ < LEASE_KEYS_MAX) row.keys.push(listed(key));
      return lessor.attachedCount === 0 ? END : undefined;
    },
  });
  // Leases without keys have no prefix, and no permission covers them.
  if (viewer.isAdmin && prefix === '' && rows.size <= LEASES_MAX) {
    const ids = await new Promise<readonly bigint[] | EtcdError>((done) => leases.list(done));
    if (ids instanceof EtcdError) throw ids;
    for (const id of ids.slice(0, LEASES_MAX + 1)) rowOf(id);
  }
  return { rows: [...rows.values()].slice(0, LEASES_MAX), hasMore: rows.size > LEASES_MAX };
}

/** Without the leases that have ended. As in etcd, any user may ask this of an ID they know. */
export async function leaseTimes(
  leases: LeaseAccess,
  ids: readonly string[],
): Promise<LeaseTime[]> {
  if (!ids.every((id) => /^-?\d{1,20}$/.test(id))) throw new FieldError('ids must be decimal');
  return (await Promise.all(ids.map((id) => timeOf(leases, id)))).flat();
}

function timeOf(leases: LeaseAccess, id: string): Promise<LeaseTime[]> {
  return new Promise((resolve, reject) => {
    leases.timeToLive(BigInt.asIntN(64, BigInt(id)), false, (times) => {
      if (!(times instanceof EtcdError)) {
        resolve([{ id, ttlSeconds: times.ttlSeconds, grantedSeconds: times.grantedTtlSeconds }]);
      } else if (times.code === 'leaseNotFound') resolve([]);
      else reject(times);
    });
  });
}
