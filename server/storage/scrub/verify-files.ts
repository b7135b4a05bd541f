// Verifies the files that are read only at startup: WAL segments, and RocksDB's logs, manifest and
// pointers. Each check returns the problem, or undefined.

import { existsSync } from 'node:fs';
import { open, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { NODE_FILE_SYSTEM } from '../node-file-system.ts';
import { parsePointer } from '../rocks/generations/pointer.ts';
import { RecordLog } from '../rocks/opening/record-log.ts';
import { decodeSnapFile, SnapError } from '../snap/snap-file.ts';
import { RecordType } from '../wal/record-encoder.ts';
import { RecordReader, type RecordReaderOptions } from '../wal/record-reader.ts';
import { WalError } from '../wal/wal-error.ts';

/** Bytes of a file verified in one turn of the event loop: a millisecond or two. */
const SCRUB_SLICE_BYTES = 256 * 1024;

/** Read ahead on the thread pool. The readers on the event loop take up to 1 MiB at once. */
const SCRUB_AHEAD_BYTES = 3 * 1024 * 1024;

/** Yields the offset reached, and returns the problem, if any. */
type FileSteps = Generator<number, string | undefined>;

/** Runs the steps in slices. The thread pool reads ahead, so they find the page cache filled. */
export async function verifyInSlices(
  file: string,
  steps: FileSteps,
  pause: () => Promise<void>,
): Promise<string | undefined> {
  const handle = await open(file, 'r');
  const scratch = new Uint8Array(SCRUB_SLICE_BYTES);
  try {
    for (let offset = 0, ahead = 0; ; await pause()) {
      for (; ahead < offset + SCRUB_AHEAD_BYTES; ahead += scratch.length) {
        await handle.read(scratch, 0, scratch.length, ahead);
      }
      for (const end = offset + SCRUB_SLICE_BYTES; offset < end;) {
        const step = steps.next();
        if (step.done === true) return step.value;
        offset = step.value;
      }
    }
  } finally {
    steps.return(undefined);
    await handle.close();
  }
}

/** `end`: the bytes written to the open segment, or the path of the segment that follows. */
export function* verifySegment(path: string, end: number | string): FileSteps {
  using file = NODE_FILE_SYSTEM.open(path, 'read');
  const sizeBytes = (): number => (typeof end === 'number' ? end : file.sizeBytes());
  const types: readonly number[] = Object.values(RecordType);
  try {
    const reader = new RecordReader({ path, sizeBytes, read: file.read.bind(file) }, WHOLE_SEGMENT);
    while (reader.next() === 'record') {
      // The checksum does not cover the type.
      if (!types.includes(reader.type)) return `unknown record before offset ${reader.offset}`;
      yield reader.offset;
    }
    const isWhole =
      typeof end === 'number' ? reader.offset === end : reader.crc === firstCrcOf(end);
    return isWhole ? undefined : `records are missing after offset ${reader.offset}`;
  } catch (error) {
    if (error instanceof WalError) return error.message;
    throw error;
  }
}

const WHOLE_SEGMENT: RecordReaderOptions = { crc: 0, isLast: false, checked: true };

/** A segment begins with the running checksum of all before it. */
function firstCrcOf(path: string): number {
  using file = NODE_FILE_SYSTEM.open(path, 'read');
  const reader = new RecordReader(file, WHOLE_SEGMENT);
  reader.next();
  return reader.crc;
}

/** A log or manifest of RocksDB. Its end may be torn, since it is being written. */
export function* verifyRecordLog(path: string): FileSteps {
  using log = new RecordLog(path, 0);
  while (log.next() !== undefined) yield log.goodBytes;
  return log.end === 'damaged' ? `checksum mismatch after offset ${log.goodBytes}` : undefined;
}

/** Our file CURRENT, which names a generation, or RocksDB's, which names a manifest. */
export async function verifyPointer(path: string): Promise<string | undefined> {
  const text = await readFile(path, 'latin1');
  if (parsePointer(text) !== undefined) return undefined;
  const isValid = /^MANIFEST-\d+\n$/.test(text) && existsSync(join(dirname(path), text.trim()));
  return isValid ? undefined : 'invalid content';
}

export async function verifySnapFile(path: string): Promise<string | undefined> {
  try {
    decodeSnapFile(await readFile(path));
    return undefined;
  } catch (error) {
    if (error instanceof SnapError) return error.message;
    throw error;
  }
}
