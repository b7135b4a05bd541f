// Encodes stored users and roles: authpb.User {name 1, password 2, roles 3, options 4 {no_password
// 1}} and authpb.Role {name 1, keyPermission 2 {permType 1, key 2, range_end 3}}. Fields are
// written in order and omitted when empty. Not generated, because this folder imports no codec.

import { assert } from '../../lib/base/assert.ts';
import { EMPTY_BYTES, utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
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
  const nameBytes = utf8Bytes(name);
  const roleBytes = roles.map(utf8Bytes);
  const optionsSize = options?.noPassword === true ? 2 : 0;
  let size = sizeOf(nameBytes.length) + sizeOf(password.length);
  for (const role of roleBytes) size += messageSize(role.length);
  if (options !== undefined) size += messageSize(optionsSize);
  const record = new RecordWriter(size);
  record.bytes(1, nameBytes);
  record.bytes(2, password);
  for (const role of roleBytes) record.message(3, role);
  if (options !== undefined) {
    record.head(4, optionsSize);
    record.number(1, options.noPassword ? 1 : 0);
  }
  return record.done();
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
  const nameBytes = utf8Bytes(name);
  let size = sizeOf(nameBytes.length);
  for (const permission of permissions) size += messageSize(permissionSize(permission));
  const record = new RecordWriter(size);
  record.bytes(1, nameBytes);
  for (const permission of permissions) {
    record.head(2, permissionSize(permission));
    record.number(1, permission.permType);
    record.bytes(2, permission.key);
    record.bytes(3, permission.rangeEnd);
  }
  return record.done();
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

// ---- writing: a role may have ten thousand permissions, and each one granted writes all of them

/** A field that is left out when it is empty. */
function sizeOf(length: number): number {
  return length === 0 ? 0 : messageSize(length);
}

/** A field that is there, even when it is empty. */
function messageSize(length: number): number {
  return 1 + varintSize(length) + length;
}

function permissionSize({ permType, key, rangeEnd }: Permission): number {
  const typeSize = permType === 0 ? 0 : 1 + varintSize(permType);
  return typeSize + sizeOf(key.length) + sizeOf(rangeEnd.length);
}

function varintSize(value: number): number {
  let size = 1;
  for (let rest = value; rest > 0x7f; rest = Math.floor(rest / 0x80)) size++;
  return size;
}

/** Writes a record whose size is known in advance. */
class RecordWriter {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(size: number) {
    this.#bytes = new Uint8Array(size);
  }

  number(field: number, value: number): void {
    if (value === 0) return;
    this.#bytes[this.#at++] = field << 3;
    this.#varint(value);
  }

  bytes(field: number, value: Uint8Array): void {
    if (value.length > 0) this.message(field, value);
  }

  message(field: number, value: Uint8Array): void {
    this.head(field, value.length);
    this.#bytes.set(value, this.#at);
    this.#at += value.length;
  }

  head(field: number, length: number): void {
    this.#bytes[this.#at++] = (field << 3) | 2;
    this.#varint(length);
  }

  done(): Uint8Array {
    assert(this.#at === this.#bytes.length, 'a record has the size that it was given');
    return this.#bytes;
  }

  #varint(value: number): void {
    let rest = value;
    while (rest > 0x7f) {
      this.#bytes[this.#at++] = (rest & 0x7f) | 0x80;
      rest = Math.floor(rest / 0x80);
    }
    this.#bytes[this.#at++] = rest;
  }
}

// ---- reading

const VARINT_BYTES_MAX = 10;

/** The fields of one message: numbers, and byte strings that are views of it. */
class Fields {
  readonly #bytes: Uint8Array;
  readonly #numbers: Map<number, number> = new Map();
  readonly #parts: { readonly field: number; readonly value: Uint8Array }[] = [];
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    while (this.#at < bytes.length) this.#read();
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

  #read(): void {
    const tag = this.#varint();
    const field = Math.floor(tag / 8);
    if (tag % 8 === 0) {
      this.#numbers.set(field, this.#varint());
      return;
    }
    const length = tag % 8 === 2 ? this.#varint() : Number.NaN;
    const end = this.#at + length;
    if (!(end <= this.#bytes.length)) {
      throw new AuthRecordError(`a stored user or role with a field tagged ${tag} of ${length}`);
    }
    this.#parts.push({ field, value: this.#bytes.subarray(this.#at, end) });
    this.#at = end;
  }

  #varint(): number {
    let value = 0;
    for (let i = 0; i < VARINT_BYTES_MAX; i++) {
      const byte = this.#bytes[this.#at++];
      if (byte === undefined) break;
      value += (byte & 0x7f) * 2 ** (7 * i);
      if (byte < 0x80) return value;
    }
    throw new AuthRecordError(
      `a stored user or role of ${this.#bytes.length} bytes ends in a number`,
    );
  }
}
