// Prints responses about roles and permissions.

import { equalBytes, prefixRangeEnd } from '../../lib/base/bytes.ts';
import type { Piece } from '../../lib/process/output.ts';
import { type Permission, PermissionType } from '../../lib/proto/gen/auth.ts';
import {
  type AuthRoleGetResponse,
  type AuthRoleListResponse,
  encodeAuthRoleGetResponse,
  encodeAuthRoleListResponse,
} from '../../lib/proto/gen/rpc.ts';
import { permissionName } from './enum-names.ts';
import { field, headerFields } from './fields.ts';
import { withoutEmpty } from './go-json.ts';
import { quoted } from './go-text.ts';
import { messageJson } from './json.ts';
import { type Acknowledgement, headerPrinter, type MessagePrinter } from './printer.ts';

interface Named extends Acknowledgement {
  readonly name: string;
}

interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

export const roleAddPrinter: MessagePrinter<Named> = headerPrinter(({ name }) => [
  `Role ${name} created\n`,
]);

export const roleDeletePrinter: MessagePrinter<Named> = headerPrinter(({ name }) => [
  `Role ${name} deleted\n`,
]);

export const roleGrantPrinter: MessagePrinter<Named> = headerPrinter(({ name }) => [
  `Role ${name} updated\n`,
]);

export const roleRevokePrinter: MessagePrinter<Named & KeyRange> = headerPrinter(
  ({ name, key, rangeEnd }) => {
    const tail = ` is revoked from role ${name}\n`;
    if (rangeEnd.length === 0) return ['Permission of key ', key, tail];
    return ['Permission of range [', key, ', ', ...endPieces(rangeEnd), tail];
  },
);

export const roleListPrinter: MessagePrinter<AuthRoleListResponse> = {
  simple: ({ roles }) => roles.map((role) => `${role}\n`),
  fields: ({ header, roles }, isHex) => [
    ...headerFields(header, isHex),
    `"Roles" :${roles.map((role) => ` ${quoted(role)}`).join('')}\n`,
  ],
  json: (response) => messageJson(response, { roles: response.roles }),
  protobuf: encodeAuthRoleListResponse,
};

export const roleGetPrinter: MessagePrinter<{
  readonly name: string;
  readonly response: AuthRoleGetResponse;
}> = {
  simple: ({ name, response: { perm } }) => {
    const isAll = name === 'root' && perm.length === 0;
    const readable = perm.filter(({ permType }) => permType !== PermissionType.write);
    const writable = perm.filter(({ permType }) => permType !== PermissionType.read);
    return [
      `Role ${name}\nKV Read:\n`,
      ...(isAll ? ALL_KEYS : readable.flatMap(permissionPieces)),
      'KV Write:\n',
      ...(isAll ? ALL_KEYS : writable.flatMap(permissionPieces)),
    ];
  },
  fields: ({ response: { header, perm } }, isHex) => [
    ...headerFields(header, isHex),
    ...perm.flatMap(({ permType, key, rangeEnd }) => [
      // etcd: this one name has a second space after its colon.
      `"PermType" :  ${permissionName(permType)}\n`,
      field('Key', quoted(key)),
      field('RangeEnd', quoted(rangeEnd)),
    ]),
  ],
  json: ({ response }) =>
    messageJson(response, {
      perm: response.perm.map(({ permType, key, rangeEnd: range_end }) =>
        withoutEmpty({ permType, key, range_end }),
      ),
    }),
  protobuf: ({ response }) => encodeAuthRoleGetResponse(response),
};

/** The root role implicitly has access to all keys. */
const ALL_KEYS: readonly Piece[] = ['\t[, <open ended>\n'];

function permissionPieces({ key, rangeEnd }: Permission): readonly Piece[] {
  if (rangeEnd.length === 0) return ['\t', key, '\n'];
  const isPrefix = key.length > 0 && equalBytes(prefixRangeEnd(key), rangeEnd);
  const prefix = isPrefix ? [' (prefix ', key, ')'] : [];
  return ['\t[', key, ', ', ...endPieces(rangeEnd), ...prefix, '\n'];
}

function endPieces(rangeEnd: Uint8Array): readonly Piece[] {
  const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
  return isOpen ? ['<open ended>'] : [rangeEnd, ')'];
}
