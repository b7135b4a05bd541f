// Made by scripts/gen-proto.ts from lib/proto/top.proto. Do not edit: change the source and run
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

export interface HotKeysRequest {
  readonly prefix: Uint8Array;
  readonly durationMs: number;
  readonly limit: number;
  readonly byTime: boolean;
}

export function createHotKeysRequest(partial: Partial<HotKeysRequest> = {}): HotKeysRequest {
  return {
    prefix: partial.prefix ?? EMPTY_BYTES,
    durationMs: partial.durationMs ?? 0,
    limit: partial.limit ?? 0,
    byTime: partial.byTime ?? false,
  };
}

/** Reads a message that ends at `end`. */
export function readHotKeysRequest(r: Reader, end: number): HotKeysRequest {
  let prefix: Uint8Array = EMPTY_BYTES;
  let durationMs = 0;
  let limit = 0;
  let byTime = false;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        prefix = r.view();
        break;
      }
      case 16: {
        durationMs = r.int64();
        break;
      }
      case 24: {
        limit = r.int64();
        break;
      }
      case 32: {
        byTime = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('HotKeysRequest: field beyond the end');
  return { prefix, durationMs, limit, byTime };
}

export function decodeHotKeysRequest(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): HotKeysRequest {
  return readHotKeysRequest(new Reader(bytes, start, end), end);
}

export function sizeHotKeysRequest(m: HotKeysRequest): number {
  let size = 0;
  if (m.prefix.length > 0) size += 1 + sizeBytes(m.prefix);
  if (m.durationMs !== 0) size += 1 + sizeInt64(m.durationMs);
  if (m.limit !== 0) size += 1 + sizeInt64(m.limit);
  if (m.byTime) size += 1 + 1;
  return size;
}

export function writeHotKeysRequest(m: HotKeysRequest, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.prefix.length > 0) {
    out[o++] = 10;
    o = writeBytes(m.prefix, out, o);
  }
  if (m.durationMs !== 0) {
    out[o++] = 16;
    o = writeInt64(m.durationMs, out, o);
  }
  if (m.limit !== 0) {
    out[o++] = 24;
    o = writeInt64(m.limit, out, o);
  }
  if (m.byTime) {
    out[o++] = 32;
    out[o++] = m.byTime ? 1 : 0;
  }
  return o;
}

export function encodeHotKeysRequest(m: HotKeysRequest): Uint8Array {
  const out = allocateBytes(sizeHotKeysRequest(m));
  writeHotKeysRequest(m, out, 0);
  return out;
}

export interface HotKey {
  readonly key: Uint8Array;
  readonly reads: number;
  readonly writes: number;
}

