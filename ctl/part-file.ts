// The temporary file for a snapshot in progress. It is opened first, so that an unwritable target
// fails before any work is done.
import { type FileHandle, open, stat } from 'node:fs/promises';
import { messageOf } from '../lib/base/message-of.ts';
import { ExitError } from '../lib/command-line/exit-error.ts';

/** Only its owner may read it: it holds every key. */
const FILE_MODE = 0o600;

export interface PartFile {
  readonly path: string;
  readonly handle: FileHandle;
}

/** Creates `target`.part, which the caller renames or removes. Throws ExitError with `exitCode`. */
export async function openPartFile(target: string, exitCode: number): Promise<PartFile> {
  const found = await stat(target).catch(() => undefined);
  if (found?.isDirectory() === true) {
    throw new ExitError(exitCode, `could not open ${target} (is a directory)`);
  }
  const path = `${target}.part`;
  try {
    return { path, handle: await open(path, 'w', FILE_MODE) };
  } catch (cause) {
    throw new ExitError(exitCode, `could not open ${path} (${messageOf(cause)})`, { cause });
  }
}
