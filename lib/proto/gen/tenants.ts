// Made by scripts/gen-proto.ts from lib/proto/tenants.proto. Do not edit: change the source and run
// `npm run gen:proto`.
import { EMPTY_BYTES } from '../../base/bytes.ts';
import { allocateBytes } from '../../base/slab.ts';
import { DecodeError, Reader } from '../reader.ts';
import {
  sizeBytes,
  sizeInt64,
  sizeString,
  sizeUint32,
  writeBytes,
  writeInt64,
  writeString,
  writeUint32,
} from '../writer.ts';

export type AccountRequest = Readonly<Record<string, never>>;

export function createAccountRequest(partial: Partial<AccountRequest> = {}): AccountRequest {
  return partial as AccountRequest;
}

/** Reads a message that ends at `end`. */
export function readAccountRequest(r: Reader, end: number): AccountRequest {
  while (r.pos < end) {
    const tag = r.tag();
    r.skip(tag);
  }
  if (r.pos !== end) throw new DecodeError('AccountRequest: field beyond the end');
  return {};
}

export function decodeAccountRequest(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): AccountRequest {
  return readAccountRequest(new Reader(bytes, start, end), end);
}

export function sizeAccountRequest(_m: AccountRequest): number {
  return 0;
}

export function writeAccountRequest(_m: AccountRequest, _out: Uint8Array, offset: number): number {
  return offset;
}

export function encodeAccountRequest(m: AccountRequest): Uint8Array {
  const out = allocateBytes(sizeAccountRequest(m));
  writeAccountRequest(m, out, 0);
  return out;
}

export interface AccountResponse {
  readonly id: string;
}

export function createAccountResponse(partial: Partial<AccountResponse> = {}): AccountResponse {
  return {
    id: partial.id ?? '',
  };
}

/** Reads a message that ends at `end`. */
export function readAccountResponse(r: Reader, end: number): AccountResponse {
  let id = '';
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        id = r.string();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('AccountResponse: field beyond the end');
  return { id };
}

export function decodeAccountResponse(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): AccountResponse {
  return readAccountResponse(new Reader(bytes, start, end), end);
}

export function sizeAccountResponse(m: AccountResponse): number {
  let size = 0;
  if (m.id !== '') size += 1 + sizeString(m.id);
  return size;
}

export function writeAccountResponse(m: AccountResponse, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.id !== '') {
    out[o++] = 10;
    o = writeString(m.id, out, o);
  }
  return o;
}

export function encodeAccountResponse(m: AccountResponse): Uint8Array {
  const out = allocateBytes(sizeAccountResponse(m));
  writeAccountResponse(m, out, 0);
  return out;
}

export interface AccountLimits {
  readonly user: string;
  readonly role: string;
  readonly requestsPerSecond: number;
  readonly bytesPerSecond: number;
  readonly watchers: number;
  readonly leases: number;
}

