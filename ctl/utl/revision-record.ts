// Parses records of the "key" bucket: revision, tombstone mark and key. The file is untrusted, so
// malformed records are rejected. etcd: server/storage/mvcc/revision.go.

import { equalBytes, utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import {
  CONSISTENT_INDEX,
  hasRevisionForm,
  mainOf,
  RevisionKeyScratch,
  TOMBSTONE_KEY_BYTES,
} from '../../lib/base/revision-key.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { decodeKeyValue } from '../../lib/proto/gen/kv.ts';
import { DecodeError } from '../../lib/proto/reader.ts';

export const KEY_BUCKET: Uint8Array = utf8Bytes('key');
export const META_BUCKET: Uint8Array = utf8Bytes('meta');

/** Keys of the bucket "meta". */
export const MetaKey: Readonly<
  Record<
    'finishedCompact' | 'scheduledCompact' | 'storageVersion' | 'consistentIndex' | 'term',
    Uint8Array
  >
> = {
  finishedCompact: utf8Bytes('finishedCompactRev'),
  scheduledCompact: utf8Bytes('scheduledCompactRev'),
  storageVersion: utf8Bytes('storageVersion'),
  consistentIndex: utf8Bytes(CONSISTENT_INDEX),
  term: utf8Bytes('term'),
};

/** True for a key of the bucket "meta" whose value is the revision of a compaction. */
export function isCompactionMark(key: Uint8Array): boolean {
  return equalBytes(key, MetaKey.scheduledCompact) || equalBytes(key, MetaKey.finishedCompact);
}

/** Throws ExitError for a malformed revision key. */
export function mainRevision(key: Uint8Array): number {
  const fits = hasRevisionForm(key) && key.length <= TOMBSTONE_KEY_BYTES;
  if (fits && Number.isSafeInteger(mainOf(key))) return mainOf(key);
  const shown = Buffer.from(key).toString('hex');
  throw new ExitError(Exit.error, `cannot parse revision key: ${shown}`);
}

/** The key of {main, 0}. */
export function revisionKey(main: number): Uint8Array {
  return new RevisionKeyScratch().encode(main, 0, false).slice();
}

/** The record's key as a comparable string. Throws ExitError for a malformed record. */
export function ownerOf(value: Uint8Array): string {
  try {
    const { key } = decodeKeyValue(value);
    return Buffer.from(key).toString('latin1');
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new ExitError(Exit.error, `cannot unmarshal value: ${error.message}`, { cause: error });
  }
}

export function readU64(bytes: Uint8Array, offset: number): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return Number(view.getBigUint64(offset));
}

/** Values of the bucket "meta" by their keys. */
export function metaValue(
  pairs: Iterable<readonly [key: Uint8Array, value: Uint8Array]>,
  key: Uint8Array,
): Uint8Array | undefined {
  const wanted = utf8Text(key);
  for (const [name, value] of pairs) {
    if (utf8Text(name) === wanted) return value;
  }
  return undefined;
}
