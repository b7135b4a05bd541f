// The Maintenance service: status, alarms, defragmentation, hashes and leadership transfer.
// Snapshots are in snapshot-stream.ts. etcd: server/etcdserver/api/v3rpc/maintenance.go.

import { assert } from '../../lib/base/assert.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import {
  AlarmAction,
  type DowngradeRequest,
  decodeDefragmentRequest,
  decodeDowngradeRequest,
  decodeHashKVRequest,
  decodeHashRequest,
  decodeMoveLeaderRequest,
  decodeSnapshotRequest,
  decodeStatusRequest,
  encodeAlarmResponse,
  encodeDefragmentResponse,
  encodeDowngradeResponse,
  encodeHashKVResponse,
  encodeHashResponse,
  encodeMoveLeaderResponse,
  encodeStatusResponse,
  type StatusResponse,
} from '../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../lib/proto/payload-field.ts';
import type { AlarmResult } from '../apply/result.ts';
import type { Proposer } from '../node/api.ts';
import { type CallAccess, requireAdmin, requireUser } from './access.ts';
import type { ServiceTable, UnaryCall } from './grpc/types.ts';
import type { ResponseHeaderWriter } from './response-header.ts';
import { type SnapshotOpener, SnapshotStream } from './snapshot-stream.ts';
import { failCall, unary, withEmptyRequest } from './status.ts';

export interface HashKvLook {
  readonly hash: number;
  readonly compactRevision: number;
  readonly hashRevision: number;
  /** The store's revision when the hash was done. */
  readonly currentRevision: number;
}

/** The member operations that the service calls. */
export interface MaintenancePort {
  status(): Omit<StatusResponse, 'header'>;
  revision(): number;
  defragment(done: (error?: unknown) => void): void;
  hash(done: (result: number | Error) => void): void;
  hashKv(revision: number, done: (result: HashKvLook | Error) => void, payer: UnaryCall): void;
  moveLeader(targetId: bigint, done: (error?: EtcdError) => void): void;
  /** Passes the cluster version to `done`. */
  downgrade(request: DowngradeRequest, done: (result: string | Error) => void): void;
  readonly openSnapshot: SnapshotOpener;
  /** "3.7.0", the version of the storage layout. */
  storageVersion(): string;
}

export interface MaintenanceServiceDeps {
  readonly proposer: Proposer;
  readonly access: CallAccess;
  readonly header: ResponseHeaderWriter;
  readonly port: MaintenancePort;
  readonly scheduler: Scheduler;
}

export function createMaintenanceService(deps: MaintenanceServiceDeps): ServiceTable {
  const { access } = deps;
  return {
    '/etcdserverpb.Maintenance/Alarm': unary((call) => alarm(deps, call)),
    '/etcdserverpb.Maintenance/Status': withEmptyRequest(decodeStatusRequest, (call) => {
      requireUser(access, call);
      status(deps, call);
    }),
    '/etcdserverpb.Maintenance/Defragment': withEmptyRequest(decodeDefragmentRequest, (call) => {
      requireAdmin(access, call);
      defragment(deps, call);
    }),
    '/etcdserverpb.Maintenance/Hash': withEmptyRequest(decodeHashRequest, (call) => {
      requireAdmin(access, call);
      hash(deps, call);
    }),
    '/etcdserverpb.Maintenance/HashKV': unary((call) => hashKv(deps, call)),
    '/etcdserverpb.Maintenance/Snapshot': {
      kind: 'serverStream',
      handle: (call) => {
        try {
          decodeSnapshotRequest(call.message);
          requireAdmin(access, call);
        } catch (error) {
          failCall(call, error);
          return;
        }
        call.guarded = { isPermitted: ({ isRoot }) => isRoot };
        const stream = new SnapshotStream(call, deps.port.storageVersion(), deps.scheduler);
        stream.start(deps.port.openSnapshot);
      },
    },
    '/etcdserverpb.Maintenance/MoveLeader': unary((call) => moveLeader(deps, call)),
    '/etcdserverpb.Maintenance/Downgrade': unary((call) => downgrade(deps, call)),
  };
}

function alarm(deps: MaintenanceServiceDeps, call: UnaryCall): void {
  const { proposer, access } = deps;
  const proposal = proposer.prepare(PayloadField.alarm, call.message);
  const { command } = proposal;
  assert(command.kind === 'alarm', `an alarm was decoded as ${command.kind}`);
  if (command.request.action === AlarmAction.get) requireUser(access, call);
  else requireAdmin(access, call);
  proposer.submit(proposal, {
    caller: call,
    onOutcome: (outcome) => {
      if (outcome instanceof EtcdError) {
        failCall(call, outcome);
        return;
      }
      // An alarm request always produces an AlarmResult.
      const { alarms, revision } = outcome as AlarmResult;
      const header = deps.header.header(revision);
      call.respondBytes(encodeAlarmResponse({ header, alarms: [...alarms] }));
    },
  });
}

function status(deps: MaintenanceServiceDeps, call: UnaryCall): void {
  const header = deps.header.header(deps.port.revision());
  call.respondBytes(encodeStatusResponse({ header, ...deps.port.status() }));
}

function defragment(deps: MaintenanceServiceDeps, call: UnaryCall): void {
  deps.port.defragment((error) => {
    if (error !== undefined) failCall(call, error);
    // etcd: this response has no header.
    else call.respondBytes(encodeDefragmentResponse({ header: undefined }));
  });
}

function hash(deps: MaintenanceServiceDeps, call: UnaryCall): void {
  deps.port.hash((result) => {
    if (typeof result !== 'number') {
      failCall(call, result);
      return;
    }
    const header = deps.header.header(deps.port.revision());
    call.respondBytes(encodeHashResponse({ header, hash: result }));
  });
}

function hashKv(deps: MaintenanceServiceDeps, call: UnaryCall): void {
  const { revision } = decodeHashKVRequest(call.message);
  requireAdmin(deps.access, call);
  const answer = (result: HashKvLook | Error): void => {
    if (result instanceof Error) {
      failCall(call, result);
      return;
    }
    const { hash: value, compactRevision, hashRevision, currentRevision } = result;
    const header = deps.header.header(currentRevision);
    call.respondBytes(encodeHashKVResponse({ header, hash: value, compactRevision, hashRevision }));
  };
  deps.port.hashKv(revision, answer, call);
}

function moveLeader(deps: MaintenanceServiceDeps, call: UnaryCall): void {
  const { targetId } = decodeMoveLeaderRequest(call.message);
  requireAdmin(deps.access, call);
  deps.port.moveLeader(targetId, (error) => {
    if (error !== undefined) failCall(call, error);
    // etcd: this response has no header.
    else call.respondBytes(encodeMoveLeaderResponse({ header: undefined }));
  });
}

function downgrade(deps: MaintenanceServiceDeps, call: UnaryCall): void {
  requireAdmin(deps.access, call);
  deps.port.downgrade(decodeDowngradeRequest(call.message), (result) => {
    if (result instanceof Error) {
      failCall(call, result);
      return;
    }
    const header = deps.header.header(deps.port.revision());
    call.respondBytes(encodeDowngradeResponse({ header, version: result }));
  });
}
