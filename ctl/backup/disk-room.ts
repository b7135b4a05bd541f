// Owns refusing what would not fit, before anything is written: a full disk stops a member.
import { statfs } from 'node:fs/promises';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { makeDirectories } from '../../lib/process/files.ts';
import { humanSize } from '../print/go-text.ts';

/** Makes the directory where it is missing. Throws ExitError when less than `bytes` are free. */
export async function checkRoom(directory: string, bytes: number): Promise<void> {
  await makeDirectories(directory);
  const { bavail, bsize } = await statfs(directory);
  if (bavail * bsize >= bytes) return;
  const [free, needed] = [humanSize(bavail * bsize), humanSize(bytes)];
  throw new ExitError(Exit.io, `${directory} has ${free} free, and ${needed} are needed`);
}
