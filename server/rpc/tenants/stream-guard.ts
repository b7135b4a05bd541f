// Implements --auth-end-revoked-streams. It runs when a change of users or roles is applied, so a
// stream sees no write that follows the change in the log.

import { EtcdError, GrpcStatus, isEtcdError } from '../../../lib/base/errors.ts';
import type { AuthStore, Rights } from '../../auth/auth-store.ts';
import type { GrpcCall } from '../grpc/types.ts';

export class StreamGuard {
  readonly #auth: AuthStore;
  readonly #nameOf: (call: GrpcCall) => string;
  /** Open streams, with the permissions that they were last checked against. */
  readonly #streams: Map<GrpcCall, Rights | undefined> = new Map();

  constructor(auth: AuthStore, nameOf: (call: GrpcCall) => string) {
    this.#auth = auth;
    this.#nameOf = nameOf;
  }

  add(call: GrpcCall): void {
    this.#streams.set(call, undefined);
  }

  sweep(): void {
    for (const call of this.#streams.keys()) if (call.finished) this.#streams.delete(call);
  }

  check(): void {
    if (!this.#auth.isEnabled) return;
    this.sweep();
    for (const call of this.#streams.keys()) {
      try {
        this.#checkStream(call);
      } catch (error) {
        if (!isEtcdError(error)) throw error;
        const { status, message } = new EtcdError('permissionDenied');
        if (call.account !== undefined) call.stop(status, message);
        // Clients retry after this status, and then send their credentials.
        else call.stop(GrpcStatus.unavailable, 'etcdserver: authentication was enabled');
      }
    }
  }

  #checkStream(call: GrpcCall): void {
    // A stream outlives its token. It lacks an account only if it predates enabling authentication.
    const name = call.account?.user ?? this.#nameOf(call);
    const rights = this.#auth.rightsOf(name);
    if (rights === undefined && name !== '') throw new EtcdError('userNotFound');
    if (rights !== undefined && rights === this.#streams.get(call)) return;
    call.checkAccess?.({ name, revision: this.#auth.revision });
    this.#streams.set(call, rights);
  }
}
