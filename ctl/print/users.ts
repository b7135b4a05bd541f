// Prints responses about authentication and users.
import {
  type AuthStatusResponse,
  type AuthUserGetResponse,
  type AuthUserListResponse,
  encodeAuthStatusResponse,
  encodeAuthUserGetResponse,
  encodeAuthUserListResponse,
} from '../../lib/proto/gen/rpc.ts';
import { messageJson } from './json.ts';
import {
  type Acknowledgement,
  headerPrinter,
  type MessagePrinter,
  type Printer,
} from './printer.ts';

interface Named extends Acknowledgement {
  readonly name: string;
}

interface RoleOfUser extends Named {
  readonly role: string;
}

export const authStatusPrinter: Printer<AuthStatusResponse> = {
  simple: ({ enabled, authRevision }) => [
    `Authentication Status: ${enabled}\nAuthRevision: ${authRevision}\n`,
  ],
  json: (response) =>
    messageJson(response, { enabled: response.enabled, authRevision: response.authRevision }),
  protobuf: encodeAuthStatusResponse,
};

export const userAddPrinter: MessagePrinter<Named> = headerPrinter(({ name }) => [
  `User ${name} created\n`,
]);

export const userDeletePrinter: MessagePrinter<Named> = headerPrinter(({ name }) => [
  `User ${name} deleted\n`,
]);

export const userPasswordPrinter: MessagePrinter<Acknowledgement> = headerPrinter(() => [
  'Password updated\n',
]);

export const userGrantPrinter: MessagePrinter<RoleOfUser> = headerPrinter(({ name, role }) => [
  `Role ${role} is granted to user ${name}\n`,
]);

export const userRevokePrinter: MessagePrinter<RoleOfUser> = headerPrinter(({ name, role }) => [
  `Role ${role} is revoked from user ${name}\n`,
]);

export const userGetPrinter: Printer<{
  readonly name: string;
  readonly response: AuthUserGetResponse;
}> = {
  simple: ({ name, response }) => {
    const roles = response.roles.map((role) => ` ${role}`).join('');
    return [`User: ${name}\nRoles:${roles}\n`];
  },
  json: ({ response }) => messageJson(response, { roles: response.roles }),
  protobuf: ({ response }) => encodeAuthUserGetResponse(response),
};

export const userListPrinter: Printer<AuthUserListResponse> = {
  simple: ({ users }) => users.map((user) => `${user}\n`),
  json: (response) => messageJson(response, { users: response.users }),
  protobuf: encodeAuthUserListResponse,
};
