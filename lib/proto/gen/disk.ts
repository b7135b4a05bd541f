// Made by scripts/gen-proto.ts from lib/proto/disk.proto. Do not edit: change the source and run
// `npm run gen:proto`.
import { allocateBytes } from '../../base/slab.ts';
import { DecodeError, Reader } from '../reader.ts';
import {
  sizeInt64,
  sizeString,
  sizeUint32,
  writeInt64,
  writeString,
  writeUint32,
} from '../writer.ts';

export type DiskStatusRequest = Readonly<Record<string, never>>;

export function createDiskStatusRequest(partial: Partial<DiskStatusRequest> = {}): DiskStatusRequest {
  return partial as DiskStatusRequest;
}

/** Reads a message that ends at `end`. */
export function readDiskStatusRequest(r: Reader, end: number): DiskStatusRequest {
  while (r.pos < end) {
    const tag = r.tag();
    r.skip(tag);
  }
  if (r.pos !== end) throw new DecodeError('DiskStatusRequest: field beyond the end');
  return {};
}

export function decodeDiskStatusRequest(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): DiskStatusRequest {
  return readDiskStatusRequest(new Reader(bytes, start, end), end);
}

export function sizeDiskStatusRequest(_m: DiskStatusRequest): number {
  return 0;
}

export function writeDiskStatusRequest(_m: DiskStatusRequest, _out: Uint8Array, offset: number): number {
  return offset;
}

export function encodeDiskStatusRequest(m: DiskStatusRequest): Uint8Array {
  const out = allocateBytes(sizeDiskStatusRequest(m));
  writeDiskStatusRequest(m, out, 0);
  return out;
}

export interface DiskStatusResponse {
  readonly stalledMs: number;
  readonly damage: string;
  readonly advice: string;
  readonly lastScrubMs: number;
  readonly lastRepairMs: number;
  readonly lastRepaired: string;
  readonly fitness: string;
}

export function createDiskStatusResponse(partial: Partial<DiskStatusResponse> = {}): DiskStatusResponse {
  return {
    stalledMs: partial.stalledMs ?? 0,
    damage: partial.damage ?? '',
    advice: partial.advice ?? '',
    lastScrubMs: partial.lastScrubMs ?? 0,
    lastRepairMs: partial.lastRepairMs ?? 0,
    lastRepaired: partial.lastRepaired ?? '',
    fitness: partial.fitness ?? '',
  };
}

/** Reads a message that ends at `end`. */
export function readDiskStatusResponse(r: Reader, end: number): DiskStatusResponse {
  let stalledMs = 0;
  let damage = '';
  let advice = '';
  let lastScrubMs = 0;
  let lastRepairMs = 0;
  let lastRepaired = '';
  let fitness = '';
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        stalledMs = r.int64();
        break;
      }
      case 18: {
        damage = r.string();
        break;
      }
      case 26: {
        advice = r.string();
        break;
      }
      case 32: {
        lastScrubMs = r.int64();
        break;
      }
      case 40: {
        lastRepairMs = r.int64();
        break;
      }
      case 50: {
        lastRepaired = r.string();
        break;
      }
      case 58: {
        fitness = r.string();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('DiskStatusResponse: field beyond the end');
  return { stalledMs, damage, advice, lastScrubMs, lastRepairMs, lastRepaired, fitness };
}

export function decodeDiskStatusResponse(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): DiskStatusResponse {
  return readDiskStatusResponse(new Reader(bytes, start, end), end);
}

export function sizeDiskStatusResponse(m: DiskStatusResponse): number {
  let size = 0;
  if (m.stalledMs !== 0) size += 1 + sizeInt64(m.stalledMs);
  if (m.damage !== '') size += 1 + sizeString(m.damage);
  if (m.advice !== '') size += 1 + sizeString(m.advice);
  if (m.lastScrubMs !== 0) size += 1 + sizeInt64(m.lastScrubMs);
  if (m.lastRepairMs !== 0) size += 1 + sizeInt64(m.lastRepairMs);
  if (m.lastRepaired !== '') size += 1 + sizeString(m.lastRepaired);
  if (m.fitness !== '') size += 1 + sizeString(m.fitness);
  return size;
}

export function writeDiskStatusResponse(m: DiskStatusResponse, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.stalledMs !== 0) {
    out[o++] = 8;
    o = writeInt64(m.stalledMs, out, o);
  }
  if (m.damage !== '') {
    out[o++] = 18;
    o = writeString(m.damage, out, o);
  }
  if (m.advice !== '') {
    out[o++] = 26;
    o = writeString(m.advice, out, o);
  }
  if (m.lastScrubMs !== 0) {
    out[o++] = 32;
    o = writeInt64(m.lastScrubMs, out, o);
  }
  if (m.lastRepairMs !== 0) {
    out[o++] = 40;
    o = writeInt64(m.lastRepairMs, out, o);
  }
  if (m.lastRepaired !== '') {
    out[o++] = 50;
    o = writeString(m.lastRepaired, out, o);
  }
  if (m.fitness !== '') {
    out[o++] = 58;
    o = writeString(m.fitness, out, o);
  }
  return o;
}

