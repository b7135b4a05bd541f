// Checks key and admin permissions, with errors in etcd's order. etcd: server/auth/store.go
// isOpPermitted, IsAdminPermitted.

import { EtcdError } from '../../lib/base/errors.ts';
import type { AuthStore, Rights } from './auth-store.ts';
import type { AccessRules, Identity } from './types.ts';

export class Access implements AccessRules {
  onDenied?: (user: string, isWrite: boolean, key: Uint8Array, rangeEnd: Uint8Array) => void;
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
    if (this.#store.isEnabled) this.#check(identity, false, key, rangeEnd);
  }

  checkWrite(identity: Identity | undefined, key: Uint8Array, rangeEnd: Uint8Array): void {
    if (this.#store.isEnabled) this.#check(identity, true, key, rangeEnd);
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

  #check(identity: Identity | undefined, isWrite: boolean, key: Uint8Array, end: Uint8Array): void {
    const { isRoot, read, write } = this.rightsOf(identity);
    if (isRoot || (isWrite ? write : read).covers(key, end)) return;
    this.onDenied?.(identity?.name ?? '', isWrite, key, end);
    throw new EtcdError('permissionDenied');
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
