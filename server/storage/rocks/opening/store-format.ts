// The data directory's format number, in the file FORMAT next to CURRENT. It is read before opening
// a store, because an older build would mistake newer data for corruption and repair it. Formats 1
// and 2 may lack the file; of these only 2 has a checksum in CURRENT (pointer.ts). Format 3 stores
// revisions in blocks (layout.ts).

import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { Logger } from '../../../../lib/base/logger.ts';
import { replaceFile } from '../../../../lib/process/durable-files.ts';

/** Increase this when a release writes data that the previous one would misread. */
export const STORE_FORMAT = 3;

const FORMAT = 'FORMAT';

/** Not a StoreOpenError, because the store is intact and no repair should be suggested. */
export class StoreFormatError extends Error {
  override readonly name: string = 'StoreFormatError';
}

/** `directory` is member/rocks. Changes nothing. Throws StoreFormatError. */
export function refuseNewerFormat(directory: string): void {
  const format = readFormat(directory);
  if (format === undefined || format <= STORE_FORMAT) return;
  throw new StoreFormatError(
    `${path.join(directory, FORMAT)} names store format ${format}, and this build supports formats up to ${STORE_FORMAT}: use a newer release of etcd-ts`,
  );
}

/**
 * The caller must have the store open. Failure is tolerated so that a member can start on a full
 * disk.
 */
export async function recordFormat(directory: string, logger: Logger): Promise<void> {
  if (readFormat(directory) === STORE_FORMAT) return;
  await replaceFile(path.join(directory, FORMAT), `${STORE_FORMAT}\n`).catch((error: unknown) =>
    logger.warn('failed to record the format of the store', { path: directory, error }),
  );
}

/**
 * Returns undefined if there is no number. Directory problems are reported when the store is
 * opened.
 */
function readFormat(directory: string): number | undefined {
  try {
    const file = path.join(directory, FORMAT);
    // Reading a named pipe would wait for ever.
    const digits = /^\d+/.exec(statSync(file).isFile() ? readFileSync(file, 'utf8') : '')?.[0];
    return digits === undefined ? undefined : Number(digits);
  } catch {
    return undefined;
  }
}
