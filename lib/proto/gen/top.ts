// Made by scripts/gen-proto.ts from lib/proto/top.proto. Do not edit: change the source and run
// `npm run gen:proto`.
import { EMPTY_BYTES } from '../../base/bytes.ts';
import { allocateBytes } from '../../base/slab.ts';
import { DecodeError, Reader } from '../reader.ts';
import {
  sizeBytes,
  sizeInt64,
  sizeUint32,
  writeBytes,
  writeInt64,
  writeUint32,
} from '../writer.ts';

export interface HotKeysRequest {
  readonly prefix: Uint8Array;
  readonly durationMs: number;
  readonly limit: number;
}

export function createHotKeysRequest(partial: Partial<HotKeysRequest> = {}): HotKeysRequest {
  return {
    prefix: partial.prefix ?? EMPTY_BYTES,
    durationMs: partial.durationMs ?? 0,
    limit: partial.limit ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readHotKeysRequest(r: Reader, end: number): HotKeysRequest {
  let prefix: Uint8Array = EMPTY_BYTES;
  let durationMs = 0;
  let limit = 0;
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
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('HotKeysRequest: field beyond the end');
  return { prefix, durationMs, limit };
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

export interface PrefixSizesResponse {
  readonly prefixes: readonly PrefixSize[];
  readonly keyCount: number;
  readonly sizeBytes: number;
  readonly revision: number;
}

export function createPrefixSizesResponse(partial: Partial<PrefixSizesResponse> = {}): PrefixSizesResponse {
  return {
    prefixes: partial.prefixes ?? [],
    keyCount: partial.keyCount ?? 0,
    sizeBytes: partial.sizeBytes ?? 0,
    revision: partial.revision ?? 0,
  };
}

/** Reads a message that ends at `end`. */
export function readPrefixSizesResponse(r: Reader, end: number): PrefixSizesResponse {
  const prefixes: PrefixSize[] = [];
  let keyCount = 0;
  let sizeBytes = 0;
  let revision = 0;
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
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('PrefixSizesResponse: field beyond the end');
  return { prefixes, keyCount, sizeBytes, revision };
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
  return o;
}

export function encodePrefixSizesResponse(m: PrefixSizesResponse): Uint8Array {
  const out = allocateBytes(sizePrefixSizesResponse(m));
  writePrefixSizesResponse(m, out, 0);
  return out;
}
