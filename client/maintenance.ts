// Maintenance calls: status, alarms, hashes, snapshots, defragmentation and leader transfer.

import { GrpcStatus } from '../lib/base/errors.ts';
import {
  type DiskStatusResponse,
  decodeDiskStatusResponse,
  decodeScrubResponse,
  encodeDiskStatusRequest,
  encodeScrubRequest,
  type ScrubResponse,
} from '../lib/proto/gen/disk.ts';
import {
  AlarmAction,
  type AlarmMember,
  type AlarmResponse,
  AlarmType,
  type DefragmentResponse,
  DowngradeAction,
  type DowngradeResponse,
  decodeAlarmResponse,
  decodeDefragmentResponse,
  decodeDowngradeResponse,
  decodeHashKVResponse,
  decodeHashResponse,
  decodeMoveLeaderResponse,
  decodeSnapshotResponse,
  decodeStatusResponse,
  encodeAlarmRequest,
  encodeDefragmentRequest,
  encodeDowngradeRequest,
  encodeHashKVRequest,
  encodeHashRequest,
  encodeMoveLeaderRequest,
  encodeSnapshotRequest,
  encodeStatusRequest,
  type HashKVResponse,
  type HashResponse,
  type MoveLeaderResponse,
  type SnapshotResponse,
  type StatusResponse,
} from '../lib/proto/gen/rpc.ts';
import { check, checkOptions, ID, INTEGER, OBJECT, oneOf, STRING } from './arguments.ts';
import type { Caller } from './caller.ts';
import { ClientError } from './client-error.ts';
import { type CallOptions, reading, writing } from './method.ts';
import { CALL_OPTIONS, MEMBER_OPTIONS } from './option-shapes.ts';

const SERVICE = '/etcdserverpb.Maintenance';
const ALARM = writing(`${SERVICE}/Alarm`, encodeAlarmRequest, decodeAlarmResponse);
const ALARM_LIST = reading(`${SERVICE}/Alarm`, encodeAlarmRequest, decodeAlarmResponse);
const STATUS = reading(`${SERVICE}/Status`, encodeStatusRequest, decodeStatusResponse);
const DEFRAGMENT = writing(
  `${SERVICE}/Defragment`,
  encodeDefragmentRequest,
  decodeDefragmentResponse,
);
const HASH = reading(`${SERVICE}/Hash`, encodeHashRequest, decodeHashResponse);
const HASH_KV = reading(`${SERVICE}/HashKV`, encodeHashKVRequest, decodeHashKVResponse);
const SNAPSHOT = reading(`${SERVICE}/Snapshot`, encodeSnapshotRequest, decodeSnapshotResponse);
const MOVE_LEADER = writing(
  `${SERVICE}/MoveLeader`,
  encodeMoveLeaderRequest,
  decodeMoveLeaderResponse,
);
const DOWNGRADE = writing(`${SERVICE}/Downgrade`, encodeDowngradeRequest, decodeDowngradeResponse);
const DISK_STATUS = reading(
  '/etcdtspb.Disk/Status',
  encodeDiskStatusRequest,
  decodeDiskStatusResponse,
);
const SCRUB = reading('/etcdtspb.Disk/Scrub', encodeScrubRequest, decodeScrubResponse);

/** Calls that name no endpoint go to any member. */
export interface MemberCallOptions extends CallOptions {
  readonly endpoint?: string;
}

/** Status, alarms, snapshots and defragmentation: `client.maintenance`. Sizes are in bytes. */
export class Maintenance {
  readonly #caller: Caller;

  constructor(caller: Caller) {
    this.#caller = caller;
  }

  /**
   * Lists the active alarms.
   * @example
   * ```ts
   * const { alarms } = await client.maintenance.alarms();
   * ```
   */
  alarms(options: CallOptions = {}): Promise<AlarmResponse> {
    const request = { action: AlarmAction.get, memberId: 0n, alarm: AlarmType.none };
    return this.#caller.unary(ALARM_LIST, request, options);
  }

  /**
   * Raises an alarm for a member.
   * @example
   * ```ts
   * await client.maintenance.activateAlarm(alarm);
   * ```
   */
  async activateAlarm(alarm: AlarmMember, options: CallOptions = {}): Promise<AlarmResponse> {
    check('alarm', alarm, OBJECT);
    check('alarm.memberId', alarm.memberId, ID);
    check('alarm.alarm', alarm.alarm, INTEGER);
    return this.#caller.unary(ALARM, { action: AlarmAction.activate, ...alarm }, options);
  }

  /**
   * Clears an alarm.
   * @example
   * ```ts
   * for (const alarm of alarms) await client.maintenance.deactivateAlarm(alarm);
   * ```
   */
  async deactivateAlarm(alarm: AlarmMember, options: CallOptions = {}): Promise<AlarmResponse> {
    check('alarm', alarm, OBJECT);
    check('alarm.memberId', alarm.memberId, ID);
    check('alarm.alarm', alarm.alarm, INTEGER);
    return this.#caller.unary(ALARM, { action: AlarmAction.deactivate, ...alarm }, options);
  }

