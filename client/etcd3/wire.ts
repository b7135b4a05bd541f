// Encodes and decodes messages in etcd3's shape: field names as in the .proto files, 64-bit
// integers as decimal strings, enums by name, bytes as Buffers, and missing messages as null.
import type { JsonField, JsonMessage } from '../../lib/proto/json/descriptor.ts';
import { Reader } from '../../lib/proto/reader.ts';
import { sizeId, writeId } from '../../lib/proto/writer.ts';
import { memberName } from './enum.ts';

/** Throws for a value that does not fit its field. */
export function encodeMessage({ name, fields }: JsonMessage, message: unknown): Buffer {
  if (typeof message !== 'object' || message === null)
    throw new TypeError(`${name}: object expected`);
  const parts: Uint8Array[] = [];
  for (const field of fields) {
    const given: unknown = Reflect.get(message, field.name);
    if (given === undefined || given === null) continue;
    const values = field.isRepeated ? given : [given];
    if (!Array.isArray(values)) throw new TypeError(`${name}.${field.name}: array expected`);
    for (const value of values) {
      const payload = payloadOf(field, value);
      parts.push(varint(BigInt(field.tag)));
      if (typeof payload === 'bigint') parts.push(varint(payload));
      else parts.push(varint(BigInt(payload.length)), payload);
    }
  }
  return Buffer.concat(parts);
}

function payloadOf(field: JsonField, value: unknown): Uint8Array | bigint {
  const { kind, message, names } = field;
  if (message !== undefined) return encodeMessage(message, value);
  if (kind === 'string') return Buffer.from(String(value));
  if (kind === 'bool') return value ? 1n : 0n;
  if (kind === 'bytes') {
    if (value instanceof Uint8Array) return value;
    // As in protobuf's JSON, and so in etcd3's raw clients.
    if (typeof value === 'string') return Buffer.from(value, 'base64');
    throw new TypeError(`${field.name}: Buffer expected`);
  }
  if (typeof value === 'number') return BigInt(Math.trunc(value) || 0);
  if (kind !== 'enum') return BigInt(String(value));
  const number = names.findIndex((name) => memberName(name) === value);
  if (number === -1) throw new TypeError(`${field.name}: unknown value "${value}"`);
  return BigInt(number);
}

function varint(value: bigint): Uint8Array {
  const bytes = new Uint8Array(sizeId(value));
  writeId(value, bytes, 0);
  return bytes;
}

/** The Buffers of the result share the memory of `bytes`. */
export function decodeMessage(type: JsonMessage, bytes: Uint8Array): unknown {
  return readMessage(type, new Reader(bytes, 0, bytes.length), bytes.length);
}

function readMessage({ fields, byNumber }: JsonMessage, reader: Reader, end: number): unknown {
  const message: Record<string, unknown> = {};
  for (const field of fields) if (field.oneof === '') message[field.name] = defaultOf(field);
  while (reader.pos < end) {
    const tag = reader.tag();
    const field = byNumber[tag >>> 3];
    if (field?.tag !== tag) {
      reader.skip(tag);
      continue;
    }
    const { name, oneof } = field;
    const before = message[name];
    if (Array.isArray(before)) before.push(readValue(field, reader));
    else message[name] = readValue(field, reader);
    if (oneof !== '') message[oneof.slice(oneof.lastIndexOf('.') + 1)] = name;
  }
  return message;
}

function readValue(field: JsonField, reader: Reader): unknown {
  const { kind, message } = field;
  if (message !== undefined) return readMessage(message, reader, reader.end());
  if (kind === 'int64') return String(reader.int64Id());
  if (kind === 'uint64') return String(reader.uint64Id());
  if (kind === 'uint32') return reader.uint32();
  if (kind === 'bool') return reader.bool();
  if (kind === 'string') return reader.string();
  if (kind === 'enum') return enumValue(field, reader.int32());
  const { buffer, byteOffset, length } = reader.view();
  return Buffer.from(buffer, byteOffset, length);
}

const DEFAULTS = {
  int64: '0',
  uint64: '0',
  uint32: 0,
  bool: false,
  string: '',
  bytes: Buffer.alloc(0),
  message: null,
};

function defaultOf(field: JsonField): unknown {
  if (field.isRepeated) return [];
  return field.kind === 'enum' ? enumValue(field, 0) : DEFAULTS[field.kind];
}

/** A member that a later etcd has added stays a number. */
function enumValue({ names }: JsonField, number: number): string | number {
  const name = names[number];
  return name === undefined ? number : memberName(name);
}
