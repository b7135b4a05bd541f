// Prints membership responses.
import {
  encodeMemberAddResponse,
  encodeMemberListResponse,
  encodeMemberPromoteResponse,
  encodeMemberRemoveResponse,
  encodeMemberUpdateResponse,
  type Member,
  type MemberAddResponse,
  type MemberListResponse,
  type MemberPromoteResponse,
  type MemberRemoveResponse,
  type MemberUpdateResponse,
  type ResponseHeader,
} from '../../lib/proto/gen/rpc.ts';
import { field, headerFields, idField } from './fields.ts';
import { type JsonObject, withoutEmpty } from './go-json.ts';
import { hexId, quoted } from './go-text.ts';
import { messageJson } from './json.ts';
import type { Printer } from './printer.ts';
import { commaLines, type Rows } from './table.ts';

/** A change of the member with the given id. */
interface Change<Response> {
  readonly id: bigint;
  readonly response: Response;
}

export const memberAddPrinter: Printer<MemberAddResponse> = {
  simple: ({ header, member }) => {
    const asLearner = member?.isLearner === true ? ' as learner' : '';
    const id = padded(member?.id ?? 0n);
    return [`Member ${id} added${asLearner} to cluster ${clusterOf(header)}\n`];
  },
  json: membersJson,
  protobuf: encodeMemberAddResponse,
};

export const memberRemovePrinter: Printer<Change<MemberRemoveResponse>> = {
  simple: ({ id, response: { header } }) => [
    `Member ${padded(id)} removed from cluster ${clusterOf(header)}\n`,
  ],
  json: ({ response }, isHex) => membersJson(response, isHex),
  protobuf: ({ response }) => encodeMemberRemoveResponse(response),
};

export const memberUpdatePrinter: Printer<Change<MemberUpdateResponse>> = {
  simple: ({ id, response: { header } }) => [
    `Member ${padded(id)} updated in cluster ${clusterOf(header)}\n`,
  ],
  json: ({ response }, isHex) => membersJson(response, isHex),
  protobuf: ({ response }) => encodeMemberUpdateResponse(response),
};

export const memberPromotePrinter: Printer<Change<MemberPromoteResponse>> = {
  simple: ({ id, response: { header } }) => [
    `Member ${padded(id)} promoted in cluster ${clusterOf(header)}\n`,
  ],
  json: ({ response }, isHex) => membersJson(response, isHex),
  protobuf: ({ response }) => encodeMemberPromoteResponse(response),
};

export const memberListPrinter: Printer<MemberListResponse> = {
  simple: ({ members }) => [commaLines(memberRows(members))],
  fields: ({ header, members }, isHex) => [
    ...headerFields(header, isHex),
    ...members.flatMap((member) => memberFields(member, isHex)),
  ],
  json: membersJson,
  protobuf: encodeMemberListResponse,
  table: ({ members }) => memberRows(members),
};

function clusterOf(header: ResponseHeader | undefined): string {
  return padded(header?.clusterId ?? 0n);
}

/** Go's %16x, padded with spaces. */
function padded(id: bigint): string {
  return hexId(id).padStart(16);
}

function memberFields(member: Member, isHex: boolean): readonly string[] {
  return [
    idField('ID', member.id, isHex),
    field('Name', quoted(member.name)),
    ...member.peerUrls.map((url) => field('PeerURL', quoted(url))),
    ...member.clientUrls.map((url) => field('ClientURL', quoted(url))),
    field('IsLearner', member.isLearner),
    '\n',
  ];
}

function memberRows(members: readonly Member[]): Rows {
  return {
    head: ['ID', 'Status', 'Name', 'Peer Addrs', 'Client Addrs', 'Is Learner'],
    rows: members.map((member) => [
      hexId(member.id),
      member.name === '' ? 'unstarted' : 'started',
      member.name,
      member.peerUrls.join(','),
      member.clientUrls.join(','),
      String(member.isLearner),
    ]),
  };
}

type MembersAnswer = MemberAddResponse | MemberListResponse;

function membersJson(response: MembersAnswer, isHex: boolean): JsonObject {
  if (isHex) return hexMembersJson(response);
  return messageJson(response, {
    member: 'member' in response ? memberJson(response.member) : undefined,
    members: response.members.map(memberJson),
  });
}

function memberJson(member: Member | undefined): JsonObject | undefined {
  if (member === undefined) return undefined;
  return withoutEmpty({
    ID: member.id,
    name: member.name,
    peerURLs: member.peerUrls,
    clientURLs: member.clientUrls,
    isLearner: member.isLearner,
  });
}

/** Only membership responses support hexadecimal IDs in JSON. Zero IDs are then included. */
function hexMembersJson(response: MembersAnswer): JsonObject {
  const { header } = response;
  return {
    header: {
      cluster_id: hexId(header?.clusterId ?? 0n),
      member_id: hexId(header?.memberId ?? 0n),
      ...withoutEmpty({ revision: header?.revision, raft_term: header?.raftTerm }),
    },
    ...('member' in response ? { member: hexMemberJson(response.member) ?? null } : {}),
    members: response.members.map(hexMemberJson),
  };
}

function hexMemberJson(member: Member | undefined): JsonObject | undefined {
  if (member === undefined) return undefined;
  return { ...memberJson(member), ID: hexId(member.id) };
}
