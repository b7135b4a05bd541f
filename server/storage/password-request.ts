// The file in which `etcdutl reset-password` leaves a new password for the member's next start.
// Only someone who can write to the data directory can make one.

import { readFileSync } from 'node:fs';
import type { PasswordRequest } from '../../lib/base/password-request.ts';
import { removeSync, replaceFileSync } from '../../lib/process/durable-files.ts';
import type { DataPaths } from './data-dir.ts';

/** The directory keeps others out, and the member may run as another user than the tool. */
const FILE_MODE = 0o644;

export const passwordRequestPath = ({ member }: DataPaths): string => `${member}/PASSWORD`;

export function writePasswordRequest(paths: DataPaths, request: PasswordRequest): void {
  replaceFileSync(passwordRequestPath(paths), JSON.stringify(request), FILE_MODE);
}

/** Deletes the file, so that it can never undo a later change. Throws if it is malformed. */
export function takePasswordRequest(paths: DataPaths): PasswordRequest | undefined {
  let text: string;
  try {
    text = readFileSync(passwordRequestPath(paths), 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw error;
  }
  removeSync(passwordRequestPath(paths));
  const { user, hash, createdMs }: Partial<Record<string, unknown>> = JSON.parse(text);
  if (typeof user === 'string' && typeof hash === 'string' && typeof createdMs === 'number') {
    return { user, hash, createdMs };
  }
  throw new Error(`${passwordRequestPath(paths)} is malformed`);
}
