// The compaction marks in the "meta" bucket, which have the form of revision keys.

import { hasRevisionForm, mainOf, RevisionKeyScratch } from '../../lib/base/revision-key.ts';
import { CorruptRecordError } from './key-value.ts';

/** The 17 bytes of {main, 0}. */
export function encodeMainRevision(main: number): Uint8Array {
  return new RevisionKeyScratch().encode(main, 0, false);
}

/** Decodes a stored main revision. Throws CorruptRecordError on invalid bytes. */
export function decodeMainRevision(bytes: Uint8Array): number {
  if (!hasRevisionForm(bytes)) {
    throw new CorruptRecordError(`stored revision has ${bytes.length} bytes`);
  }
  const main = mainOf(bytes);
  if (!Number.isSafeInteger(main)) throw new CorruptRecordError('stored revision is too large');
  return main;
}
