// Checks for free space before anything is written, because a full disk stops a member.

import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { freeBytesOf } from '../../lib/process/disk-space.ts';
import { makeDirectories } from '../../lib/process/durable-files.ts';
import { humanSize } from '../print/go-text.ts';

/** Makes the directory where it is missing. Throws ExitError when less than `bytes` are free. */
export async function checkRoom(directory: string, bytes: number): Promise<void> {
  await makeDirectories(directory);
  const freeBytes = await freeBytesOf(directory);
  if (freeBytes >= bytes) return;
  const [free, needed] = [humanSize(freeBytes), humanSize(bytes)];
  throw new ExitError(Exit.io, `${directory} has ${free} free, and ${needed} are needed`);
}

/**
 * Passes on a stream that is being unpacked into a directory, and whose size is known only at its
 * end. Throws ExitError as soon as `ratio` times that size would not fit.
 */
export async function* withinRoom(
  directory: string,
  ratio: number,
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const freeBytes = await freeBytesOf(directory);
  let sizeBytes = 0;
  for await (const chunk of chunks) {
    sizeBytes += chunk.length;
    if (ratio * sizeBytes > freeBytes) {
      const message = `${directory} has ${humanSize(freeBytes)} free, and the unpacked snapshot needs more`;
      throw new ExitError(Exit.io, message);
    }
    yield chunk;
  }
}