export function createAccountLimits(partial: Partial<AccountLimits> = {}): AccountLimits {
  return {
    user: partial.user ?? '',
    role: partial.role ?? '',
    requestsPerSecond: partial.requestsPerSecond ?? 0,
    bytesPerSecond: partial.bytesPerSecond ?? 0,
    watchers: partial.watchers ?? 0,
    leases: partial.leases ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readAccountLimits(r: Reader, end: number): AccountLimits {
  let user = '';
  let role = '';
  let requestsPerSecond = 0;
  let bytesPerSecond = 0;
  let watchers = 0;
  let leases = 0;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        user = r.string();
        break;
      }
      case 18: {
        role = r.string();
        break;
      }
      case 24: {
        requestsPerSecond = r.int64();
        break;
      }
      case 32: {
        bytesPerSecond = r.int64();
        break;
      }
      case 40: {
        watchers = r.int64();
        break;
      }
      case 48: {
        leases = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('AccountLimits: field beyond the end');
  return { user, role, requestsPerSecond, bytesPerSecond, watchers, leases };
}

export function decodeAccountLimits(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): AccountLimits {
  return readAccountLimits(new Reader(bytes, start, end), end);
}

export function sizeAccountLimits(m: AccountLimits): number {
  let size = 0;
  if (m.user !== '') size += 1 + sizeString(m.user);
  if (m.role !== '') size += 1 + sizeString(m.role);
  if (m.requestsPerSecond !== 0) size += 1 + sizeInt64(m.requestsPerSecond);
  if (m.bytesPerSecond !== 0) size += 1 + sizeInt64(m.bytesPerSecond);
  if (m.watchers !== 0) size += 1 + sizeInt64(m.watchers);
  if (m.leases !== 0) size += 1 + sizeInt64(m.leases);
  return size;
}

export function writeAccountLimits(m: AccountLimits, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.user !== '') {
    out[o++] = 10;
    o = writeString(m.user, out, o);
  }
  if (m.role !== '') {
    out[o++] = 18;
    o = writeString(m.role, out, o);
  }
  if (m.requestsPerSecond !== 0) {
    out[o++] = 24;
    o = writeInt64(m.requestsPerSecond, out, o);
  }
  if (m.bytesPerSecond !== 0) {
    out[o++] = 32;
    o = writeInt64(m.bytesPerSecond, out, o);
  }
  if (m.watchers !== 0) {
    out[o++] = 40;
    o = writeInt64(m.watchers, out, o);
  }
  if (m.leases !== 0) {
    out[o++] = 48;
    o = writeInt64(m.leases, out, o);
  }
  return o;
}

export function encodeAccountLimits(m: AccountLimits): Uint8Array {
  const out = allocateBytes(sizeAccountLimits(m));
  writeAccountLimits(m, out, 0);
  return out;
}

export interface PrefixQuota {
  readonly prefix: Uint8Array;
  readonly maxBytes: number;
  readonly maxKeys: number;
}

export function createPrefixQuota(partial: Partial<PrefixQuota> = {}): PrefixQuota {
  return {
    prefix: partial.prefix ?? EMPTY_BYTES,
    maxBytes: partial.maxBytes ?? 0,
    maxKeys: partial.maxKeys ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readPrefixQuota(r: Reader, end: number): PrefixQuota {
  let prefix: Uint8Array = EMPTY_BYTES;
  let maxBytes = 0;
  let maxKeys = 0;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        prefix = r.view();
        break;
      }
      case 16: {
        maxBytes = r.int64();
        break;
      }
      case 24: {
        maxKeys = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('PrefixQuota: field beyond the end');
  return { prefix, maxBytes, maxKeys };
}

export function decodePrefixQuota(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): PrefixQuota {
  return readPrefixQuota(new Reader(bytes, start, end), end);
}

export function sizePrefixQuota(m: PrefixQuota): number {
  let size = 0;
  if (m.prefix.length > 0) size += 1 + sizeBytes(m.prefix);
  if (m.maxBytes !== 0) size += 1 + sizeInt64(m.maxBytes);
  if (m.maxKeys !== 0) size += 1 + sizeInt64(m.maxKeys);
  return size;
}

export function writePrefixQuota(m: PrefixQuota, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.prefix.length > 0) {
    out[o++] = 10;
    o = writeBytes(m.prefix, out, o);
  }
  if (m.maxBytes !== 0) {
    out[o++] = 16;
    o = writeInt64(m.maxBytes, out, o);
  }
  if (m.maxKeys !== 0) {
    out[o++] = 24;
    o = writeInt64(m.maxKeys, out, o);
  }
  return o;
}

export function encodePrefixQuota(m: PrefixQuota): Uint8Array {
  const out = allocateBytes(sizePrefixQuota(m));
  writePrefixQuota(m, out, 0);
  return out;
}

export interface TenantChange {
  readonly limits: AccountLimits | undefined;
  readonly quota: PrefixQuota | undefined;
}

export function createTenantChange(partial: Partial<TenantChange> = {}): TenantChange {
  return {
    limits: partial.limits,
    quota: partial.quota,
  };
}

/** Reads a message that ends at `end`. */
export function readTenantChange(r: Reader, end: number): TenantChange {
  let limits: AccountLimits | undefined;
  let quota: PrefixQuota | undefined;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        limits = readAccountLimits(r, r.open());
        r.depth--;
        break;
      }
      case 18: {
        quota = readPrefixQuota(r, r.open());
        r.depth--;
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('TenantChange: field beyond the end');
  return { limits, quota };
}

export function decodeTenantChange(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): TenantChange {
  return readTenantChange(new Reader(bytes, start, end), end);
}

export function sizeTenantChange(m: TenantChange): number {
  let size = 0;
  if (m.limits !== undefined) {
    const inner = sizeAccountLimits(m.limits);
    size += 1 + sizeUint32(inner) + inner;
  }
  if (m.quota !== undefined) {
    const inner = sizePrefixQuota(m.quota);
    size += 1 + sizeUint32(inner) + inner;
  }
  return size;
}

export function writeTenantChange(m: TenantChange, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.limits !== undefined) {
    out[o++] = 10;
    o = writeUint32(sizeAccountLimits(m.limits), out, o);
    o = writeAccountLimits(m.limits, out, o);
  }
  if (m.quota !== undefined) {
    out[o++] = 18;
    o = writeUint32(sizePrefixQuota(m.quota), out, o);
    o = writePrefixQuota(m.quota, out, o);
  }
  return o;
}

export function encodeTenantChange(m: TenantChange): Uint8Array {
  const out = allocateBytes(sizeTenantChange(m));
  writeTenantChange(m, out, 0);
  return out;
}

export type TenantChangeResponse = Readonly<Record<string, never>>;

export function createTenantChangeResponse(partial: Partial<TenantChangeResponse> = {}): TenantChangeResponse {
  return partial as TenantChangeResponse;
}

/** Reads a message that ends at `end`. */
export function readTenantChangeResponse(r: Reader, end: number): TenantChangeResponse {
  while (r.pos < end) {
    const tag = r.tag();
    r.skip(tag);
  }
  if (r.pos !== end) throw new DecodeError('TenantChangeResponse: field beyond the end');
  return {};
}

export function decodeTenantChangeResponse(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): TenantChangeResponse {
  return readTenantChangeResponse(new Reader(bytes, start, end), end);
}

export function sizeTenantChangeResponse(_m: TenantChangeResponse): number {
  return 0;
}

export function writeTenantChangeResponse(_m: TenantChangeResponse, _out: Uint8Array, offset: number): number {
  return offset;
}

export function encodeTenantChangeResponse(m: TenantChangeResponse): Uint8Array {
  const out = allocateBytes(sizeTenantChangeResponse(m));
  writeTenantChangeResponse(m, out, 0);
  return out;
}

export interface TenantQuery {
  readonly user: string;
}

export function createTenantQuery(partial: Partial<TenantQuery> = {}): TenantQuery {
  return {
    user: partial.user ?? '',
  };
}

/** Reads a message that ends at `end`. */
export function readTenantQuery(r: Reader, end: number): TenantQuery {
  let user = '';
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        user = r.string();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('TenantQuery: field beyond the end');
  return { user };
}

export function decodeTenantQuery(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): TenantQuery {
  return readTenantQuery(new Reader(bytes, start, end), end);
}

export function sizeTenantQuery(m: TenantQuery): number {
  let size = 0;
  if (m.user !== '') size += 1 + sizeString(m.user);
  return size;
}

export function writeTenantQuery(m: TenantQuery, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.user !== '') {
    out[o++] = 10;
    o = writeString(m.user, out, o);
  }
  return o;
}