  /**
   * Returns one member's version, database size, leader, Raft indexes and alarms.
   * @example
   * ```ts
   * const { leader, dbSize } = await client.maintenance.status({ endpoint });
   * ```
   */
  async status(options: MemberCallOptions = {}): Promise<StatusResponse> {
    checkOptions(options, MEMBER_OPTIONS);
    if (options.endpoint === undefined) return this.#caller.unary(STATUS, {}, options);
    return this.#caller.unaryAt(options.endpoint, STATUS, {}, options);
  }

  /**
   * Defragments a member. This can take minutes, so there is no timeout by default.
   * @example
   * ```ts
   * await client.maintenance.defragment(endpoint);
   * ```
   */
  async defragment(endpoint: string, options: CallOptions = {}): Promise<DefragmentResponse> {
    checkOptions(options, CALL_OPTIONS);
    const patient = { timeoutMs: Number.POSITIVE_INFINITY, ...options };
    return this.#caller.unaryAt(endpoint, DEFRAGMENT, {}, patient);
  }

  /**
   * Stalls, damage, the last scrub and the last repair of a member's disk. Only etcd-ts has it.
   * @example
   * ```ts
   * const { damage, lastScrubMs } = await client.maintenance.diskStatus(endpoint);
   * ```
   */
  diskStatus(endpoint: string, options: CallOptions = {}): Promise<DiskStatusResponse> {
    return this.#caller.unaryAt(endpoint, DISK_STATUS, {}, options);
  }

  /**
   * Verifies all files of a member now. There is no timeout by default. Only etcd-ts has it.
   * @example
   * ```ts
   * const { findings } = await client.maintenance.scrub(endpoint);
   * ```
   */
  async scrub(endpoint: string, options: CallOptions = {}): Promise<ScrubResponse> {
    checkOptions(options, CALL_OPTIONS);
    const patient = { timeoutMs: Number.POSITIVE_INFINITY, ...options };
    return this.#caller.unaryAt(endpoint, SCRUB, {}, patient);
  }

  /**
   * The hash of a member's whole store.
   * @example
   * ```ts
   * const { hash } = await client.maintenance.hash(endpoint);
   * ```
   */
  hash(endpoint: string, options: CallOptions = {}): Promise<HashResponse> {
    return this.#caller.unaryAt(endpoint, HASH, {}, options);
  }

  /**
   * The hash of the keys' history up to `revision`; 0 for all of it.
   * @throws EtcdError `compacted`, `futureRev`.
   * @example
   * ```ts
   * const { hash } = await client.maintenance.hashKv(endpoint, revision);
   * ```
   */
  async hashKv(
    endpoint: string,
    revision: number = 0,
    options: CallOptions = {},
  ): Promise<HashKVResponse> {
    check('revision', revision, INTEGER);
    return this.#caller.unaryAt(endpoint, HASH_KV, { revision }, options);
  }

  /**
   * Transfers leadership. The call must reach the leader, so pass the leader's `endpoint`.
   * @throws EtcdError `notLeader`, `badLeaderTransferee`.
   * @example
   * ```ts
   * await client.maintenance.moveLeader(member.id, { endpoint });
   * ```
   */
  async moveLeader(targetId: bigint, options: MemberCallOptions = {}): Promise<MoveLeaderResponse> {
    check('targetId', targetId, ID);
    checkOptions(options, MEMBER_OPTIONS);
    if (options.endpoint === undefined) {
      return this.#caller.unary(MOVE_LEADER, { targetId }, options);
    }
    return this.#caller.unaryAt(options.endpoint, MOVE_LEADER, { targetId }, options);
  }

  /**
   * Validates, enables or cancels a downgrade of the cluster's version.
   * @example
   * ```ts
   * await client.maintenance.downgrade('validate', '3.6');
   * ```
   */
  async downgrade(
    action: keyof typeof DowngradeAction,
    version: string,
    options: CallOptions = {},
  ): Promise<DowngradeResponse> {
    check('action', action, oneOf(Object.keys(DowngradeAction)));
    check('version', version, STRING);
    return this.#caller.unary(DOWNGRADE, { action: DowngradeAction[action], version }, options);
  }

  /**
   * Streams a snapshot file of the whole store. The last part is the SHA-256 of the rest. Throws if
   * the stream ends early. There is no timeout by default. A member that is cut off streams its old
   * data, so make a linearizable read from it first.
   * @example
   * ```ts
   * await client.kv.get('any-key');
   * for await (const { blob } of client.maintenance.snapshot()) await file.appendFile(blob);
   * ```
   */
  async *snapshot(
    options: MemberCallOptions = {},
  ): AsyncGenerator<SnapshotResponse, void, undefined> {
    checkOptions(options, MEMBER_OPTIONS);
    let remainingBytes = -1;
    for await (const part of this.#caller.responses(SNAPSHOT, {}, options)) {
      remainingBytes = part.remainingBytes;
      yield part;
    }
    if (remainingBytes !== 0) {
      throw new ClientError(GrpcStatus.dataLoss, 'the snapshot ended early', { origin: 'server' });
    }
  }
}
