// Remembers which user was granted each lease. Apply never depends on it: a member that ran Go etcd
// for a while does not know every owner.

import type { Backend } from '../../lib/base/backend.ts';
import { utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import { addCount } from '../../lib/base/fair-share.ts';
import { readTenantRecords, writeTenantRecord } from '../auth/tenant-records.ts';
import type { Lessor } from '../lease/lessor.ts';

export class LeaseOwners {
  readonly #backend: Backend;
  readonly #owners: Map<bigint, string> = new Map();
  readonly #stored: Set<bigint> = new Set();
  readonly #counts: Map<string, number> = new Map();

  constructor(backend: Backend, lessor: Lessor) {
    this.#backend = backend;
    for (const [name, user] of readTenantRecords(backend, 'lease')) {
      const id = BigInt(utf8Text(name));
      if (!lessor.has(id)) continue;
      this.add(id, utf8Text(user), false);
      this.#stored.add(id);
    }
  }

  countOf(user: string): number {
    return this.#counts.get(user) ?? 0;
  }

  add(id: bigint, user: string, isStored: boolean): void {
    this.#owners.set(id, user);
    addCount(this.#counts, user, 1);
    if (!isStored) return;
    this.#stored.add(id);
    writeTenantRecord(this.#backend, 'lease', utf8Bytes(String(id)), utf8Bytes(user));
  }

  remove(id: bigint): void {
    const user = this.#owners.get(id);
    if (user === undefined) return;
    this.#owners.delete(id);
    addCount(this.#counts, user, -1);
    if (this.#stored.delete(id))
      writeTenantRecord(this.#backend, 'lease', utf8Bytes(String(id)), undefined);
  }
}
