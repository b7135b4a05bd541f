// Applies committed commands. It is deterministic: the same command on the same state produces the
// same state and response on every member, including revisions and stored bytes.
//
// The order of checks is etcd's: corrupt alarm > no space > permissions > quota > the change
// itself. etcd: corrupt alarm > no space > rights > quota > the change itself. etcd:
// server/etcdserver/apply/uber_applier.go.

import { broken } from '../../lib/base/assert.ts';
import { EtcdError, isEtcdError } from '../../lib/base/errors.ts';
import { RAISE_MARK_KEY, usedRevision } from '../../lib/base/revision-raise.ts';
import type { Request } from '../../lib/proto/gen/etcdserver.ts';
import type {
  ClusterVersionSetRequest,
  DowngradeInfoSetRequest,
} from '../../lib/proto/gen/membership.ts';
import {
  AlarmAction,
  type AlarmRequest,
  AlarmType,
  type DeleteRangeRequest,
  type LeaseCheckpointRequest,
  type PutRequest,
} from '../../lib/proto/gen/rpc.ts';
import type { TenantChange } from '../../lib/proto/gen/tenants.ts';
import type { AlarmStore } from '../alarm/alarm-store.ts';
import type { AuthStore } from '../auth/auth-store.ts';
import type { Identity } from '../auth/types.ts';
import type { Lessor } from '../lease/lessor.ts';
import type { CompactionJob } from '../mvcc/background-jobs.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { V2Outcome } from '../v2/store.ts';
import { type Applied, ApplyJob, type Steps } from './apply-job.ts';
import { applyAuth, isAuthCommand } from './auth-command.ts';
import type { AuthCommand, Command, Publication } from './command.ts';
import { commandRows, comparisonCost, isPlainTxn, valuesAtOnce } from './command-rows.ts';
import { KeyWriter } from './key-writer.ts';
import { APPLY_ROWS_MAX } from './limits.ts';
import { commandCost, txnCost } from './quota.ts';
import { executeRange } from './range.ts';
import { RequestAccess } from './request-access.ts';
import type { AlarmResult, ApplyOutcome, ApplyResult } from './result.ts';
import { revokeInSteps } from './revoke-steps.ts';
import { TenantStore } from './tenant-store.ts';
import { applyTxn, checkedChoice, EMPTY_RANGE } from './txn.ts';
import { applyTxnInSteps, deleteRangeInSteps } from './txn-steps.ts';

/**
 * Maximum cost of a transaction's range comparisons, which block all other writes. It equals about
 * 5 s, a client's timeout.
 */
const COMPARISON_COST_MAX = 100_000_000;

/** The membership's side of replicated commands. */
export interface MembershipPort {
  setClusterVersion(request: ClusterVersionSetRequest): void;
  setMemberAttributes(request: Publication): void;
  setDowngradeInfo(request: DowngradeInfoSetRequest): void;
  /**
   * Applies a v2 request: a user's key operation, or a membership update from a 3.5 member. Returns
   * undefined if no response is expected.
   */
  applyV2(request: Request): V2Outcome | undefined;
}

export interface ApplierDeps {
  readonly store: MvccStore;
  readonly lessor: Lessor;
  readonly alarms: AlarmStore;
  readonly auth: AuthStore;
  readonly membership: MembershipPort;
  /** Negative: no quota. */
  readonly quotaBytes: number;
  /** Whether checkpoints of leases are kept in the store. */
  readonly persistCheckpoints: () => boolean;
  /** Called when a compaction is scheduled. The receiver must run the job. */
  readonly onCompaction: (job: CompactionJob) => void;
  /** A write went over the quota although it passed the check before it was proposed. */
  readonly onNoSpace: () => void;
  /** The log has writes that were refused, and that a member without quotas would apply. */
  readonly onLastQuotaRemoved?: () => void;
  /** Index of the last entry that is applied. */
  readonly appliedIndex: () => number;
}

export class Applier {
  /** Also used to authorize reads, which bypass the log. */
  readonly access: RequestAccess;
  readonly tenants: TenantStore;
  readonly #deps: ApplierDeps;
  readonly #writer: KeyWriter;
  #hasNoSpace: boolean;
  #isCorrupt: boolean;

  constructor(deps: ApplierDeps) {
    this.access = new RequestAccess(deps.auth, deps.lessor);
    this.#deps = deps;
    this.tenants = new TenantStore(deps.store, deps.lessor, deps.auth);
    this.#writer = new KeyWriter(deps.store, deps.lessor, this.tenants.quotas);
    this.#hasNoSpace = false;
    this.#isCorrupt = false;
    this.restore();
  }

