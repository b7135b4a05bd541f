// The files of a generation as one stream, in which a member sends its store to another:
//
//   magic, 16 bytes
//   for each file: its name, padded with zeros to 24 bytes | its size, 8 bytes, big endian | bytes
//   a head without a name
//
// There is no checksum: RocksDB's files have their own, and the receiver verifies all of them.

import { open, rm } from 'node:fs/promises';
import path from 'node:path';
import { assert } from '../../../../lib/base/assert.ts';
import { EMPTY_BYTES, equalBytes, utf8Bytes } from '../../../../lib/base/bytes.ts';
import { syncDirectory } from '../../../../lib/process/durable-files.ts';
import { RECEIVED_SYNC_BYTES } from '../../limits.ts';
import { GenerationBuildError } from '../errors.ts';
import { COMPRESSED_FILE } from '../limits.ts';
import { roomCheck } from '../room-check.ts';

const MAGIC = utf8Bytes('etcd-ts files 1\n');
const NAME_BYTES = 24;
const HEAD_BYTES = NAME_BYTES + 8;
const SENT_NAME = /^(?:CURRENT|MANIFEST-[0-9]+|[0-9]+\.(?:log|sst))$/;

/** The file may have grown since; only this much of it is sent. */
export interface SentFile {
  readonly name: string;
  readonly sizeBytes: number;
}

export function isSentName(name: string): boolean {
  return SENT_NAME.test(name) || name === COMPRESSED_FILE;
}

export function isFileStream(head: Uint8Array): boolean {
  return equalBytes(head.subarray(0, MAGIC.length), MAGIC);
}

export function streamBytesOf(files: readonly SentFile[]): number {
  const contentBytes = files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  return MAGIC.length + HEAD_BYTES * (files.length + 1) + contentBytes;
}

/** Removes each file once it is read. A piece is valid until the next one is asked for. */
export async function* sendFiles(
  directory: string,
  files: readonly SentFile[],
  pieceBytes: number,
): AsyncGenerator<Uint8Array, void, void> {
  const piece = new Uint8Array(pieceBytes);
  yield MAGIC;
  for (const { name, sizeBytes } of files) {
    yield headOf(name, sizeBytes);
    await using file = await open(path.join(directory, name), 'r');
    for (let at = 0; at < sizeBytes;) {
      const { bytesRead } = await file.read(piece, 0, Math.min(pieceBytes, sizeBytes - at), at);
      if (bytesRead === 0) throw new Error(`${name} ends after ${at} of ${sizeBytes} bytes`);
      at += bytesRead;
      yield piece.subarray(0, bytesRead);
    }
    await rm(path.join(directory, name));
  }
  yield headOf('', 0);
}

function headOf(name: string, sizeBytes: number): Uint8Array {
  assert(name.length <= NAME_BYTES, `the name ${name} would be cut off`);
  const head = Buffer.alloc(HEAD_BYTES);
  head.write(name, 0, NAME_BYTES, 'latin1');
  head.writeBigUInt64BE(BigInt(sizeBytes), NAME_BYTES);
  return head;
}

/** Writes the files durably into an empty directory, and returns the size of the stream. */
export async function receiveFiles(
  body: AsyncIterable<Uint8Array>,
  directory: string,
  signal: AbortSignal,
): Promise<number> {
  const input = new Input(body, signal);
  const checkRoom = roomCheck(directory, 'the received store does not fit');
  const files: SentFile[] = [];
  await input.exactly(MAGIC.length);
  for (;;) {
    const head = await input.exactly(HEAD_BYTES);
    const name = head.toString('latin1', 0, NAME_BYTES).replace(/\0+$/, '');
    if (name === '') break;
    if (!isSentName(name)) throw new GenerationBuildError(`a file named ${JSON.stringify(name)}`);
    const sizeBytes = Number(head.readBigUInt64BE(NAME_BYTES));
    await receiveFile(input, path.join(directory, name), sizeBytes, checkRoom);
    files.push({ name, sizeBytes });
  }
  await input.end();
  await syncDirectory(directory);
  return streamBytesOf(files);
}

async function receiveFile(
  input: Input,
  name: string,
  sizeBytes: number,
  checkRoom: () => void,
): Promise<void> {
  const file = await open(name, 'wx', 0o600);
  try {
    let syncedBytes = 0;
    for (let at = 0; at < sizeBytes;) {
      const piece = await input.upTo(sizeBytes - at);
      await file.writeFile(piece);
      at += piece.length;
      if (at - syncedBytes < RECEIVED_SYNC_BYTES) continue;
      syncedBytes = at;
      await file.datasync();
      checkRoom();
    }
    await file.sync();
    checkRoom();
  } finally {
    await file.close();
  }
}

class Input {
  readonly #chunks: AsyncIterator<Uint8Array>;
  readonly #signal: AbortSignal;
  #rest: Uint8Array = EMPTY_BYTES;

  constructor(body: AsyncIterable<Uint8Array>, signal: AbortSignal) {
    this.#chunks = body[Symbol.asyncIterator]();
    this.#signal = signal;
  }

  /** At least one byte. They are valid until the next call. */
  async upTo(sizeBytes: number): Promise<Uint8Array> {
    if (!(await this.#hasMore())) throw new GenerationBuildError('the files are cut off');
    const piece = this.#rest.subarray(0, Math.min(sizeBytes, this.#rest.length));
    this.#rest = this.#rest.subarray(piece.length);
    return piece;
  }

  async exactly(sizeBytes: number): Promise<Buffer> {
    const bytes = Buffer.alloc(sizeBytes);
    for (let at = 0; at < sizeBytes;) {
      const piece = await this.upTo(sizeBytes - at);
      bytes.set(piece, at);
      at += piece.length;
    }
    return bytes;
  }

  async end(): Promise<void> {
    if (await this.#hasMore()) throw new GenerationBuildError('bytes follow the last file');
  }

  async #hasMore(): Promise<boolean> {
    while (this.#rest.length === 0) {
      const next = await this.#chunks.next();
      this.#signal.throwIfAborted();
      if (next.done === true) return false;
      this.#rest = next.value;
    }
    return true;
  }
}
