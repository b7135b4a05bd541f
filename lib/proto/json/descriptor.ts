// Message descriptors for the JSON codec, built once from the generated table.

import { AssertionError } from '../../base/assert.ts';
import { ENUMS, MESSAGES } from '../gen/json-table.ts';
import type { EnumText } from './table-types.ts';

export type FieldKind =
  'int64' | 'uint64' | 'uint32' | 'bool' | 'bytes' | 'string' | 'enum' | 'message';

const SCALARS: ReadonlySet<string> = new Set([
  'int64',
  'uint64',
  'uint32',
  'bool',
  'bytes',
  'string',
]);

export interface JsonField {
  /** The name in the .proto file, which responses use. */
  readonly name: string;
  /** lowerCamelCase as protobuf makes it, which requests may use as well. */
  readonly jsonName: string;
  /** Field number and wire type. */
  readonly tag: number;
  readonly kind: FieldKind;
  readonly isRepeated: boolean;
  /** The full name of the enclosing oneof, or "". */
  readonly oneof: string;
  /** One bit per field of the message. */
  readonly bit: number;
  /** One bit per oneof of the message; 0 without one. */
  readonly oneofBit: number;
  /** Message fields only. */
  readonly message: JsonMessage | undefined;
  /** Enum fields only. */
  readonly numbers: EnumText;
  /** Names by number; enum fields only. */
  readonly names: readonly string[];
  /** The `"name":` prefix of this field in a response. */
  readonly printed: string;
}

export interface JsonMessage {
  readonly name: string;
  readonly fields: readonly JsonField[];
  /** By field number. */
  readonly byNumber: readonly (JsonField | undefined)[];
}

const made: Map<string, JsonMessage> = new Map();

/** The message of this name; it must be in the table. */
export function jsonMessage(name: string): JsonMessage {
  const known = made.get(name);
  if (known !== undefined) return known;
  const texts = MESSAGES[name];
  if (texts === undefined) throw new AssertionError(`no JSON form of message ${name}`);
  const fields: JsonField[] = [];
  const byNumber: (JsonField | undefined)[] = [];
  const message = { name, fields, byNumber };
  // Cache the message before resolving its fields, since transactions are recursive.
  made.set(name, message);
  const oneofs: string[] = [];
  for (const text of texts) {
    const field = parseField(text, fields.length, oneofs);
    fields.push(field);
    byNumber[field.tag >>> 3] = field;
  }
  return message;
}

function parseField(text: string, index: number, oneofs: string[]): JsonField {
  const [number, name = '', type = '', extra = ''] = text.split(' ');
  const numbers = ENUMS[type] ?? {};
  const kind = SCALARS.has(type) ? type : type in ENUMS ? 'enum' : 'message';
  const oneof = extra === 'repeated' ? '' : extra;
  if (oneof !== '' && !oneofs.includes(oneof)) oneofs.push(oneof);
  const isDelimited = kind === 'message' || kind === 'bytes' || kind === 'string';
  const names: string[] = [];
  for (const [member, value] of Object.entries(numbers)) names[value] = member;
  return {
    name,
    jsonName: name.replace(/_+(.)?/g, (_all, next: string = '') => next.toUpperCase()),
    tag: Number(number) * 8 + (isDelimited ? 2 : 0),
    kind: kind as FieldKind,
    isRepeated: extra === 'repeated',
    oneof,
    bit: 1 << index,
    oneofBit: oneof === '' ? 0 : 1 << oneofs.indexOf(oneof),
    message: kind === 'message' ? jsonMessage(type) : undefined,
    numbers,
    names,
    printed: `"${name}":`,
  };
}
