// The format number of a data directory, in the file FORMAT beside CURRENT. Whatever opens a store
// reads it first: an older build would take what a newer one wrote for damage, and repair it.
// Formats 1 and 2 may lack the file; only 2 has a checksum in CURRENT (pointer.ts). Format 3
// stores revisions in blocks (layout.ts).
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { Logger } from '../../../../lib/base/logger.ts';
import { replaceFile } from '../files.ts';

/** Raise it when a release writes what the one before would misread. */
export const STORE_FORMAT = 3;

const FORMAT = 'FORMAT';

/** No StoreOpenError: nothing is wrong with the store, and no repair must be advised. */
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

/** For the owner of the open store. A member on a full disk starts without it. */
export async function recordFormat(directory: string, logger: Logger): Promise<void> {
  if (readFormat(directory) === STORE_FORMAT) return;
  await replaceFile(path.join(directory, FORMAT), `${STORE_FORMAT}\n`).catch((error: unknown) =>
    logger.warn('failed to record the format of the store', { path: directory, error }),
  );
}

/** Undefined without a number. What is wrong with the directory is reported by who opens it. */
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
