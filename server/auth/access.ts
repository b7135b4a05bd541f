// Checks key and admin permissions, with errors in etcd's order. etcd: server/auth/store.go
// isOpPermitted, IsAdminPermitted.

import { EtcdError } from '../../lib/base/errors.ts';
import type { AuthStore, Rights } from './auth-store.ts';
import type { AccessRules, Identity } from './types.ts';

export class Access implements AccessRules {
  readonly #store: AuthStore;

  constructor(store: AuthStore) {
    this.#store = store;
  }

  get isEnabled(): boolean {
    return this.#store.isEnabled;
  }

  get revision(): number {
    return this.#store.revision;
  }

  checkRead(identity: Identity | undefined, key: Uint8Array, rangeEnd: Uint8Array): void {
    if (!this.#store.isEnabled) return;
    const { isRoot, read } = this.rightsOf(identity);
    if (!isRoot && !read.covers(key, rangeEnd)) throw new EtcdError('permissionDenied');
  }

  checkWrite(identity: Identity | undefined, key: Uint8Array, rangeEnd: Uint8Array): void {
    if (!this.#store.isEnabled) return;
    const { isRoot, write } = this.rightsOf(identity);
    if (!isRoot && !write.covers(key, rangeEnd)) throw new EtcdError('permissionDenied');
  }

  checkAdmin(identity: Identity | undefined): void {
    if (!this.#store.isEnabled) return;
    if (identity === undefined || identity.name === '') throw new EtcdError('userEmpty');
    const rights = this.#store.rightsOf(identity.name);
    if (rights === undefined) throw new EtcdError('userNotFound');
    if (!rights.isRoot) throw new EtcdError('permissionDenied');
  }

  isAdmin(identity: Identity | undefined): boolean {
    if (!this.#store.isEnabled) return true;
    return identity !== undefined && this.#store.rightsOf(identity.name)?.isRoot === true;
  }

  checkRevision(identity: Identity | undefined): void {
    if (!this.#store.isEnabled || identity === undefined || identity.revision === 0) return;
    if (identity.revision !== this.#store.revision) throw new EtcdError('authOldRevision');
  }

  protected rightsOf(identity: Identity | undefined): Rights {
    // etcd: revision 0 means that the request has no identity.
    if (identity === undefined || identity.revision === 0) throw new EtcdError('userEmpty');
    if (identity.revision < this.#store.revision) throw new EtcdError('authOldRevision');
    const rights = this.#store.rightsOf(identity.name);
    if (rights === undefined) throw new EtcdError('permissionDenied');
    return rights;
  }
}