export function createHotKey(partial: Partial<HotKey> = {}): HotKey {
  return {
    key: partial.key ?? EMPTY_BYTES,
    reads: partial.reads ?? 0,
    writes: partial.writes ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readHotKey(r: Reader, end: number): HotKey {
  let key: Uint8Array = EMPTY_BYTES;
  let reads = 0;
  let writes = 0;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        key = r.view();
        break;
      }
      case 16: {
        reads = r.int64();
        break;
      }
      case 24: {
        writes = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('HotKey: field beyond the end');
  return { key, reads, writes };
}

export function decodeHotKey(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): HotKey {
  return readHotKey(new Reader(bytes, start, end), end);
}

export function sizeHotKey(m: HotKey): number {
  let size = 0;
  if (m.key.length > 0) size += 1 + sizeBytes(m.key);
  if (m.reads !== 0) size += 1 + sizeInt64(m.reads);
  if (m.writes !== 0) size += 1 + sizeInt64(m.writes);
  return size;
}

export function writeHotKey(m: HotKey, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.key.length > 0) {
    out[o++] = 10;
    o = writeBytes(m.key, out, o);
  }
  if (m.reads !== 0) {
    out[o++] = 16;
    o = writeInt64(m.reads, out, o);
  }
  if (m.writes !== 0) {
    out[o++] = 24;
    o = writeInt64(m.writes, out, o);
  }
  return o;
}

export function encodeHotKey(m: HotKey): Uint8Array {
  const out = allocateBytes(sizeHotKey(m));
  writeHotKey(m, out, 0);
  return out;
}

export interface HotKeysResponse {
  readonly keys: readonly HotKey[];
  readonly reads: number;
  readonly writes: number;
}

export function createHotKeysResponse(partial: Partial<HotKeysResponse> = {}): HotKeysResponse {
  return {
    keys: partial.keys ?? [],
    reads: partial.reads ?? 0,
    writes: partial.writes ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readHotKeysResponse(r: Reader, end: number): HotKeysResponse {
  const keys: HotKey[] = [];
  let reads = 0;
  let writes = 0;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        keys.push(readHotKey(r, r.open()));
        r.depth--;
        break;
      }
      case 16: {
        reads = r.int64();
        break;
      }
      case 24: {
        writes = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('HotKeysResponse: field beyond the end');
  return { keys, reads, writes };
}

export function decodeHotKeysResponse(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): HotKeysResponse {
  return readHotKeysResponse(new Reader(bytes, start, end), end);
}

export function sizeHotKeysResponse(m: HotKeysResponse): number {
  let size = 0;
  for (const item of m.keys) {
    const inner = sizeHotKey(item);
    size += 1 + sizeUint32(inner) + inner;
  }
  if (m.reads !== 0) size += 1 + sizeInt64(m.reads);
  if (m.writes !== 0) size += 1 + sizeInt64(m.writes);
  return size;
}

export function writeHotKeysResponse(m: HotKeysResponse, out: Uint8Array, offset: number): number {
  let o = offset;
  for (const item of m.keys) {
    out[o++] = 10;
    o = writeUint32(sizeHotKey(item), out, o);
    o = writeHotKey(item, out, o);
  }
  if (m.reads !== 0) {
    out[o++] = 16;
    o = writeInt64(m.reads, out, o);
  }
  if (m.writes !== 0) {
    out[o++] = 24;
    o = writeInt64(m.writes, out, o);
  }
  return o;
}

export function encodeHotKeysResponse(m: HotKeysResponse): Uint8Array {
  const out = allocateBytes(sizeHotKeysResponse(m));
  writeHotKeysResponse(m, out, 0);
  return out;
}

export interface PrefixSizesRequest {
  readonly prefix: Uint8Array;
  readonly separator: Uint8Array;
  readonly depth: number;
  readonly limit: number;
}

export function createPrefixSizesRequest(partial: Partial<PrefixSizesRequest> = {}): PrefixSizesRequest {
  return {
    prefix: partial.prefix ?? EMPTY_BYTES,
    separator: partial.separator ?? EMPTY_BYTES,
    depth: partial.depth ?? 0,
    limit: partial.limit ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readPrefixSizesRequest(r: Reader, end: number): PrefixSizesRequest {
  let prefix: Uint8Array = EMPTY_BYTES;
  let separator: Uint8Array = EMPTY_BYTES;
  let depth = 0;
  let limit = 0;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        prefix = r.view();
        break;
      }
      case 18: {
        separator = r.view();
        break;
      }
      case 24: {
        depth = r.int64();
        break;
      }
      case 32: {
        limit = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('PrefixSizesRequest: field beyond the end');
  return { prefix, separator, depth, limit };
}

export function decodePrefixSizesRequest(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): PrefixSizesRequest {
  return readPrefixSizesRequest(new Reader(bytes, start, end), end);
}

export function sizePrefixSizesRequest(m: PrefixSizesRequest): number {
  let size = 0;
  if (m.prefix.length > 0) size += 1 + sizeBytes(m.prefix);
  if (m.separator.length > 0) size += 1 + sizeBytes(m.separator);
  if (m.depth !== 0) size += 1 + sizeInt64(m.depth);
  if (m.limit !== 0) size += 1 + sizeInt64(m.limit);
  return size;
}

export function writePrefixSizesRequest(m: PrefixSizesRequest, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.prefix.length > 0) {
    out[o++] = 10;
    o = writeBytes(m.prefix, out, o);
  }
  if (m.separator.length > 0) {
    out[o++] = 18;
    o = writeBytes(m.separator, out, o);
  }
  if (m.depth !== 0) {
    out[o++] = 24;
    o = writeInt64(m.depth, out, o);
  }
  if (m.limit !== 0) {
    out[o++] = 32;
    o = writeInt64(m.limit, out, o);
  }
  return o;
}

export function encodePrefixSizesRequest(m: PrefixSizesRequest): Uint8Array {
  const out = allocateBytes(sizePrefixSizesRequest(m));
  writePrefixSizesRequest(m, out, 0);
  return out;
}

export interface PrefixSize {
  readonly prefix: Uint8Array;
  readonly keyCount: number;
  readonly sizeBytes: number;
}

export function createPrefixSize(partial: Partial<PrefixSize> = {}): PrefixSize {
  return {
    prefix: partial.prefix ?? EMPTY_BYTES,
    keyCount: partial.keyCount ?? 0,
    sizeBytes: partial.sizeBytes ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readPrefixSize(r: Reader, end: number): PrefixSize {
  let prefix: Uint8Array = EMPTY_BYTES;
  let keyCount = 0;
  let sizeBytes = 0;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        prefix = r.view();
        break;
      }
      case 16: {
        keyCount = r.int64();
        break;
      }
      case 24: {
        sizeBytes = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('PrefixSize: field beyond the end');
  return { prefix, keyCount, sizeBytes };
}

export function decodePrefixSize(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): PrefixSize {
  return readPrefixSize(new Reader(bytes, start, end), end);
}

export function sizePrefixSize(m: PrefixSize): number {
  let size = 0;
  if (m.prefix.length > 0) size += 1 + sizeBytes(m.prefix);
  if (m.keyCount !== 0) size += 1 + sizeInt64(m.keyCount);
  if (m.sizeBytes !== 0) size += 1 + sizeInt64(m.sizeBytes);
  return size;
}

export function writePrefixSize(m: PrefixSize, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.prefix.length > 0) {
    out[o++] = 10;
    o = writeBytes(m.prefix, out, o);
  }
  if (m.keyCount !== 0) {
    out[o++] = 16;
    o = writeInt64(m.keyCount, out, o);
  }
  if (m.sizeBytes !== 0) {
    out[o++] = 24;
    o = writeInt64(m.sizeBytes, out, o);
  }
  return o;
}

export function encodePrefixSize(m: PrefixSize): Uint8Array {
  const out = allocateBytes(sizePrefixSize(m));
  writePrefixSize(m, out, 0);
  return out;
}

export interface DatabaseSize {
  readonly sizeBytes: number;
  readonly inUseBytes: number;
  readonly leases: number;
  readonly leaseBytes: number;
}

export function createDatabaseSize(partial: Partial<DatabaseSize> = {}): DatabaseSize {
  return {
    sizeBytes: partial.sizeBytes ?? 0,
    inUseBytes: partial.inUseBytes ?? 0,
    leases: partial.leases ?? 0,
    leaseBytes: partial.leaseBytes ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readDatabaseSize(r: Reader, end: number): DatabaseSize {
  let sizeBytes = 0;
  let inUseBytes = 0;
  let leases = 0;
  let leaseBytes = 0;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        sizeBytes = r.int64();
        break;
      }
      case 16: {
        inUseBytes = r.int64();
        break;
      }
      case 24: {
        leases = r.int64();
        break;
      }
      case 32: {
        leaseBytes = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('DatabaseSize: field beyond the end');
  return { sizeBytes, inUseBytes, leases, leaseBytes };
}

export function decodeDatabaseSize(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): DatabaseSize {
  return readDatabaseSize(new Reader(bytes, start, end), end);
}

export function sizeDatabaseSize(m: DatabaseSize): number {
  let size = 0;
  if (m.sizeBytes !== 0) size += 1 + sizeInt64(m.sizeBytes);
  if (m.inUseBytes !== 0) size += 1 + sizeInt64(m.inUseBytes);
  if (m.leases !== 0) size += 1 + sizeInt64(m.leases);
  if (m.leaseBytes !== 0) size += 1 + sizeInt64(m.leaseBytes);
  return size;
}

export function writeDatabaseSize(m: DatabaseSize, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.sizeBytes !== 0) {
    out[o++] = 8;
    o = writeInt64(m.sizeBytes, out, o);
  }
  if (m.inUseBytes !== 0) {
    out[o++] = 16;
    o = writeInt64(m.inUseBytes, out, o);
  }
  if (m.leases !== 0) {
    out[o++] = 24;
    o = writeInt64(m.leases, out, o);
  }
  if (m.leaseBytes !== 0) {
    out[o++] = 32;
    o = writeInt64(m.leaseBytes, out, o);
  }
  return o;
}

export function encodeDatabaseSize(m: DatabaseSize): Uint8Array {
  const out = allocateBytes(sizeDatabaseSize(m));
  writeDatabaseSize(m, out, 0);
  return out;
}

export interface PrefixSizesResponse {
  readonly prefixes: readonly PrefixSize[];
  readonly keyCount: number;
  readonly sizeBytes: number;
  readonly revision: number;
  readonly expanded: readonly PrefixSize[];
  readonly database: DatabaseSize | undefined;
}

export function createPrefixSizesResponse(partial: Partial<PrefixSizesResponse> = {}): PrefixSizesResponse {
  return {
    prefixes: partial.prefixes ?? [],
    keyCount: partial.keyCount ?? 0,
    sizeBytes: partial.sizeBytes ?? 0,
    revision: partial.revision ?? 0,
    expanded: partial.expanded ?? [],
    database: partial.database,
  };
}

/** Reads a message that ends at `end`. */
export function readPrefixSizesResponse(r: Reader, end: number): PrefixSizesResponse {
  const prefixes: PrefixSize[] = [];
  let keyCount = 0;
  let sizeBytes = 0;
  let revision = 0;
  const expanded: PrefixSize[] = [];
  let database: DatabaseSize | undefined;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        prefixes.push(readPrefixSize(r, r.open()));
        r.depth--;
        break;
      }
      case 16: {
        keyCount = r.int64();
        break;
      }
      case 24: {
        sizeBytes = r.int64();
        break;
      }
      case 32: {
        revision = r.int64();
        break;
      }
      case 42: {
        expanded.push(readPrefixSize(r, r.open()));
        r.depth--;
        break;
      }
      case 50: {
        database = readDatabaseSize(r, r.open());
        r.depth--;
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('PrefixSizesResponse: field beyond the end');
  return { prefixes, keyCount, sizeBytes, revision, expanded, database };
}

export function decodePrefixSizesResponse(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): PrefixSizesResponse {
  return readPrefixSizesResponse(new Reader(bytes, start, end), end);
}

export function sizePrefixSizesResponse(m: PrefixSizesResponse): number {
  let size = 0;
  for (const item of m.prefixes) {
    const inner = sizePrefixSize(item);
    size += 1 + sizeUint32(inner) + inner;
  }
  if (m.keyCount !== 0) size += 1 + sizeInt64(m.keyCount);
  if (m.sizeBytes !== 0) size += 1 + sizeInt64(m.sizeBytes);
  if (m.revision !== 0) size += 1 + sizeInt64(m.revision);
  for (const item of m.expanded) {
    const inner = sizePrefixSize(item);
    size += 1 + sizeUint32(inner) + inner;
  }
  if (m.database !== undefined) {
    const inner = sizeDatabaseSize(m.database);
    size += 1 + sizeUint32(inner) + inner;
  }
  return size;
}

export function writePrefixSizesResponse(m: PrefixSizesResponse, out: Uint8Array, offset: number): number {
  let o = offset;
  for (const item of m.prefixes) {
    out[o++] = 10;
    o = writeUint32(sizePrefixSize(item), out, o);
    o = writePrefixSize(item, out, o);
  }
  if (m.keyCount !== 0) {
    out[o++] = 16;
    o = writeInt64(m.keyCount, out, o);
  }
  if (m.sizeBytes !== 0) {
    out[o++] = 24;
    o = writeInt64(m.sizeBytes, out, o);
  }
  if (m.revision !== 0) {
    out[o++] = 32;
    o = writeInt64(m.revision, out, o);
  }
  for (const item of m.expanded) {
    out[o++] = 42;
    o = writeUint32(sizePrefixSize(item), out, o);
    o = writePrefixSize(item, out, o);
  }
  if (m.database !== undefined) {
    out[o++] = 50;
    o = writeUint32(sizeDatabaseSize(m.database), out, o);
    o = writeDatabaseSize(m.database, out, o);
  }
  return o;
}

export function encodePrefixSizesResponse(m: PrefixSizesResponse): Uint8Array {
  const out = allocateBytes(sizePrefixSizesResponse(m));
  writePrefixSizesResponse(m, out, 0);
  return out;
}

export interface KeyBytes {
  readonly key: Uint8Array;
  readonly requests: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
  readonly timeUs: number;
}

export function createKeyBytes(partial: Partial<KeyBytes> = {}): KeyBytes {
  return {
    key: partial.key ?? EMPTY_BYTES,
    requests: partial.requests ?? 0,
    receivedBytes: partial.receivedBytes ?? 0,
    sentBytes: partial.sentBytes ?? 0,
    timeUs: partial.timeUs ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readKeyBytes(r: Reader, end: number): KeyBytes {
  let key: Uint8Array = EMPTY_BYTES;
  let requests = 0;
  let receivedBytes = 0;
  let sentBytes = 0;
  let timeUs = 0;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        key = r.view();
        break;
      }
      case 16: {
        requests = r.int64();
        break;
      }
      case 24: {
        receivedBytes = r.int64();
        break;
      }
      case 32: {
        sentBytes = r.int64();
        break;
      }
      case 40: {
        timeUs = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('KeyBytes: field beyond the end');
  return { key, requests, receivedBytes, sentBytes, timeUs };
}

export function decodeKeyBytes(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): KeyBytes {
  return readKeyBytes(new Reader(bytes, start, end), end);
}

export function sizeKeyBytes(m: KeyBytes): number {
  let size = 0;
  if (m.key.length > 0) size += 1 + sizeBytes(m.key);
  if (m.requests !== 0) size += 1 + sizeInt64(m.requests);
  if (m.receivedBytes !== 0) size += 1 + sizeInt64(m.receivedBytes);
  if (m.sentBytes !== 0) size += 1 + sizeInt64(m.sentBytes);
  if (m.timeUs !== 0) size += 1 + sizeInt64(m.timeUs);
  return size;
}

export function writeKeyBytes(m: KeyBytes, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.key.length > 0) {
    out[o++] = 10;
    o = writeBytes(m.key, out, o);
  }
  if (m.requests !== 0) {
    out[o++] = 16;
    o = writeInt64(m.requests, out, o);
  }
  if (m.receivedBytes !== 0) {
    out[o++] = 24;
    o = writeInt64(m.receivedBytes, out, o);
  }
  if (m.sentBytes !== 0) {
    out[o++] = 32;
    o = writeInt64(m.sentBytes, out, o);
  }
  if (m.timeUs !== 0) {
    out[o++] = 40;
    o = writeInt64(m.timeUs, out, o);
  }
  return o;
}

export function encodeKeyBytes(m: KeyBytes): Uint8Array {
  const out = allocateBytes(sizeKeyBytes(m));
  writeKeyBytes(m, out, 0);
  return out;
}

export interface KeyBytesResponse {
  readonly keys: readonly KeyBytes[];
  readonly requests: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
  readonly timeUs: number;
  readonly prefixes: readonly KeyBytes[];
}

export function createKeyBytesResponse(partial: Partial<KeyBytesResponse> = {}): KeyBytesResponse {
  return {
    keys: partial.keys ?? [],
    requests: partial.requests ?? 0,
    receivedBytes: partial.receivedBytes ?? 0,
    sentBytes: partial.sentBytes ?? 0,
    timeUs: partial.timeUs ?? 0,
    prefixes: partial.prefixes ?? [],
  };
}

/** Reads a message that ends at `end`. */
export function readKeyBytesResponse(r: Reader, end: number): KeyBytesResponse {
  const keys: KeyBytes[] = [];
  let requests = 0;
  let receivedBytes = 0;
  let sentBytes = 0;
  let timeUs = 0;
  const prefixes: KeyBytes[] = [];
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        keys.push(readKeyBytes(r, r.open()));
        r.depth--;
        break;
      }
      case 16: {
        requests = r.int64();
        break;
      }
      case 24: {
        receivedBytes = r.int64();
        break;
      }
      case 32: {
        sentBytes = r.int64();
        break;
      }
      case 40: {
        timeUs = r.int64();
        break;
      }
      case 50: {
        prefixes.push(readKeyBytes(r, r.open()));
        r.depth--;
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('KeyBytesResponse: field beyond the end');
  return { keys, requests, receivedBytes, sentBytes, timeUs, prefixes };
}

export function decodeKeyBytesResponse(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): KeyBytesResponse {
  return readKeyBytesResponse(new Reader(bytes, start, end), end);
}

export function sizeKeyBytesResponse(m: KeyBytesResponse): number {
  let size = 0;
  for (const item of m.keys) {
    const inner = sizeKeyBytes(item);
    size += 1 + sizeUint32(inner) + inner;
  }
  if (m.requests !== 0) size += 1 + sizeInt64(m.requests);
  if (m.receivedBytes !== 0) size += 1 + sizeInt64(m.receivedBytes);
  if (m.sentBytes !== 0) size += 1 + sizeInt64(m.sentBytes);
  if (m.timeUs !== 0) size += 1 + sizeInt64(m.timeUs);
  for (const item of m.prefixes) {
    const inner = sizeKeyBytes(item);
    size += 1 + sizeUint32(inner) + inner;
  }
  return size;
}

export function writeKeyBytesResponse(m: KeyBytesResponse, out: Uint8Array, offset: number): number {
  let o = offset;
  for (const item of m.keys) {
    out[o++] = 10;
    o = writeUint32(sizeKeyBytes(item), out, o);
    o = writeKeyBytes(item, out, o);
  }
  if (m.requests !== 0) {
    out[o++] = 16;
    o = writeInt64(m.requests, out, o);
  }
  if (m.receivedBytes !== 0) {
    out[o++] = 24;
    o = writeInt64(m.receivedBytes, out, o);
  }
  if (m.sentBytes !== 0) {
    out[o++] = 32;
    o = writeInt64(m.sentBytes, out, o);
  }
  if (m.timeUs !== 0) {
    out[o++] = 40;
    o = writeInt64(m.timeUs, out, o);
  }
  for (const item of m.prefixes) {
    out[o++] = 50;
    o = writeUint32(sizeKeyBytes(item), out, o);
    o = writeKeyBytes(item, out, o);
  }
  return o;
}

export function encodeKeyBytesResponse(m: KeyBytesResponse): Uint8Array {
  const out = allocateBytes(sizeKeyBytesResponse(m));
  writeKeyBytesResponse(m, out, 0);
  return out;
}

export interface HistoryRequest {
  readonly prefix: Uint8Array;
  readonly separator: Uint8Array;
  readonly depth: number;
  readonly limit: number;
  readonly sortBy: string;
}

export function createHistoryRequest(partial: Partial<HistoryRequest> = {}): HistoryRequest {
  return {
    prefix: partial.prefix ?? EMPTY_BYTES,
    separator: partial.separator ?? EMPTY_BYTES,
    depth: partial.depth ?? 0,
    limit: partial.limit ?? 0,
    sortBy: partial.sortBy ?? '',
  };
}

/** Reads a message that ends at `end`. */
export function readHistoryRequest(r: Reader, end: number): HistoryRequest {
  let prefix: Uint8Array = EMPTY_BYTES;
  let separator: Uint8Array = EMPTY_BYTES;
  let depth = 0;
  let limit = 0;
  let sortBy = '';
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        prefix = r.view();
        break;
      }
      case 18: {
        separator = r.view();
        break;
      }
      case 24: {
        depth = r.int64();
        break;
      }
      case 32: {
        limit = r.int64();
        break;
      }
      case 42: {
        sortBy = r.string();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('HistoryRequest: field beyond the end');
  return { prefix, separator, depth, limit, sortBy };
}

export function decodeHistoryRequest(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): HistoryRequest {
  return readHistoryRequest(new Reader(bytes, start, end), end);
}

export function sizeHistoryRequest(m: HistoryRequest): number {
  let size = 0;
  if (m.prefix.length > 0) size += 1 + sizeBytes(m.prefix);
  if (m.separator.length > 0) size += 1 + sizeBytes(m.separator);
  if (m.depth !== 0) size += 1 + sizeInt64(m.depth);
  if (m.limit !== 0) size += 1 + sizeInt64(m.limit);
  if (m.sortBy !== '') size += 1 + sizeString(m.sortBy);
  return size;
}

export function writeHistoryRequest(m: HistoryRequest, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.prefix.length > 0) {
    out[o++] = 10;
    o = writeBytes(m.prefix, out, o);
  }
  if (m.separator.length > 0) {
    out[o++] = 18;
    o = writeBytes(m.separator, out, o);
  }
  if (m.depth !== 0) {
    out[o++] = 24;
    o = writeInt64(m.depth, out, o);
  }
  if (m.limit !== 0) {
    out[o++] = 32;
    o = writeInt64(m.limit, out, o);
  }
  if (m.sortBy !== '') {
    out[o++] = 42;
    o = writeString(m.sortBy, out, o);
  }
  return o;
}

export function encodeHistoryRequest(m: HistoryRequest): Uint8Array {
  const out = allocateBytes(sizeHistoryRequest(m));
  writeHistoryRequest(m, out, 0);
  return out;
}

export interface HistorySize {
  readonly name: Uint8Array;
  readonly sizeBytes: number;
  readonly revisions: number;
  readonly historyBytes: number;
}

export function createHistorySize(partial: Partial<HistorySize> = {}): HistorySize {
  return {
    name: partial.name ?? EMPTY_BYTES,
    sizeBytes: partial.sizeBytes ?? 0,
    revisions: partial.revisions ?? 0,
    historyBytes: partial.historyBytes ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readHistorySize(r: Reader, end: number): HistorySize {
  let name: Uint8Array = EMPTY_BYTES;
  let sizeBytes = 0;
  let revisions = 0;
  let historyBytes = 0;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        name = r.view();
        break;
      }
      case 16: {
        sizeBytes = r.int64();
        break;
      }
      case 24: {
        revisions = r.int64();
        break;
      }
      case 32: {
        historyBytes = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('HistorySize: field beyond the end');
  return { name, sizeBytes, revisions, historyBytes };
}

export function decodeHistorySize(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): HistorySize {
  return readHistorySize(new Reader(bytes, start, end), end);
}

export function sizeHistorySize(m: HistorySize): number {
  let size = 0;
  if (m.name.length > 0) size += 1 + sizeBytes(m.name);
  if (m.sizeBytes !== 0) size += 1 + sizeInt64(m.sizeBytes);
  if (m.revisions !== 0) size += 1 + sizeInt64(m.revisions);
  if (m.historyBytes !== 0) size += 1 + sizeInt64(m.historyBytes);
  return size;
}

export function writeHistorySize(m: HistorySize, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.name.length > 0) {
    out[o++] = 10;
    o = writeBytes(m.name, out, o);
  }
  if (m.sizeBytes !== 0) {
    out[o++] = 16;
    o = writeInt64(m.sizeBytes, out, o);
  }
  if (m.revisions !== 0) {
    out[o++] = 24;
    o = writeInt64(m.revisions, out, o);
  }
  if (m.historyBytes !== 0) {
    out[o++] = 32;
    o = writeInt64(m.historyBytes, out, o);
  }
  return o;
}

export function encodeHistorySize(m: HistorySize): Uint8Array {
  const out = allocateBytes(sizeHistorySize(m));
  writeHistorySize(m, out, 0);
  return out;
}

export interface HistoryResponse {
  readonly prefixes: readonly HistorySize[];
  readonly keys: readonly HistorySize[];
  readonly sizeBytes: number;
  readonly revisions: number;
  readonly historyBytes: number;
  readonly revision: number;
  readonly expanded: readonly HistorySize[];
  readonly database: DatabaseSize | undefined;
}

export function createHistoryResponse(partial: Partial<HistoryResponse> = {}): HistoryResponse {
  return {
    prefixes: partial.prefixes ?? [],
    keys: partial.keys ?? [],
    sizeBytes: partial.sizeBytes ?? 0,
    revisions: partial.revisions ?? 0,
    historyBytes: partial.historyBytes ?? 0,
    revision: partial.revision ?? 0,
    expanded: partial.expanded ?? [],
    database: partial.database,
  };
}

/** Reads a message that ends at `end`. */
export function readHistoryResponse(r: Reader, end: number): HistoryResponse {
  const prefixes: HistorySize[] = [];
  const keys: HistorySize[] = [];
  let sizeBytes = 0;
  let revisions = 0;
  let historyBytes = 0;
  let revision = 0;
  const expanded: HistorySize[] = [];
  let database: DatabaseSize | undefined;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        prefixes.push(readHistorySize(r, r.open()));
        r.depth--;
        break;
      }
      case 18: {
        keys.push(readHistorySize(r, r.open()));
        r.depth--;
        break;
      }
      case 24: {
        sizeBytes = r.int64();
        break;
      }
      case 32: {
        revisions = r.int64();
        break;
      }
      case 40: {
        historyBytes = r.int64();
        break;
      }
      case 48: {
        revision = r.int64();
        break;
      }
      case 58: {
        expanded.push(readHistorySize(r, r.open()));
        r.depth--;
        break;
      }
      case 66: {
        database = readDatabaseSize(r, r.open());
        r.depth--;
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('HistoryResponse: field beyond the end');
  return { prefixes, keys, sizeBytes, revisions, historyBytes, revision, expanded, database };
}

export function decodeHistoryResponse(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): HistoryResponse {
  return readHistoryResponse(new Reader(bytes, start, end), end);
}

export function sizeHistoryResponse(m: HistoryResponse): number {
  let size = 0;
  for (const item of m.prefixes) {
    const inner = sizeHistorySize(item);
    size += 1 + sizeUint32(inner) + inner;
  }
  for (const item of m.keys) {
    const inner = sizeHistorySize(item);
    size += 1 + sizeUint32(inner) + inner;
  }
  if (m.sizeBytes !== 0) size += 1 + sizeInt64(m.sizeBytes);
  if (m.revisions !== 0) size += 1 + sizeInt64(m.revisions);
  if (m.historyBytes !== 0) size += 1 + sizeInt64(m.historyBytes);
  if (m.revision !== 0) size += 1 + sizeInt64(m.revision);
  for (const item of m.expanded) {
    const inner = sizeHistorySize(item);
    size += 1 + sizeUint32(inner) + inner;
  }
  if (m.database !== undefined) {
    const inner = sizeDatabaseSize(m.database);
    size += 1 + sizeUint32(inner) + inner;
  }
  return size;
}

export function writeHistoryResponse(m: HistoryResponse, out: Uint8Array, offset: number): number {
  let o = offset;
  for (const item of m.prefixes) {
    out[o++] = 10;
    o = writeUint32(sizeHistorySize(item), out, o);
    o = writeHistorySize(item, out, o);
  }
  for (const item of m.keys) {
    out[o++] = 18;
    o = writeUint32(sizeHistorySize(item), out, o);
    o = writeHistorySize(item, out, o);
  }
  if (m.sizeBytes !== 0) {
    out[o++] = 24;
    o = writeInt64(m.sizeBytes, out, o);
  }
  if (m.revisions !== 0) {
    out[o++] = 32;
    o = writeInt64(m.revisions, out, o);
  }
  if (m.historyBytes !== 0) {
    out[o++] = 40;
    o = writeInt64(m.historyBytes, out, o);
  }
  if (m.revision !== 0) {
    out[o++] = 48;
    o = writeInt64(m.revision, out, o);
  }
  for (const item of m.expanded) {
    out[o++] = 58;
    o = writeUint32(sizeHistorySize(item), out, o);
    o = writeHistorySize(item, out, o);
  }
  if (m.database !== undefined) {
    out[o++] = 66;
    o = writeUint32(sizeDatabaseSize(m.database), out, o);
    o = writeDatabaseSize(m.database, out, o);
  }
  return o;
}

export function encodeHistoryResponse(m: HistoryResponse): Uint8Array {
  const out = allocateBytes(sizeHistoryResponse(m));
  writeHistoryResponse(m, out, 0);
  return out;
}

export interface ClientsRequest {
  readonly durationMs: number;
  readonly limit: number;
  readonly sortBy: string;
  readonly byPort: boolean;
}

export function createClientsRequest(partial: Partial<ClientsRequest> = {}): ClientsRequest {
  return {
    durationMs: partial.durationMs ?? 0,
    limit: partial.limit ?? 0,
    sortBy: partial.sortBy ?? '',
    byPort: partial.byPort ?? false,
  };
}

/** Reads a message that ends at `end`. */
export function readClientsRequest(r: Reader, end: number): ClientsRequest {
  let durationMs = 0;
  let limit = 0;
  let sortBy = '';
  let byPort = false;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        durationMs = r.int64();
        break;
      }
      case 16: {
        limit = r.int64();
        break;
      }
      case 26: {
        sortBy = r.string();
        break;
      }
      case 32: {
        byPort = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('ClientsRequest: field beyond the end');
  return { durationMs, limit, sortBy, byPort };
}

export function decodeClientsRequest(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): ClientsRequest {
  return readClientsRequest(new Reader(bytes, start, end), end);
}

export function sizeClientsRequest(m: ClientsRequest): number {
  let size = 0;
  if (m.durationMs !== 0) size += 1 + sizeInt64(m.durationMs);
  if (m.limit !== 0) size += 1 + sizeInt64(m.limit);
  if (m.sortBy !== '') size += 1 + sizeString(m.sortBy);
  if (m.byPort) size += 1 + 1;
  return size;
}

export function writeClientsRequest(m: ClientsRequest, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.durationMs !== 0) {
    out[o++] = 8;
    o = writeInt64(m.durationMs, out, o);
  }
  if (m.limit !== 0) {
    out[o++] = 16;
    o = writeInt64(m.limit, out, o);
  }
  if (m.sortBy !== '') {
    out[o++] = 26;
    o = writeString(m.sortBy, out, o);
  }
  if (m.byPort) {
    out[o++] = 32;
    out[o++] = m.byPort ? 1 : 0;
  }
  return o;
}

export function encodeClientsRequest(m: ClientsRequest): Uint8Array {
  const out = allocateBytes(sizeClientsRequest(m));
  writeClientsRequest(m, out, 0);
  return out;
}

export interface ClientLoad {
  readonly address: string;
  readonly certificate: string;
  readonly user: string;
  readonly requests: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
  readonly watchers: number;
  readonly timeUs: number;
  readonly leases: number;
  readonly leaseSeconds: number;
  readonly connections: number;
}

export function createClientLoad(partial: Partial<ClientLoad> = {}): ClientLoad {
  return {
    address: partial.address ?? '',
    certificate: partial.certificate ?? '',
    user: partial.user ?? '',
    requests: partial.requests ?? 0,
    receivedBytes: partial.receivedBytes ?? 0,
    sentBytes: partial.sentBytes ?? 0,
    watchers: partial.watchers ?? 0,
    timeUs: partial.timeUs ?? 0,
    leases: partial.leases ?? 0,
    leaseSeconds: partial.leaseSeconds ?? 0,
    connections: partial.connections ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readClientLoad(r: Reader, end: number): ClientLoad {
  let address = '';
  let certificate = '';
  let user = '';
  let requests = 0;
  let receivedBytes = 0;
  let sentBytes = 0;
  let watchers = 0;
  let timeUs = 0;
  let leases = 0;
  let leaseSeconds = 0;
  let connections = 0;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        address = r.string();
        break;
      }
      case 18: {
        certificate = r.string();
        break;
      }
      case 26: {
        user = r.string();
        break;
      }
      case 32: {
        requests = r.int64();
        break;
      }
      case 40: {
        receivedBytes = r.int64();
        break;
      }
      case 48: {
        sentBytes = r.int64();
        break;
      }
      case 56: {
        watchers = r.int64();
        break;
      }
      case 64: {
        timeUs = r.int64();
        break;
      }
      case 72: {
        leases = r.int64();
        break;
      }
      case 80: {
        leaseSeconds = r.int64();
        break;
      }
      case 88: {
        connections = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('ClientLoad: field beyond the end');
  return { address, certificate, user, requests, receivedBytes, sentBytes, watchers, timeUs, leases, leaseSeconds, connections };
}

export function decodeClientLoad(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): ClientLoad {
  return readClientLoad(new Reader(bytes, start, end), end);
}

export function sizeClientLoad(m: ClientLoad): number {
  let size = 0;
  if (m.address !== '') size += 1 + sizeString(m.address);
  if (m.certificate !== '') size += 1 + sizeString(m.certificate);
  if (m.user !== '') size += 1 + sizeString(m.user);
  if (m.requests !== 0) size += 1 + sizeInt64(m.requests);
  if (m.receivedBytes !== 0) size += 1 + sizeInt64(m.receivedBytes);
  if (m.sentBytes !== 0) size += 1 + sizeInt64(m.sentBytes);
  if (m.watchers !== 0) size += 1 + sizeInt64(m.watchers);
  if (m.timeUs !== 0) size += 1 + sizeInt64(m.timeUs);
  if (m.leases !== 0) size += 1 + sizeInt64(m.leases);
  if (m.leaseSeconds !== 0) size += 1 + sizeInt64(m.leaseSeconds);
  if (m.connections !== 0) size += 1 + sizeInt64(m.connections);
  return size;
}

export function writeClientLoad(m: ClientLoad, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.address !== '') {
    out[o++] = 10;
    o = writeString(m.address, out, o);
  }
  if (m.certificate !== '') {
    out[o++] = 18;
    o = writeString(m.certificate, out, o);
  }
  if (m.user !== '') {
    out[o++] = 26;
    o = writeString(m.user, out, o);
  }
  if (m.requests !== 0) {
    out[o++] = 32;
    o = writeInt64(m.requests, out, o);
  }
  if (m.receivedBytes !== 0) {
    out[o++] = 40;
    o = writeInt64(m.receivedBytes, out, o);
  }
  if (m.sentBytes !== 0) {
    out[o++] = 48;
    o = writeInt64(m.sentBytes, out, o);
  }
  if (m.watchers !== 0) {
    out[o++] = 56;
    o = writeInt64(m.watchers, out, o);
  }
  if (m.timeUs !== 0) {
    out[o++] = 64;
    o = writeInt64(m.timeUs, out, o);
  }
  if (m.leases !== 0) {
    out[o++] = 72;
    o = writeInt64(m.leases, out, o);
  }
  if (m.leaseSeconds !== 0) {
    out[o++] = 80;
    o = writeInt64(m.leaseSeconds, out, o);
  }
  if (m.connections !== 0) {
    out[o++] = 88;
    o = writeInt64(m.connections, out, o);
  }
  return o;
}

export function encodeClientLoad(m: ClientLoad): Uint8Array {
  const out = allocateBytes(sizeClientLoad(m));
  writeClientLoad(m, out, 0);
  return out;
}

export interface ClientsResponse {
  readonly clients: readonly ClientLoad[];
  readonly requests: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
  readonly watchers: number;
  readonly timeUs: number;
  readonly leases: number;
  readonly processorUs: number;
  readonly leaseSeconds: number;
  readonly connections: number;
}

export function createClientsResponse(partial: Partial<ClientsResponse> = {}): ClientsResponse {
  return {
    clients: partial.clients ?? [],
    requests: partial.requests ?? 0,
    receivedBytes: partial.receivedBytes ?? 0,
    sentBytes: partial.sentBytes ?? 0,
    watchers: partial.watchers ?? 0,
    timeUs: partial.timeUs ?? 0,
    leases: partial.leases ?? 0,
    processorUs: partial.processorUs ?? 0,
    leaseSeconds: partial.leaseSeconds ?? 0,
    connections: partial.connections ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readClientsResponse(r: Reader, end: number): ClientsResponse {
  const clients: ClientLoad[] = [];
  let requests = 0;
  let receivedBytes = 0;
  let sentBytes = 0;
  let watchers = 0;
  let timeUs = 0;
  let leases = 0;
  let processorUs = 0;
  let leaseSeconds = 0;
  let connections = 0;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        clients.push(readClientLoad(r, r.open()));
        r.depth--;
        break;
      }
      case 16: {
        requests = r.int64();
        break;
      }
      case 24: {
        receivedBytes = r.int64();
        break;
      }
      case 32: {
        sentBytes = r.int64();
        break;
      }
      case 40: {
        watchers = r.int64();
        break;
      }
      case 48: {
        timeUs = r.int64();
        break;
      }
      case 56: {
        leases = r.int64();
        break;
      }
      case 64: {
        processorUs = r.int64();
        break;
      }
      case 72: {
        leaseSeconds = r.int64();
        break;
      }
      case 80: {
        connections = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('ClientsResponse: field beyond the end');
  return { clients, requests, receivedBytes, sentBytes, watchers, timeUs, leases, processorUs, leaseSeconds, connections };
}

export function decodeClientsResponse(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): ClientsResponse {
  return readClientsResponse(new Reader(bytes, start, end), end);
}

export function sizeClientsResponse(m: ClientsResponse): number {
  let size = 0;
  for (const item of m.clients) {
    const inner = sizeClientLoad(item);
    size += 1 + sizeUint32(inner) + inner;
  }
  if (m.requests !== 0) size += 1 + sizeInt64(m.requests);
  if (m.receivedBytes !== 0) size += 1 + sizeInt64(m.receivedBytes);
  if (m.sentBytes !== 0) size += 1 + sizeInt64(m.sentBytes);
  if (m.watchers !== 0) size += 1 + sizeInt64(m.watchers);
  if (m.timeUs !== 0) size += 1 + sizeInt64(m.timeUs);
  if (m.leases !== 0) size += 1 + sizeInt64(m.leases);
  if (m.processorUs !== 0) size += 1 + sizeInt64(m.processorUs);
  if (m.leaseSeconds !== 0) size += 1 + sizeInt64(m.leaseSeconds);
  if (m.connections !== 0) size += 1 + sizeInt64(m.connections);
  return size;
}

export function writeClientsResponse(m: ClientsResponse, out: Uint8Array, offset: number): number {
  let o = offset;
  for (const item of m.clients) {
    out[o++] = 10;
    o = writeUint32(sizeClientLoad(item), out, o);
    o = writeClientLoad(item, out, o);
  }
  if (m.requests !== 0) {
    out[o++] = 16;
    o = writeInt64(m.requests, out, o);
  }
  if (m.receivedBytes !== 0) {
    out[o++] = 24;
    o = writeInt64(m.receivedBytes, out, o);
  }
  if (m.sentBytes !== 0) {
    out[o++] = 32;
    o = writeInt64(m.sentBytes, out, o);
  }
  if (m.watchers !== 0) {
    out[o++] = 40;
    o = writeInt64(m.watchers, out, o);
  }
  if (m.timeUs !== 0) {
    out[o++] = 48;
    o = writeInt64(m.timeUs, out, o);
  }
  if (m.leases !== 0) {
    out[o++] = 56;
    o = writeInt64(m.leases, out, o);
  }
  if (m.processorUs !== 0) {
    out[o++] = 64;
    o = writeInt64(m.processorUs, out, o);
  }
  if (m.leaseSeconds !== 0) {
    out[o++] = 72;
    o = writeInt64(m.leaseSeconds, out, o);
  }
  if (m.connections !== 0) {
    out[o++] = 80;
    o = writeInt64(m.connections, out, o);
  }
  return o;
}

export function encodeClientsResponse(m: ClientsResponse): Uint8Array {
  const out = allocateBytes(sizeClientsResponse(m));
  writeClientsResponse(m, out, 0);
  return out;
}
