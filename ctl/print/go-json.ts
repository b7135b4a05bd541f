// Writes JSON as Go's encoding/json does: 64-bit integers as numbers, bytes in base64, and <, > and
// & escaped. Unlike Go, it also escapes all characters that a terminal would act on.
import { asBuffer } from '../../client/printable.ts';
import { escapeControls } from '../../lib/base/safe-text.ts';

export type Json =
  string | number | bigint | boolean | null | undefined | Uint8Array | readonly Json[] | JsonObject;

/** Members in the order in which they are written; those that are undefined are left out. */
export interface JsonObject {
  readonly [name: string]: Json;
}

/** Needs no escapes, like the names of members. */
const PLAIN = /^\w*$/;

export function jsonText(value: Json): string {
  if (value === null || value === undefined) return 'null';
  if (typeof value === 'string') return stringText(value);
  if (typeof value !== 'object') return String(value);
  if (value instanceof Uint8Array) return `"${asBuffer(value).toString('base64')}"`;
  if (isList(value)) return `[${value.map(jsonText).join(',')}]`;
  let text = '';
  for (const name in value) {
    const member = value[name];
    if (member !== undefined) text += `${text && ','}${stringText(name)}:${jsonText(member)}`;
  }
  return `{${text}}`;
}

/** Go's omitempty: leaves out zeros, empty texts, bytes and lists. */
export function withoutEmpty(value: JsonObject): JsonObject {
  const kept: Record<string, Json> = {};
  for (const name in value) if (!isEmpty(value[name])) kept[name] = value[name];
  return kept;
}

function isEmpty(value: Json): boolean {
  if (value === undefined || value === null || value === false) return true;
  if (value === 0 || value === 0n || value === '') return true;
  if (value instanceof Uint8Array) return value.length === 0;
  return typeof value === 'object' && isList(value) && value.length === 0;
}

function isList(value: readonly Json[] | JsonObject): value is readonly Json[] {
  return Array.isArray(value);
}

function stringText(text: string): string {
  if (PLAIN.test(text)) return `"${text}"`;
  return escapeControls(JSON.stringify(text)).replace(/[<>&]/g, (char) => {
    const code = char.charCodeAt(0).toString(16).padStart(4, '0');
    return `\\u${code}`;
  });
}
