// Authorizes requests against all keys they touch, in etcd's order of checks. Both branches of a
// transaction are checked, so that the result leaks nothing. etcd: server/etcdserver/apply/auth.go.

import { assert } from '../../lib/base/assert.ts';
import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import type {
  DeleteRangeRequest,
  PutRequest,
  RequestOp,
  TxnRequest,
} from '../../lib/proto/gen/rpc.ts';
import { Access } from '../auth/access.ts';
import type { AuthStore } from '../auth/auth-store.ts';
import type { KeyRanges } from '../auth/key-ranges.ts';
import type { AccessRules, Identity } from '../auth/types.ts';
import type { Lessor } from '../lease/lessor.ts';
import type { Steps } from './apply-job.ts';
import { isAdminCommand } from './auth-command.ts';
import type { Command } from './command.ts';
import { OPS_SLICE } from './limits.ts';

/** Permission checks for reads, which bypass the log. */
export interface ReadRules extends AccessRules {
  checkTxn(identity: Identity | undefined, request: TxnRequest): void;
  checkLease(identity: Identity | undefined, id: bigint, right: 'read' | 'write'): Steps<boolean>;
  /** Undefined if the user may use all keys. */
  rangesOf(identity: Identity | undefined, right: 'read' | 'write'): KeyRanges | undefined;
}

/** The range end for a single key. */
const NO_END = EMPTY_BYTES;

export class RequestAccess extends Access implements ReadRules {
  readonly #store: AuthStore;
  readonly #lessor: Lessor;

  constructor(store: AuthStore, lessor: Lessor) {
    super(store);
    this.#store = store;
    this.#lessor = lessor;
  }

  /** Throws if the user may not run the command. Call only while authentication is enabled. */
  check(identity: Identity | undefined, command: Command): void {
    if (command.kind === 'put' && command.request.lease === 0n) {
      const { key, prevKv } = command.request;
      this.checkWrite(identity, key, NO_END);
      if (prevKv) this.checkRead(identity, key, NO_END);
      return;
    }
    finish(this.checkInSteps(identity, command));
  }

  /** The same, step by step, for a command with many operations or keys. */
  *checkInSteps(identity: Identity | undefined, command: Command): Steps<void> {
    switch (command.kind) {
      case 'put':
        return yield* this.#put(identity, command.request);
      case 'range':
        return this.checkRead(identity, command.request.key, command.request.rangeEnd);
      case 'deleteRange':
        return this.#deleteRange(identity, command.request);
      case 'txn':
        return yield* this.#txn(identity, command.request);
      case 'leaseRevoke':
        return yield* this.#lease(identity, command.request.id);
      case 'authUserGet':
        // Users may read their own record without the root role.
        if (command.request.name !== (identity?.name ?? '')) this.checkAdmin(identity);
        return undefined;
      case 'authRoleGet':
        if (!this.#store.hasRole(identity?.name ?? '', command.request.role)) {
          this.checkAdmin(identity);
        }
        return undefined;
      default:
        return isAdminCommand(command) ? this.checkAdmin(identity) : undefined;
    }
  }

  checkTxn(identity: Identity | undefined, request: TxnRequest): void {
    if (this.isEnabled) finish(this.#txn(identity, request));
  }

  /**
   * Throws unless the user has that permission on all keys of a lease. Returns false, without a
   * verdict, when its keys changed between two steps.
   */
  *checkLease(identity: Identity | undefined, id: bigint, right: 'read' | 'write'): Steps<boolean> {
    if (this.isAdmin(identity) || this.#lessor.attachedTo(id) === 0) return true;
    const outside = yield* this.#lessor.countOutside(id, this.rightsOf(identity)[right]);
    if (outside !== undefined && outside > 0) throw new EtcdError('permissionDenied');
    return outside !== undefined;
  }

  rangesOf(identity: Identity | undefined, right: 'read' | 'write'): KeyRanges | undefined {
    return this.isAdmin(identity) ? undefined : this.rightsOf(identity)[right];
  }

  /** How many keys of leases the check of a command has to visit. */
  uncheckedKeys(identity: Identity | undefined, { kind, request }: Command): number {
    if (kind === 'put') return this.#uncheckedOf(identity, request.lease);
    if (kind === 'leaseRevoke') return this.#uncheckedOf(identity, request.id);
    return kind === 'txn' ? this.#uncheckedIn(identity, request) : 0;
  }

  #uncheckedIn(identity: Identity | undefined, { success, failure }: TxnRequest): number {
    let count = 0;
    for (const { requestPut, requestTxn } of [...success, ...failure]) {
      if (requestPut !== undefined) count += this.#uncheckedOf(identity, requestPut.lease);
      if (requestTxn !== undefined) count += this.#uncheckedIn(identity, requestTxn);
    }
    return count;
  }

  #uncheckedOf(identity: Identity | undefined, id: bigint): number {
    const rights = id === 0n ? undefined : this.#store.rightsOf(identity?.name ?? '');
    if (rights === undefined || rights.isRoot || this.#lessor.isCounted(id, rights.write)) return 0;
    return this.#lessor.attachedTo(id);
  }

  *#put(identity: Identity | undefined, { key, lease, prevKv }: PutRequest): Steps<void> {
    this.checkWrite(identity, key, NO_END);
    if (lease !== 0n) yield* this.#lease(identity, lease);
    if (prevKv) this.checkRead(identity, key, NO_END);
  }

  #deleteRange(identity: Identity | undefined, request: DeleteRangeRequest): void {
    const { key, rangeEnd, prevKv } = request;
    this.checkWrite(identity, key, rangeEnd);
    if (prevKv) this.checkRead(identity, key, rangeEnd);
  }

  *#txn(identity: Identity | undefined, request: TxnRequest): Steps<void> {
    for (let i = 0; i < request.compare.length; i++) {
      const { key, rangeEnd } = request.compare[i] as TxnRequest['compare'][number];
      this.checkRead(identity, key, rangeEnd);
      if (i % OPS_SLICE === OPS_SLICE - 1) yield;
    }
    yield* this.#ops(identity, request.success);
    yield* this.#ops(identity, request.failure);
  }

  *#ops(identity: Identity | undefined, ops: readonly RequestOp[]): Steps<void> {
    for (let i = 0; i < ops.length; i++) {
      const { requestRange, requestPut, requestDeleteRange, requestTxn } = ops[i] as RequestOp;
      if (requestRange !== undefined) {
        this.checkRead(identity, requestRange.key, requestRange.rangeEnd);
      } else if (requestPut !== undefined) {
        yield* this.#put(identity, requestPut);
      } else if (requestDeleteRange !== undefined) {
        this.#deleteRange(identity, requestDeleteRange);
      } else if (requestTxn !== undefined) {
        yield* this.#txn(identity, requestTxn);
      }
      if (i % OPS_SLICE === OPS_SLICE - 1) yield;
    }
  }

  /**
   * Attaching a key to a lease, or revoking it, requires write permission on all of its keys. A
   * missing lease passes the check.
   */
  *#lease(identity: Identity | undefined, id: bigint): Steps<void> {
    const isComplete = yield* this.checkLease(identity, id, 'write');
    assert(isComplete, 'the keys of a lease changed while an entry was applied');
  }
}

function finish(steps: Steps<void>): void {
  while (steps.next().done !== true);
}
