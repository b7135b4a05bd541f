// Stores the alarms that each member has raised. They are replicated state in bucket "alarm": the
// key is an encoded etcdserverpb.AlarmMember {memberID 1, alarm 2} and the value is empty.
// server/apply enforces them. etcd: server/etcdserver/api/v3alarm/alarms.go.
import type { Backend } from '../../lib/base/backend.ts';
import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { encodeAlarmMember } from '../../lib/proto/gen/rpc.ts';
import { DecodeError, Reader } from '../../lib/proto/reader.ts';

/** etcdserverpb.AlarmType NONE. It is never raised; in a query it means all types. */
const ALL_KINDS = 0;

export interface Alarm {
  /** 0n when it is not known which member is to blame. */
  readonly memberId: bigint;
  /** etcdserverpb.AlarmType: 1 no space, 2 corrupt. */
  readonly alarm: number;
}

/** A stored alarm is corrupt and cannot be decoded. */
export class AlarmRecordError extends Error {
  override readonly name: string = 'AlarmRecordError';
}

export class AlarmStore {
  readonly #backend: Backend;
  /** In the order they were raised, or of the bucket after a restart. */
  #alarms: Alarm[] = [];

  constructor(backend: Backend) {
    this.#backend = backend;
    this.restore();
  }

  /** Raises an alarm; raising it twice changes nothing. */
  activate(memberId: bigint, alarm: number): Alarm {
    const known = this.#find(memberId, alarm);
    if (known !== undefined) return known;
    const raised = { memberId, alarm };
    this.#alarms.push(raised);
    this.#backend.put('alarm', encodeAlarmMember(raised), EMPTY_BYTES);
    return raised;
  }

  /** Clears an alarm. Returns undefined if the member has not raised it. */
  deactivate(memberId: bigint, alarm: number): Alarm | undefined {
    const known = this.#find(memberId, alarm);
    if (known === undefined) return undefined;
    this.#alarms = this.#alarms.filter((one) => one !== known);
    this.#backend.delete('alarm', encodeAlarmMember(known));
    return known;
  }

  /** The raised alarms of a kind; 0 means every kind. */
  list(alarm: number = ALL_KINDS): readonly Alarm[] {
    if (alarm === ALL_KINDS) return [...this.#alarms];
    return this.#alarms.filter((one) => one.alarm === alarm);
  }

  /** Whether any member raised this alarm. */
  has(alarm: number): boolean {
    // Called for every write, so without a closure; the list is almost always empty.
    for (const one of this.#alarms) if (one.alarm === alarm) return true;
    return false;
  }

  /** Reloads the alarms from the backend. Throws AlarmRecordError. */
  restore(): void {
    this.#alarms = this.#backend.entries('alarm').map(([key]) => decodeAlarm(key));
  }

  #find(memberId: bigint, alarm: number): Alarm | undefined {
    return this.#alarms.find((one) => one.memberId === memberId && one.alarm === alarm);
  }
}

/** Reads the key of an alarm. Throws AlarmRecordError. */
export function decodeAlarm(bytes: Uint8Array): Alarm {
  const found = { memberId: 0n, alarm: 0 };
  const reader = new Reader(bytes, 0, bytes.length);
  try {
    while (reader.pos < bytes.length) {
      const tag = reader.tag();
      if (tag === 0x08) found.memberId = reader.uint64Id();
      else if (tag === 0x10) found.alarm = reader.int32();
      else throw new DecodeError(`a field tagged ${tag}`);
    }
  } catch (cause) {
    throw new AlarmRecordError(`alarm record: ${messageOf(cause)}`);
  }
  return found;
}
