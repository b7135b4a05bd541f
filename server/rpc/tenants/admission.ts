// Finds the tenant of each call and puts its requests through the fair scheduler. While
// authentication is off, a call pays one check for this.

import type { ClientMemory } from '../../../lib/base/client-memory.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import { addressOwner, ROOT_OWNER } from '../../../lib/base/fair-share.ts';
import { MemoryPool } from '../../../lib/base/memory-pool.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import type { TenantStore } from '../../apply/tenant-store.ts';
import type { AuthStore } from '../../auth/auth-store.ts';
import { Upload } from '../../http2/upload.ts';
import type { BidiMethod, GrpcCall, GrpcMethod, RequestCall, ServiceTable } from '../grpc/types.ts';
import { traitsOf } from '../methods.ts';
import { FairScheduler } from './fair-scheduler.ts';
import type { MessageKind } from './message-turns.ts';
import { StreamGuard } from './stream-guard.ts';
import { Tenant } from './tenant.ts';

/** Interval between sweeps of idle addresses, deleted users and ended streams. */
const SWEEP_INTERVAL_MS = 1000;

/** Unfinished gRPC requests of callers who have not logged in. A login has a hundred bytes. */
const ANONYMOUS_BODY_BYTES_MAX = 16 * 1024 * 1024;

export type NamedCall = Pick<GrpcCall, 'metadata' | 'peer'>;

export interface AdmissionDeps {
  readonly auth: AuthStore;
  readonly settings: TenantStore;
  readonly nameOf: (call: NamedCall) => string;
  readonly hasToken: (call: NamedCall) => boolean;
  readonly memory: () => ClientMemory;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  /** The limit on the bytes in all users' queues together. */
  readonly queuedBytesMax: number;
  readonly onRootCall: (remoteAddress: string) => void;
}

export class Admission {
  readonly users: Map<string, Tenant> = new Map();
  readonly #addresses: Map<string, Tenant> = new Map();
  readonly #deps: AdmissionDeps;
  readonly #fair: FairScheduler;
  readonly #guard: StreamGuard;
  readonly #anonymous: MemoryPool;
  #generation = 0;