export function encodeDiskStatusResponse(m: DiskStatusResponse): Uint8Array {
  const out = allocateBytes(sizeDiskStatusResponse(m));
  writeDiskStatusResponse(m, out, 0);
  return out;
}

export type ScrubRequest = Readonly<Record<string, never>>;

export function createScrubRequest(partial: Partial<ScrubRequest> = {}): ScrubRequest {
  return partial as ScrubRequest;
}

/** Reads a message that ends at `end`. */
export function readScrubRequest(r: Reader, end: number): ScrubRequest {
  while (r.pos < end) {
    const tag = r.tag();
    r.skip(tag);
  }
  if (r.pos !== end) throw new DecodeError('ScrubRequest: field beyond the end');
  return {};
}

export function decodeScrubRequest(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): ScrubRequest {
  return readScrubRequest(new Reader(bytes, start, end), end);
}

export function sizeScrubRequest(_m: ScrubRequest): number {
  return 0;
}

export function writeScrubRequest(_m: ScrubRequest, _out: Uint8Array, offset: number): number {
  return offset;
}

export function encodeScrubRequest(m: ScrubRequest): Uint8Array {
  const out = allocateBytes(sizeScrubRequest(m));
  writeScrubRequest(m, out, 0);
  return out;
}

export interface ScrubFinding {
  readonly damage: string;
  readonly repaired: boolean;
}

export function createScrubFinding(partial: Partial<ScrubFinding> = {}): ScrubFinding {
  return {
    damage: partial.damage ?? '',
    repaired: partial.repaired ?? false,
  };
}

/** Reads a message that ends at `end`. */
export function readScrubFinding(r: Reader, end: number): ScrubFinding {
  let damage = '';
  let repaired = false;
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        damage = r.string();
        break;
      }
      case 16: {
        repaired = r.bool();
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('ScrubFinding: field beyond the end');
  return { damage, repaired };
}

export function decodeScrubFinding(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): ScrubFinding {
  return readScrubFinding(new Reader(bytes, start, end), end);
}

export function sizeScrubFinding(m: ScrubFinding): number {
  let size = 0;
  if (m.damage !== '') size += 1 + sizeString(m.damage);
  if (m.repaired) size += 1 + 1;
  return size;
}

export function writeScrubFinding(m: ScrubFinding, out: Uint8Array, offset: number): number {
  let o = offset;
  if (m.damage !== '') {
    out[o++] = 10;
    o = writeString(m.damage, out, o);
  }
  if (m.repaired) {
    out[o++] = 16;
    out[o++] = m.repaired ? 1 : 0;
  }
  return o;
}

export function encodeScrubFinding(m: ScrubFinding): Uint8Array {
  const out = allocateBytes(sizeScrubFinding(m));
  writeScrubFinding(m, out, 0);
  return out;
}

export interface ScrubResponse {
  readonly findings: readonly ScrubFinding[];
}

export function createScrubResponse(partial: Partial<ScrubResponse> = {}): ScrubResponse {
  return {
    findings: partial.findings ?? [],
  };
}

/** Reads a message that ends at `end`. */
export function readScrubResponse(r: Reader, end: number): ScrubResponse {
  const findings: ScrubFinding[] = [];
  while (r.pos < end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        findings.push(readScrubFinding(r, r.open()));
        r.depth--;
        break;
      }
      default:
        r.skip(tag);
    }
  }
  if (r.pos !== end) throw new DecodeError('ScrubResponse: field beyond the end');
  return { findings };
}

export function decodeScrubResponse(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): ScrubResponse {
  return readScrubResponse(new Reader(bytes, start, end), end);
}

export function sizeScrubResponse(m: ScrubResponse): number {
  let size = 0;
  for (const item of m.findings) {
    const inner = sizeScrubFinding(item);
    size += 1 + sizeUint32(inner) + inner;
  }
  return size;
}

export function writeScrubResponse(m: ScrubResponse, out: Uint8Array, offset: number): number {
  let o = offset;
  for (const item of m.findings) {
    out[o++] = 10;
    o = writeUint32(sizeScrubFinding(item), out, o);
    o = writeScrubFinding(item, out, o);
  }
  return o;
}

export function encodeScrubResponse(m: ScrubResponse): Uint8Array {
  const out = allocateBytes(sizeScrubResponse(m));
  writeScrubResponse(m, out, 0);
  return out;
}
