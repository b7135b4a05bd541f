// Prints responses about the cluster's leader, version and alarms.
import {
  type AlarmResponse,
  type DowngradeResponse,
  encodeAlarmResponse,
  encodeDowngradeResponse,
  encodeMoveLeaderResponse,
  type MoveLeaderResponse,
} from '../../lib/proto/gen/rpc.ts';
import { alarmName } from './enum-names.ts';
import { field, headerFields, idField } from './fields.ts';
import { withoutEmpty } from './go-json.ts';
import { hexId } from './go-text.ts';
import { messageJson } from './json.ts';
import type { MessagePrinter, Printer } from './printer.ts';

export const moveLeaderPrinter: Printer<{
  readonly leaderId: bigint;
  readonly targetId: bigint;
  readonly response: MoveLeaderResponse;
}> = {
  simple: ({ leaderId, targetId }) => [
    `Leadership transferred from ${hexId(leaderId)} to ${hexId(targetId)}\n`,
  ],
  json: ({ response }) => messageJson(response),
  protobuf: ({ response }) => encodeMoveLeaderResponse(response),
};

export const downgradePrinter: Printer<{
  readonly action: 'validate' | 'enable' | 'cancel';
  readonly response: DowngradeResponse;
}> = {
  simple: ({ action, response }) => [
    `Downgrade ${action} success, cluster version ${response.version}\n`,
  ],
  json: ({ response }) => messageJson(response, { version: response.version }),
  protobuf: ({ response }) => encodeDowngradeResponse(response),
};

export const alarmPrinter: MessagePrinter<AlarmResponse> = {
  // Go's %+v of the message.
  simple: ({ alarms }) =>
    alarms.map(({ memberId, alarm }) => `memberID:${memberId} alarm:${alarmName(alarm)} \n`),
  fields: ({ header, alarms }, isHex) => [
    ...headerFields(header, isHex),
    ...alarms.flatMap(({ memberId, alarm }) => [
      idField('MemberID', memberId, isHex),
      field('AlarmType', alarmName(alarm)),
      '\n',
    ]),
  ],
  json: (response) =>
    messageJson(response, {
      alarms: response.alarms.map(({ memberId: memberID, alarm }) =>
        withoutEmpty({ memberID, alarm }),
      ),
    }),
  protobuf: encodeAlarmResponse,
};
