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
