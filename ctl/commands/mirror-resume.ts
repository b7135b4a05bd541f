// The resume file of make-mirror, which holds the last fully mirrored revision. Changes that were
// copied but not recorded are copied again, which is harmless. Not in etcd.
import { renameSync, writeFileSync } from 'node:fs';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { readTextFile } from '../../lib/process/text-file.ts';
import { errorText } from '../failure.ts';

/** 0 when nothing was copied yet. Throws ExitError. */
export function readResumed(path: string): number {
  if (path === '') return 0;
  let text: string;
  try {
    text = readTextFile(path).trim();
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return 0;
    throw new ExitError(Exit.io, errorText(error), { cause: error });
  }
  const revision = Number(text);
  if (/^\d+$/.test(text) && Number.isSafeInteger(revision)) return revision;
  throw new ExitError(Exit.invalidInput, `${path} does not hold a revision`);
}

/** Replaces the file atomically. */
export function writeResumed(path: string, revision: number): void {
  if (path === '') return;
  writeFileSync(`${path}.part`, `${revision}\n`);
  renameSync(`${path}.part`, path);
}