export function encodeTenantQuery(m: TenantQuery): Uint8Array {
  const out = allocateBytes(sizeTenantQuery(m));
  writeTenantQuery(m, out, 0);
  return out;
}

export interface QuotaUsage {
  readonly prefix: Uint8Array;
  readonly maxBytes: number;
  readonly maxKeys: number;
  readonly usedBytes: number;
  readonly usedKeys: number;
}

export function createQuotaUsage(partial: Partial<QuotaUsage> = {}): QuotaUsage {
  return {
    prefix: partial.prefix ?? EMPTY_BYTES,
    maxBytes: partial.maxBytes ?? 0,
    maxKeys: partial.maxKeys ?? 0,
    usedBytes: partial.usedBytes ?? 0,
    usedKeys: partial.usedKeys ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readQuotaUsage(r: Reader, end: number): QuotaUsage {
  let prefix: Uint8Array = EMPTY_BYTES;
  let maxBytes = 0;
  let maxKeys = 0;
  let usedBytes = 0;
  let usedKeys = 0;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        prefix = r.view();
        break;
      }
      case 16: {
        maxBytes = r.int64();
        break;
      }
      case 24: {
        maxKeys = r.int64();
        break;
      }
      case 32: {
        usedBytes = r.int64();
        break;
      }
      case 40: {
        usedKeys = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('QuotaUsage: field beyond the end');
  return { prefix, maxBytes, maxKeys, usedBytes, usedKeys };
}

export function decodeQuotaUsage(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): QuotaUsage {
  return readQuotaUsage(new Reader(bytes, start, end), end);
}

export function sizeQuotaUsage(m: QuotaUsage): number {
  let size = 0;
  if (m.prefix.length > 0) size += 1 + sizeBytes(m.prefix);
  if (m.maxBytes !== 0) size += 1 + sizeInt64(m.maxBytes);
  if (m.maxKeys !== 0) size += 1 + sizeInt64(m.maxKeys);
  if (m.usedBytes !== 0) size += 1 + sizeInt64(m.usedBytes);
  if (m.usedKeys !== 0) size += 1 + sizeInt64(m.usedKeys);
  return size;
}

export function writeQuotaUsage(m: QuotaUsage, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.prefix.length > 0) {
    out[o++] = 10;
    o = writeBytes(m.prefix, out, o);
  }
  if (m.maxBytes !== 0) {
    out[o++] = 16;
    o = writeInt64(m.maxBytes, out, o);
  }
  if (m.maxKeys !== 0) {
    out[o++] = 24;
    o = writeInt64(m.maxKeys, out, o);
  }
  if (m.usedBytes !== 0) {
    out[o++] = 32;
    o = writeInt64(m.usedBytes, out, o);
  }
  if (m.usedKeys !== 0) {
    out[o++] = 40;
    o = writeInt64(m.usedKeys, out, o);
  }
  return o;
}

export function encodeQuotaUsage(m: QuotaUsage): Uint8Array {
  const out = allocateBytes(sizeQuotaUsage(m));
  writeQuotaUsage(m, out, 0);
  return out;
}

export interface TenantSettingsResponse {
  readonly limits: readonly AccountLimits[];
  readonly quotas: readonly QuotaUsage[];
}

export function createTenantSettingsResponse(partial: Partial<TenantSettingsResponse> = {}): TenantSettingsResponse {
  return {
    limits: partial.limits ?? [],
    quotas: partial.quotas ?? [],
  };
}

/** Reads a message that ends at `end`. */
export function readTenantSettingsResponse(r: Reader, end: number): TenantSettingsResponse {
  const limits: AccountLimits[] = [];
  const quotas: QuotaUsage[] = [];
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        limits.push(readAccountLimits(r, r.open()));
        r.depth--;
        break;
      }
      case 18: {
        quotas.push(readQuotaUsage(r, r.open()));
        r.depth--;
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('TenantSettingsResponse: field beyond the end');
  return { limits, quotas };
}

export function decodeTenantSettingsResponse(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): TenantSettingsResponse {
  return readTenantSettingsResponse(new Reader(bytes, start, end), end);
}

export function sizeTenantSettingsResponse(m: TenantSettingsResponse): number {
  let size = 0;
  for (const item of m.limits) {
    const inner = sizeAccountLimits(item);
    size += 1 + sizeUint32(inner) + inner;
  }
  for (const item of m.quotas) {
    const inner = sizeQuotaUsage(item);
    size += 1 + sizeUint32(inner) + inner;
  }
  return size;
}

export function writeTenantSettingsResponse(m: TenantSettingsResponse, out: Uint8Array, offset: number): number {
  let o = offset;
  for (const item of m.limits) {
    out[o++] = 10;
    o = writeUint32(sizeAccountLimits(item), out, o);
    o = writeAccountLimits(item, out, o);
  }
  for (const item of m.quotas) {
    out[o++] = 18;
    o = writeUint32(sizeQuotaUsage(item), out, o);
    o = writeQuotaUsage(item, out, o);
  }
  return o;
}

export function encodeTenantSettingsResponse(m: TenantSettingsResponse): Uint8Array {
  const out = allocateBytes(sizeTenantSettingsResponse(m));
  writeTenantSettingsResponse(m, out, 0);
  return out;
}

export interface UserUsage {
  readonly user: string;
  readonly requests: number;
  readonly refused: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
  readonly watchers: number;
  readonly leases: number;
  readonly queued: number;
}

export function createUserUsage(partial: Partial<UserUsage> = {}): UserUsage {
  return {
    user: partial.user ?? '',
    requests: partial.requests ?? 0,
    refused: partial.refused ?? 0,
    receivedBytes: partial.receivedBytes ?? 0,
    sentBytes: partial.sentBytes ?? 0,
    watchers: partial.watchers ?? 0,
    leases: partial.leases ?? 0,
    queued: partial.queued ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readUserUsage(r: Reader, end: number): UserUsage {
  let user = '';
  let requests = 0;
  let refused = 0;
  let receivedBytes = 0;
  let sentBytes = 0;
  let watchers = 0;
  let leases = 0;
  let queued = 0;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        user = r.string();
        break;
      }
      case 16: {
        requests = r.int64();
        break;
      }
      case 24: {
        refused = r.int64();
        break;
      }
      case 32: {
        receivedBytes = r.int64();
        break;
      }
      case 40: {
        sentBytes = r.int64();
        break;
      }
      case 48: {
        watchers = r.int64();
        break;
      }
      case 56: {
        leases = r.int64();
        break;
      }
      case 64: {
        queued = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('UserUsage: field beyond the end');
  return { user, requests, refused, receivedBytes, sentBytes, watchers, leases, queued };
}

export function decodeUserUsage(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): UserUsage {
  return readUserUsage(new Reader(bytes, start, end), end);
}

export function sizeUserUsage(m: UserUsage): number {
  let size = 0;
  if (m.user !== '') size += 1 + sizeString(m.user);
  if (m.requests !== 0) size += 1 + sizeInt64(m.requests);
  if (m.refused !== 0) size += 1 + sizeInt64(m.refused);
  if (m.receivedBytes !== 0) size += 1 + sizeInt64(m.receivedBytes);
  if (m.sentBytes !== 0) size += 1 + sizeInt64(m.sentBytes);
  if (m.watchers !== 0) size += 1 + sizeInt64(m.watchers);
  if (m.leases !== 0) size += 1 + sizeInt64(m.leases);
  if (m.queued !== 0) size += 1 + sizeInt64(m.queued);
  return size;
}

export function writeUserUsage(m: UserUsage, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.user !== '') {
    out[o++] = 10;
    o = writeString(m.user, out, o);
  }
  if (m.requests !== 0) {
    out[o++] = 16;
    o = writeInt64(m.requests, out, o);
  }
  if (m.refused !== 0) {
    out[o++] = 24;
    o = writeInt64(m.refused, out, o);
  }
  if (m.receivedBytes !== 0) {
    out[o++] = 32;
    o = writeInt64(m.receivedBytes, out, o);
  }
  if (m.sentBytes !== 0) {
    out[o++] = 40;
    o = writeInt64(m.sentBytes, out, o);
  }
  if (m.watchers !== 0) {
    out[o++] = 48;
    o = writeInt64(m.watchers, out, o);
  }
  if (m.leases !== 0) {
    out[o++] = 56;
    o = writeInt64(m.leases, out, o);
  }
  if (m.queued !== 0) {
    out[o++] = 64;
    o = writeInt64(m.queued, out, o);
  }
  return o;
}

export function encodeUserUsage(m: UserUsage): Uint8Array {
  const out = allocateBytes(sizeUserUsage(m));
  writeUserUsage(m, out, 0);
  return out;
}

export interface Denial {
  readonly isWrite: boolean;
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  readonly atMs: number;
}

export function createDenial(partial: Partial<Denial> = {}): Denial {
  return {
    isWrite: partial.isWrite ?? false,
    key: partial.key ?? EMPTY_BYTES,
    rangeEnd: partial.rangeEnd ?? EMPTY_BYTES,
    atMs: partial.atMs ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readDenial(r: Reader, end: number): Denial {
  let isWrite = false;
  let key: Uint8Array = EMPTY_BYTES;
  let rangeEnd: Uint8Array = EMPTY_BYTES;
  let atMs = 0;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        isWrite = r.bool();
        break;
      }
      case 18: {
        key = r.view();
        break;
      }
      case 26: {
        rangeEnd = r.view();
        break;
      }
      case 32: {
        atMs = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('Denial: field beyond the end');
  return { isWrite, key, rangeEnd, atMs };
}

export function decodeDenial(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): Denial {
  return readDenial(new Reader(bytes, start, end), end);
}

export function sizeDenial(m: Denial): number {
  let size = 0;
  if (m.isWrite) size += 1 + 1;
  if (m.key.length > 0) size += 1 + sizeBytes(m.key);
  if (m.rangeEnd.length > 0) size += 1 + sizeBytes(m.rangeEnd);
  if (m.atMs !== 0) size += 1 + sizeInt64(m.atMs);
  return size;
}

export function writeDenial(m: Denial, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.isWrite) {
    out[o++] = 8;
    out[o++] = m.isWrite ? 1 : 0;
  }
  if (m.key.length > 0) {
    out[o++] = 18;
    o = writeBytes(m.key, out, o);
  }
  if (m.rangeEnd.length > 0) {
    out[o++] = 26;
    o = writeBytes(m.rangeEnd, out, o);
  }
  if (m.atMs !== 0) {
    out[o++] = 32;
    o = writeInt64(m.atMs, out, o);
  }
  return o;
}

export function encodeDenial(m: Denial): Uint8Array {
  const out = allocateBytes(sizeDenial(m));
  writeDenial(m, out, 0);
  return out;
}

export interface TenantUsageResponse {
  readonly users: readonly UserUsage[];
  readonly denial: Denial | undefined;
}

export function createTenantUsageResponse(partial: Partial<TenantUsageResponse> = {}): TenantUsageResponse {
  return {
    users: partial.users ?? [],
    denial: partial.denial,
  };
}

/** Reads a message that ends at `end`. */
export function readTenantUsageResponse(r: Reader, end: number): TenantUsageResponse {
  const users: UserUsage[] = [];
  let denial: Denial | undefined;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        users.push(readUserUsage(r, r.open()));
        r.depth--;
        break;
      }
      case 18: {
        denial = readDenial(r, r.open());
        r.depth--;
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('TenantUsageResponse: field beyond the end');
  return { users, denial };
}

export function decodeTenantUsageResponse(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): TenantUsageResponse {
  return readTenantUsageResponse(new Reader(bytes, start, end), end);
}

export function sizeTenantUsageResponse(m: TenantUsageResponse): number {
  let size = 0;
  for (const item of m.users) {
    const inner = sizeUserUsage(item);
    size += 1 + sizeUint32(inner) + inner;
  }
  if (m.denial !== undefined) {
    const inner = sizeDenial(m.denial);
    size += 1 + sizeUint32(inner) + inner;
  }
  return size;
}

export function writeTenantUsageResponse(m: TenantUsageResponse, out: Uint8Array, offset: number): number {
  let o = offset;
  for (const item of m.users) {
    out[o++] = 10;
    o = writeUint32(sizeUserUsage(item), out, o);
    o = writeUserUsage(item, out, o);
  }
  if (m.denial !== undefined) {
    out[o++] = 18;
    o = writeUint32(sizeDenial(m.denial), out, o);
    o = writeDenial(m.denial, out, o);
  }
  return o;
}

export function encodeTenantUsageResponse(m: TenantUsageResponse): Uint8Array {
  const out = allocateBytes(sizeTenantUsageResponse(m));
  writeTenantUsageResponse(m, out, 0);
  return out;
}
