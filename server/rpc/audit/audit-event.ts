// The audited fields of a request, and their JSON encoding.

import { maybeUtf8Text } from '../../../lib/base/bytes.ts';
import { escapeControls } from '../../../lib/base/safe-text.ts';
import type { ApplyResult } from '../../apply/result.ts';
import { AUDIT_RANGES_MAX } from './limits.ts';

/** Longer keys and names are cut: clients choose them, up to the size of a request. */
const AUDIT_TEXT_BYTES_MAX = 1024;

export const AUDIT_KINDS = ['read', 'write', 'admin', 'login'] as const;

export type AuditKind = (typeof AUDIT_KINDS)[number];

export interface AuditRange {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  /** In a transaction: the branch and the operation, such as "success put". */
  readonly op?: string;
  /** By default, the kind of the request. */
  readonly kind?: AuditKind;
  /** A write that returns the previous value is a read too. */
  readonly prevKv?: boolean;
}

/** The subject of a request. It has no field for a value or password. */
export interface AuditSubject {
  readonly kind: AuditKind;
  readonly ranges: readonly AuditRange[];
  readonly target?: Readonly<Record<string, string | number>> | undefined;
  /** The keys that the request may turn out to touch, where it names none. */
  readonly selectAs?: readonly AuditRange[] | undefined;
  /** Returns the keys that it did touch. `bounds` are those of AuditPolicy. */
  readonly refine?:
    | ((result: ApplyResult, bounds: readonly Uint8Array[]) => readonly AuditRange[])
    | undefined;
}

export interface AuditCaller {
  readonly user: string;
  readonly address: string;
  readonly via: 'grpc' | 'gateway' | 'console' | 'v2';
}

export function callerJson({ user, address, via }: AuditCaller): string {
  return `"user":${textJson(user)},"address":${textJson(address)},"via":"${via}"`;
}

/** Fields, each with a leading comma. */
export function subjectJson({ ranges, target }: AuditSubject): string {
  if (target === undefined) return rangesJson(ranges);
  const fields = Object.entries(target).map(
    ([name, value]) => `"${name}":${typeof value === 'string' ? textJson(value) : value}`,
  );
  return `${rangesJson(ranges)},"target":{${fields.join(',')}}`;
}

/** Returns the key if the subject is a single key that needs no JSON escaping. */
export function plainKeyOf({ ranges, target }: AuditSubject): Uint8Array | undefined {
  const first = ranges[0];
  if (first === undefined || first.op !== undefined || target !== undefined) return undefined;
  const { key, rangeEnd } = first;
  if ((rangeEnd?.length ?? 0) > 0 || key.length > AUDIT_TEXT_BYTES_MAX) return undefined;
  return copyIfPlain(key) ? key : undefined;
}

export function textJson(text: string): string {
  return escapeControls(JSON.stringify(text.slice(0, AUDIT_TEXT_BYTES_MAX)));
}

function rangesJson(ranges: readonly AuditRange[]): string {
  const first = ranges[0];
  if (first === undefined) return '';
  if (first.op === undefined) return rangeJson(first);
  const shown = ranges
    .slice(0, AUDIT_RANGES_MAX)
    .map((range) => `{"op":"${range.op}"${rangeJson(range)}}`);
  return `,"ranges":[${shown.join(',')}]${shown.length < ranges.length ? ',"truncated":true' : ''}`;
}

function rangeJson({ key, rangeEnd }: AuditRange): string {
  const endBytes = rangeEnd?.length ?? 0;
  const end = rangeEnd === undefined || endBytes === 0 ? '' : keyJson('rangeEnd', rangeEnd);
  const isCut = Math.max(key.length, endBytes) > AUDIT_TEXT_BYTES_MAX;
  return keyJson('key', key) + end + (isCut ? ',"truncated":true' : '');
}

function keyJson(name: string, whole: Uint8Array): string {
  const key = whole.length > AUDIT_TEXT_BYTES_MAX ? whole.subarray(0, AUDIT_TEXT_BYTES_MAX) : whole;
  if (copyIfPlain(key)) return `,"${name}":"${scratch.toString('latin1', 0, key.length)}"`;
  const text = maybeUtf8Text(key);
  if (text !== undefined) return `,"${name}":${textJson(text)}`;
  return `,"${name}Base64":"${Buffer.from(key).toString('base64')}"`;
}

const scratch = Buffer.alloc(AUDIT_TEXT_BYTES_MAX);

/** True for printable ASCII that needs no escape, which is then in `scratch`. */
function copyIfPlain(key: Uint8Array): boolean {
  for (let i = 0; i < key.length; i++) {
    const byte = key[i] as number;
    if (byte < 0x20 || byte > 0x7e || byte === 0x22 || byte === 0x5c) return false;
    scratch[i] = byte;
  }
  return true;
}
