// The store's CURRENT file, which names the live generation: 16 hex digits and their checksum.
// Without the checksum, one flipped bit could name another generation. Older versions wrote only
// the digits.
//
//   0000000000000002 crc32 6f1b2a90

import { readFile, stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { crc32 } from 'node:zlib';
import { replaceFile } from '../../../../lib/process/durable-files.ts';

/** A received file up to this size is a pointer to a generation, not a database. */
const POINTER_BYTES_MAX = 64;

export const GENERATION_NAME: RegExp = /^[0-9a-f]{16}$/;

const POINTER = /^([0-9a-f]{16}) crc32 ([0-9a-f]{8})\n$/;
const OLD_POINTER = /^([0-9a-f]{16})\n$/;

export interface Pointer {
  readonly generation: number;
  /** False for a pointer without a checksum, which may be silently corrupt. */
  readonly isChecked: boolean;
}

export async function writePointer(file: string, generation: number): Promise<void> {
  const name = generationName(generation);
  await replaceFile(file, `${name} crc32 ${hexCrc(name)}\n`);
}

/** Returns undefined if the text is not a valid pointer. */
export function parsePointer(text: string): Pointer | undefined {
  const [, name = '', crc] = POINTER.exec(text) ?? OLD_POINTER.exec(text) ?? [];
  const generation = Number.parseInt(name, 16);
  if (!Number.isSafeInteger(generation)) return undefined;
  if (crc !== undefined && crc !== hexCrc(name)) return undefined;
  return { generation, isChecked: crc !== undefined };
}

/** The generation that a received file names; undefined when the file is a database itself. */
export async function readReceivedPointer(file: string): Promise<number | undefined> {
  if ((await stat(file)).size > POINTER_BYTES_MAX) return undefined;
  return parsePointer(await readFile(file, 'latin1'))?.generation;
}

export function generationNumber(directory: string): number {
  return Number.parseInt(basename(directory), 16);
}

export function generationName(generation: number): string {
  return generation.toString(16).padStart(16, '0');
}

export function hexCrc(text: string): string {
  return crc32(text).toString(16).padStart(8, '0');
}
