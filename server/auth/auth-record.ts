// Encodes and decodes stored users and roles, as authpb.User and authpb.Role. Decoding is by hand,
// because etcd can store a role name that is not UTF-8, which the generated decoder refuses.

import { EMPTY_BYTES, utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import {
  encodeRole as encodeStoredRole,
  encodeUser as encodeStoredUser,
} from '../../lib/proto/gen/auth.ts';
import { DecodeError, Reader } from '../../lib/proto/reader.ts';
import type { Permission } from './types.ts';

export interface User {
  readonly name: string;
  /** The bcrypt hash. */
  readonly password: Uint8Array;
  /** Ascending by their bytes. */
  readonly roles: readonly string[];
  /** Undefined in records of early versions of etcd. */
  readonly options: UserOptions | undefined;
}

export interface UserOptions {
  /** The user can authenticate only with a certificate. */
  readonly noPassword: boolean;
}

export interface Role {
  readonly name: string;
  /** Ascending by their keys. */
  readonly permissions: readonly Permission[];
}

/** A stored user or role is corrupt and cannot be decoded. */
export class AuthRecordError extends Error {
  override readonly name: string = 'AuthRecordError';
}

export function encodeUser({ name, password, roles, options }: User): Uint8Array {
  return encodeStoredUser({ name: utf8Bytes(name), password, roles, options });
}

/** Throws AuthRecordError. */
export function decodeUser(bytes: Uint8Array): User {
  const user = new Fields(bytes);
  const options = user.messages(4).at(-1);
  return {
    name: utf8Text(user.bytes(1)),
    password: user.bytes(2),
    roles: user.messages(3).map(utf8Text),
    options: options && { noPassword: new Fields(options).number(1) !== 0 },
  };
}

export function encodeRole({ name, permissions }: Role): Uint8Array {
  return encodeStoredRole({ name: utf8Bytes(name), keyPermission: permissions });
}

/** Throws AuthRecordError. */
export function decodeRole(bytes: Uint8Array): Role {
  const role = new Fields(bytes);
  return { name: utf8Text(role.bytes(1)), permissions: role.messages(2).map(decodePermission) };
}

function decodePermission(bytes: Uint8Array): Permission {
  const permission = new Fields(bytes);
  return {
    permType: permission.number(1),
    key: permission.bytes(2),
    rangeEnd: permission.bytes(3),
  };
}

/** The fields of one message: numbers, and byte strings that are views of it. */
class Fields {
  readonly #numbers: Map<number, number> = new Map();
  readonly #parts: { readonly field: number; readonly value: Uint8Array }[] = [];

  constructor(bytes: Uint8Array) {
    const reader = new Reader(bytes, 0, bytes.length);
    try {
      while (reader.pos < bytes.length) {
        const tag = reader.tag();
        const field = tag >>> 3;
        if ((tag & 7) === 0) this.#numbers.set(field, reader.int64());
        else if ((tag & 7) === 2) this.#parts.push({ field, value: reader.view() });
        else throw new DecodeError(`a field tagged ${tag}`);
      }
    } catch (cause) {
      throw new AuthRecordError(`stored user or role: ${messageOf(cause)}`);
    }
  }

  number(field: number): number {
    return this.#numbers.get(field) ?? 0;
  }

  bytes(field: number): Uint8Array {
    return this.messages(field).at(-1) ?? EMPTY_BYTES;
  }

  messages(field: number): Uint8Array[] {
    return this.#parts.filter((part) => part.field === field).map(({ value }) => value);
  }
}