  /** True while the NOSPACE alarm blocks writes, so that they can be refused before proposal. */
  get hasNoSpace(): boolean {
    return this.#hasNoSpace;
  }

  /** Reloads alarms, limits and quotas after the store was replaced. */
  restore(): void {
    this.tenants.restore();
    this.#readAlarms();
  }

  #readAlarms(): void {
    this.#hasNoSpace = this.#deps.alarms.has(AlarmType.nospace);
    this.#isCorrupt = this.#deps.alarms.has(AlarmType.corrupt);
  }

  /** Whether a command still fits into the quota. etcd: server/storage/quota.go Available. */
  fits(command: Command): boolean {
    const { quotaBytes } = this.#deps;
    if (quotaBytes < 0) return true;
    const cost = commandCost(command);
    return cost === 0 || this.#deps.store.backend.sizeBytes() + cost < quotaBytes;
  }

  /** Whether this version can apply a command at all. */
  knows(command: Command): boolean {
    return command.kind !== 'other';
  }

  /** Whether a command would block other writes for too long to be proposed. */
  isTooExpensive(command: Command): boolean {
    if (command.kind !== 'txn' || isPlainTxn(command.request)) return false;
    return comparisonCost(this.#deps.store, command.request) > COMPARISON_COST_MAX;
  }

  /** Whether a command writes under a quota whose usage is not known yet. */
  needsMeasuring(command: Command): boolean {
    return this.#writer.quotaCheck.unmeasured(command) !== undefined;
  }

  /**
   * The alarm, permission or quota for which a command would be refused if it were applied now.
   * Checks that would take long are left to the apply.
   */
  predictRefusal(command: Command, identity: Identity | undefined): EtcdError | undefined {
    const { store, auth } = this.#deps;
    const refusal = this.#refusal(command);
    if (refusal !== undefined || !store.isReady || store.isAhead) return refusal;
    try {
      if (auth.isEnabled) {
        if (this.access.uncheckedKeys(identity, command) > APPLY_ROWS_MAX) return undefined;
        this.access.check(identity, command);
      }
      if (!this.tenants.quotas.isEmpty && !this.needsMeasuring(command)) this.#checkWrite(command);
      return undefined;
    } catch (error) {
      if (isEtcdError(error)) return error;
      throw error;
    }
  }

  #checkWrite({ kind, request }: Command): void {
    if (kind === 'put') this.#checkPut(request);
    else if (kind === 'txn' && isPlainTxn(request))
      checkedChoice(this.#deps.store, this.#writer, request);
  }

  #checkPut(request: PutRequest): void {
    this.#writer.checkPut(request);
    this.#writer.quotaCheck.put(request);
  }

  /**
   * Applies a command synchronously. Unless `needsResponse`, skips work that only the response
   * needs. `identity` is the caller, and matters only while authentication is enabled.
   */
  apply(command: Command, needsResponse: boolean = true, identity?: Identity): ApplyOutcome {
    try {
      return this.#applyChecked(command, needsResponse, identity);
    } catch (error) {
      if (isEtcdError(error)) return error;
      throw error;
    }
  }

  /** Returns a job for a command that is too large to apply at once, otherwise undefined. */
  begin(command: Command, needsResponse: boolean, identity?: Identity): ApplyJob | undefined {
    const { store, lessor, auth } = this.#deps;
    // Permission on a lease requires permission on all of its keys.
    const leaseRows = auth.isEnabled ? this.access.uncheckedKeys(identity, command) : 0;
    if (leaseRows <= APPLY_ROWS_MAX && !this.needsMeasuring(command)) {
      if (command.kind === 'put') return undefined;
      if (command.kind === 'txn' && isPlainTxn(command.request, valuesAtOnce(store)))
        return undefined;
      if (commandRows(store, lessor, command, needsResponse) <= APPLY_ROWS_MAX) return undefined;
    }
    return this.inSteps(command, needsResponse, identity);
  }

  /** Creates a job for a put, transaction, deletion or lease revocation of any size. */
  inSteps(command: Command, needsResponse: boolean, identity?: Identity): ApplyJob {
    return new ApplyJob(this.#deps.store, this.#applyInSteps(command, needsResponse, identity));
  }

  #applyChecked(
    command: Command,
    needsResponse: boolean,
    identity: Identity | undefined,
  ): ApplyOutcome {
    const refusal = this.#refusal(command);
    if (refusal !== undefined) return refusal;
    if (this.#deps.auth.isEnabled) this.access.check(identity, command);
    const fits = this.fits(command);
    const result = this.#run(command, needsResponse);
    if (identity !== undefined && result.kind === 'leaseGrant') {
      this.tenants.afterGrant(result.id, identity.name);
    }
    return fits ? result : this.#overQuota();
  }

  *#applyInSteps(
    command: Command,
    needsResponse: boolean,
    identity: Identity | undefined,
  ): Steps<Applied> {
    const refusal = this.#refusal(command);
    if (refusal !== undefined) return { outcome: refusal, response: undefined };
    try {
      if (this.#deps.auth.isEnabled) yield* this.access.checkInSteps(identity, command);
      yield* this.#measureInSteps(command);
      const fits = this.fits(command);
      const applied = yield* this.#runInSteps(command, needsResponse);
      if (command.kind === 'leaseRevoke') this.tenants.leases.remove(command.request.id);
      return fits ? applied : { outcome: this.#overQuota(), response: undefined };
    } catch (error) {
      if (isEtcdError(error)) return { outcome: error, response: undefined };
      throw error;
    }
  }

  /** etcd: the write that exceeds the quota is kept, but returns an error and raises the alarm. */
  #overQuota(): EtcdError {
    this.#deps.onNoSpace();
    return new EtcdError('noSpace');
  }

  #runInSteps(command: Command, needsResponse: boolean): Steps<Applied> {
    const { store, lessor } = this.#deps;
    switch (command.kind) {
      case 'put':
        return this.#putInSteps(command.request);
      case 'txn':
        return applyTxnInSteps(store, this.#writer, command.request, needsResponse);
      case 'deleteRange':
        return deleteRangeInSteps(store, this.#writer, command.request, needsResponse);
      case 'leaseRevoke':
        return revokeInSteps(store, lessor, this.#writer, command.request.id);
      default:
        broken(`${command.kind} is applied in one go`);
    }
  }

  *#measureInSteps(command: Command): Steps<void> {
    const { quotaCheck } = this.#writer;
    for (
      let quota = quotaCheck.unmeasured(command);
      quota;
      quota = quotaCheck.unmeasured(command)
    ) {
      while (quota.cursor !== undefined) {
        this.tenants.quotas.measure(quota);
        yield;
      }
    }
  }

  /** Used when the put's permission or quota check needed steps. */
  *#putInSteps(request: PutRequest): Steps<Applied> {
    yield;
    return { outcome: this.#put(request), response: undefined };
  }

  #refusal(command: Command): EtcdError | undefined {
    if (this.#isCorrupt && isDataCommand(command)) return new EtcdError('corrupt');
    if (this.#hasNoSpace && isRefusedWithoutSpace(command)) return new EtcdError('noSpace');
    return undefined;
  }

  #run(command: Command, needsResponse: boolean): ApplyResult {
    switch (command.kind) {
      case 'put':
        return this.#put(command.request);
      case 'txn':
        return applyTxn(this.#deps.store, this.#writer, command.request, needsResponse);
      case 'range':
        return needsResponse ? executeRange(this.#deps.store, command.request) : EMPTY_RANGE;
      case 'deleteRange':
        return this.#deleteRange(command.request);
      case 'compaction':
        return this.#compact(command.request.revision);
      case 'leaseGrant':
        return this.#grant(command.request.id, command.request.ttl);
      case 'leaseRevoke':
        return this.#revoke(command.request.id);
      case 'alarm':
        return this.#alarm(command.request);
      case 'tenantChange':
        return this.#changeTenants(command.request);
      default:
        return this.#runMembership(command);
    }
  }

  #runMembership(command: Command): ApplyResult {
    const { membership } = this.#deps;
    switch (command.kind) {
      case 'leaseCheckpoint':
        this.#checkpoint(command.request);
        break;
      case 'clusterVersionSet':
        membership.setClusterVersion(command.request);
        break;
      case 'clusterMemberAttrSet':
        membership.setMemberAttributes(command.request);
        break;
      case 'downgradeInfoSet':
        membership.setDowngradeInfo(command.request);
        break;
      case 'v2': {
        const outcome = membership.applyV2(command.request);
        return outcome === undefined ? { kind: 'done' } : { kind: 'v2', outcome };
      }
      case 'revisionRaise':
        this.#raise(command.request.revision);
        this.#deps.auth.raiseRevision(command.request.authRevision);
        break;
      case 'downgradeVersionTest':
        break;
      default:
        // Skipping it would make this member diverge silently.
        if (!isAuthCommand(command)) broken(`a command this version cannot apply: ${command.kind}`);
        return this.#auth(command);
    }
    return { kind: 'done' };
  }

  #put(request: PutRequest): ApplyResult {
    this.#checkPut(request);
    const txn = this.#deps.store.beginWrite();
    const result = this.#writer.put(txn, request);
    txn.end();
    return result;
  }

  #deleteRange(request: DeleteRangeRequest): ApplyResult {
    const txn = this.#deps.store.beginWrite();
    const result = this.#writer.deleteRange(txn, request);
    txn.end();
    return result;
  }

  #compact(revision: number): ApplyResult {
    const { store } = this.#deps;
    this.#deps.onCompaction(store.scheduleCompaction(revision));
    return { kind: 'compaction', revision: store.revision };
  }

  /** Only a restore leaves the mark, so the entry has an effect once. */
  #raise(revision: number): void {
    const { store, onCompaction } = this.#deps;
    const mark = store.backend.get('meta', RAISE_MARK_KEY);
    if (mark === undefined || !Number.isSafeInteger(revision)) return;
    if (revision <= usedRevision(mark, store.revision)) return;
    store.backend.delete('meta', RAISE_MARK_KEY);
    onCompaction(store.raiseTo(revision));
  }

  #grant(id: bigint, ttlSeconds: number): ApplyResult {
    const granted = this.#deps.lessor.grant(id, ttlSeconds);
    return { kind: 'leaseGrant', id, ttlSeconds: granted, revision: this.#deps.store.revision };
  }

  #revoke(id: bigint): ApplyResult {
    const keys = this.#deps.lessor.revoke(id);
    this.#writer.deleteKeys(keys);
    this.tenants.leases.remove(id);
    return { kind: 'leaseRevoke', keys, revision: this.#deps.store.revision };
  }

  #checkpoint(request: LeaseCheckpointRequest): void {
    const { lessor, persistCheckpoints } = this.#deps;
    const isPersistent = persistCheckpoints();
    for (const { id, remainingTtl } of request.checkpoints) {
      lessor.checkpoint(id, remainingTtl, isPersistent);
    }
  }

  #alarm(request: AlarmRequest): AlarmResult {
    const { alarms, store } = this.#deps;
    const revision = store.revision;
    if (request.action === AlarmAction.get) {
      return { kind: 'alarm', alarms: alarms.list(request.alarm), revision };
    }
    const changed = this.#changeAlarm(request);
    this.#readAlarms();
    return { kind: 'alarm', alarms: changed === undefined ? [] : [changed], revision };
  }

  #changeTenants(change: TenantChange): ApplyResult {
    const hadQuotas = !this.tenants.quotas.isEmpty;
    this.tenants.change(change);
    if (hadQuotas && this.tenants.quotas.isEmpty) this.#deps.onLastQuotaRemoved?.();
    return { kind: 'done' };
  }

  #auth(command: AuthCommand): ApplyResult {
    const { auth, store, appliedIndex } = this.#deps;
    const answer = applyAuth(auth, command, appliedIndex());
    if (answer.kind === 'changed') this.tenants.afterAuthChange(command);
    return { kind: 'auth', answer, revision: store.revision };
  }

  #changeAlarm({
    action,
    memberId,
    alarm,
  }: AlarmRequest): AlarmResult['alarms'][number] | undefined {
    const { alarms } = this.#deps;
    if (action === AlarmAction.deactivate) return alarms.deactivate(memberId, alarm);
    // etcd: raising "none" changes nothing, and so does an action it does not know.
    if (action !== AlarmAction.activate || alarm === AlarmType.none) return undefined;
    return alarms.activate(memberId, alarm);
  }
}

/** Commands that are refused under the CORRUPT alarm. */
function isDataCommand(command: Command): boolean {
  switch (command.kind) {
    case 'put':
    case 'range':
    case 'deleteRange':
    case 'txn':
    case 'compaction':
    case 'leaseGrant':
    case 'leaseRevoke':
      return true;
    default:
      return false;
  }
}

/** etcd: capped.go. The NOSPACE alarm refuses commands that add data. */
function isRefusedWithoutSpace(command: Command): boolean {
  if (command.kind === 'put' || command.kind === 'leaseGrant') return true;
  return command.kind === 'txn' && txnCost(command.request) > 0;
}
