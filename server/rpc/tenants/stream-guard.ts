// Ends the streams of users who have lost their access. It runs when a change of users or roles is
// applied, so a stream sees no write that follows the change in the log. etcd: permissions are
// checked only when a watch is created.

import { EtcdError, GrpcStatus } from '../../../lib/base/errors.ts';
import type { AuthStore, Rights } from '../../auth/auth-store.ts';
import type { GrpcCall, GuardedStream } from '../grpc/types.ts';

export interface StreamGuardDeps {
  readonly auth: AuthStore;
  readonly nameOf: (call: GrpcCall) => string;
  readonly hasToken: (call: GrpcCall) => boolean;
}

export class StreamGuard {
  readonly #deps: StreamGuardDeps;
  /** Open streams, with the permissions that they were last checked against. */
  readonly #streams: Map<GrpcCall, Rights | undefined> = new Map();
  #wasEnabled: boolean;

  constructor(deps: StreamGuardDeps) {
    this.#deps = deps;
    this.#wasEnabled = deps.auth.isEnabled;
    deps.auth.onChanged = (loggedOut) => this.#check(loggedOut);
  }

  /** With `user`, the stream has asked for nothing yet, or for nothing that this user may not read. */
  add(call: GrpcCall, user?: string): void {
    this.#streams.set(call, user === undefined ? undefined : this.#deps.auth.rightsOf(user));
  }

  sweep(): void {
    for (const call of this.#streams.keys()) if (call.finished) this.#streams.delete(call);
  }

  #check(loggedOut: ReadonlySet<string>): void {
    const wasEnabled = this.#wasEnabled;
    this.#wasEnabled = this.#deps.auth.isEnabled;
    if (!this.#wasEnabled) return;
    for (const call of this.#streams.keys()) {
      const { guarded } = call;
      if (call.finished || guarded === undefined) continue;
      if (wasEnabled) this.#checkUser(call, guarded, loggedOut);
      else this.#checkAtEnable(call, guarded);
    }
  }

  /** No token from before `auth enable` is valid, so only a certificate lets a stream go on. */
  #checkAtEnable(call: GrpcCall, guarded: GuardedStream): void {
    const { auth, nameOf, hasToken } = this.#deps;
    const rights = hasToken(call) ? undefined : auth.rightsOf(nameOf(call));
    if (rights !== undefined && isPermitted(guarded, rights)) this.#streams.set(call, rights);
    else askForLogin(call, guarded, 'etcdserver: authentication was enabled');
  }

  #checkUser(call: GrpcCall, guarded: GuardedStream, loggedOut: ReadonlySet<string>): void {
    const { auth, nameOf, hasToken } = this.#deps;
    // A stream outlives its token. One without a user has been given nothing.
    const name = call.account?.user ?? (hasToken(call) ? '' : nameOf(call));
    if (name === '') return;
    const rights = auth.rightsOf(name);
    if (rights === undefined) deny(call);
    else if (loggedOut.has(name) && hasToken(call)) {
      askForLogin(call, guarded, 'etcdserver: the password was changed');
    } else if (rights !== this.#streams.get(call)) {
      if (isPermitted(guarded, rights) || guarded.keepPermitted?.(rights) === true) {
        this.#streams.set(call, rights);
      } else deny(call);
    }
  }
}

function isPermitted(guarded: GuardedStream, rights: Rights): boolean {
  return rights.isRoot || guarded.isPermitted(rights);
}

function deny(call: GrpcCall): void {
  const { status, message } = new EtcdError('permissionDenied');
  call.stop(status, message);
}

/** After this status a client logs in, and resumes its watches if it still may. */
function askForLogin(call: GrpcCall, guarded: GuardedStream, message: string): void {
  guarded.prepareResumption?.();
  call.stop(GrpcStatus.unavailable, message);
}