  constructor(deps: AdmissionDeps) {
    this.#deps = deps;
    this.#fair = new FairScheduler(deps, deps.queuedBytesMax);
    this.#guard = new StreamGuard(deps);
    const soon = (task: () => void): void => deps.scheduler.soon(task);
    const limitBytes = ANONYMOUS_BODY_BYTES_MAX;
    this.#anonymous = new MemoryPool({ limitBytes, eviction: 'overflow', soon });
    deps.settings.onAccountsChanged = () => {
      this.#generation++;
    };
    deps.scheduler.every(SWEEP_INTERVAL_MS, () => this.#sweep());
  }

  wrap(table: ServiceTable): ServiceTable {
    return Object.fromEntries(
      Object.entries(table).map(([path, method]) => [path, this.#wrapMethod(path, method)]),
    );
  }

  /** To be called while authentication is on. */
  tenantOf(call: NamedCall, user: string = this.#deps.nameOf(call)): Tenant {
    return this.ofUser(user) ?? this.#ofAddress(call);
  }

  /** With its current limits; undefined for a user that does not exist. */
  ofUser(user: string): Tenant | undefined {
    let tenant = this.users.get(user);
    if (tenant?.generation === this.#generation) return tenant;
    const { auth, settings } = this.#deps;
    const isRoot = auth.rightsOf(user)?.isRoot;
    if (isRoot === undefined) return undefined;
    if (tenant?.isRoot !== isRoot) {
      const owner = isRoot ? ROOT_OWNER : `user ${user}`;
      tenant = new Tenant({ owner, user }, this.#fair.release);
      this.users.set(user, tenant);
    }
    tenant.limits = settings.limitsOf(user);
    tenant.generation = this.#generation;
    return tenant;
  }

  openUpload(call: GrpcCall, refuse: () => void): Upload {
    const memory = this.#deps.memory();
    if (!this.#deps.auth.isEnabled) {
      return new Upload(memory, addressOwner(call.peer.remoteAddress), refuse);
    }
    const { user, owner } = call.account ?? this.tenantOf(call);
    const requests = user === '' ? this.#anonymous : memory.requests;
    return new Upload({ requests, uploads: memory.uploads }, owner, refuse);
  }

  #wrapMethod(path: string, method: GrpcMethod): GrpcMethod {
    const { schedule } = traitsOf(path);
    if (method.kind === 'bidi')
      return this.#wrapBidi(method, schedule === 'renewal' ? 'renewal' : 'other');
    const { auth } = this.#deps;
    // A method is only given calls of its own kind.
    const serve = method.handle as (call: RequestCall) => void;
    // Reserve memory after checking the user's limits, so that a refused write takes none.
    const run = schedule === 'write' ? (call: RequestCall): void => call.write(serve) : serve;
    const guard = method.kind === 'serverStream' ? this.#guard : undefined;
    const isLogin = schedule === 'login';
    const kind = isLogin ? 'idle' : schedule === 'renewal' ? 'other' : schedule;
    const handle = (call: RequestCall): void => {
      guard?.add(call);
      if (!auth.isEnabled) {
        run(call);
        return;
      }
      const tenant = isLogin
        ? this.#ofAddress(call, 'login from ')
        : this.tenantOf(call, call.record?.user);
      if (tenant.isRoot) this.#deps.onRootCall(call.peer.remoteAddress);
      this.#fair.submit(tenant, call, run, kind);
    };
    return { kind: method.kind, handle };
  }

  /**
   * Stream messages bypass the queue and are never refused, because they include lease renewals.
   */
  #wrapBidi(method: BidiMethod, kind: MessageKind): BidiMethod {
    const { auth, nameOf, clock } = this.#deps;
    const open: BidiMethod['open'] = (call) => {
      const listener = method.open(call);
      this.#guard.add(call);
      let tenant: Tenant | undefined;
      return {
        onMessage: (_, message) => {
          // Not when the stream opens: this member may learn the token later.
          if (auth.isEnabled && tenant === undefined) {
            tenant = this.ofUser(nameOf(call));
            this.#guard.add(call, tenant?.user);
          }
          if (tenant !== undefined) {
            call.charge(tenant, 0);
            tenant.requests++;
            tenant.receivedBytes += message.length;
          }
          if (auth.isEnabled) {
            const sender = tenant ?? this.#ofAddress(call);
            if (sender.isRoot) this.#deps.onRootCall(call.peer.remoteAddress);
            call.gate = this.#fair.countMessage(sender, kind, message.length, clock.monotonicMs());
          }
          listener.onMessage(call, message);
        },
        onHalfClosed: () => listener.onHalfClosed(call),
        onDrain: () => listener.onDrain(call),
        onCancelled: (_, reason) => listener.onCancelled(call, reason),
      };
    };
    return { kind: 'bidi', open };
  }

  /** Logins have a queue apart from the other calls of an address, which could fill it. */
  #ofAddress({ peer }: NamedCall, label = ''): Tenant {
    const owner = label + addressOwner(peer.remoteAddress);
    const tenant =
      this.#addresses.get(owner) ?? new Tenant({ owner, user: '' }, this.#fair.release);
    this.#addresses.set(owner, tenant);
    return tenant;
  }

  #sweep(): void {
    for (const [owner, { runningCost, queue }] of this.#addresses) {
      if (runningCost === 0 && queue.length === 0) this.#addresses.delete(owner);
    }
    for (const [user, { watchers }] of this.users) {
      if (watchers === 0 && this.#deps.auth.rightsOf(user) === undefined) this.users.delete(user);
    }
    this.#guard.sweep();
  }
}
