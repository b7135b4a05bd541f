// Computes HashKV, the hash of the key history that members compare, from a file. A first pass
// finds which records from before the compaction must be included. etcd:
// server/storage/mvcc/hash.go.

import { crc32c } from '../../lib/base/crc32c.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import { isTombstoneKey } from '../../lib/base/revision-key.ts';
import { processBudget } from '../../lib/process/memory-tuning.ts';
import type { BboltReader } from '../../server/storage/bbolt/bbolt-reader.ts';
import { HASHED_KEY_BYTES, HASHED_KEYS_FRACTION, HASHED_PARTS_MAX } from './limits.ts';
import {
  KEY_BUCKET,
  META_BUCKET,
  MetaKey,
  mainRevision,
  metaValue,
  ownerOf,
  readU64,
} from './revision-record.ts';

export interface HashKv {
  readonly hash: number;
  readonly hashRevision: number;
  /** -1 when nothing was ever compacted. */
  readonly compactRevision: number;
}

/** `revision` 0 means the latest. Throws EtcdError for a compacted or future revision. */
export function hashKv(
  reader: BboltReader,
  revision: number,
  keyBytesMax: number = HASHED_KEYS_FRACTION * (processBudget()?.limitBytes ?? Infinity),
): HashKv {
  const compactRevision = compactRevisionOf(reader);
  const { lastRevision, oldCount } = survey(reader, revision, compactRevision);
  const hashRevision = revision === 0 ? lastRevision : revision;
  if (revision !== 0 && revision < compactRevision) throw new EtcdError('compacted');
  if (revision > lastRevision) throw new EtcdError('futureRev');
  const kept = survivors(reader, hashRevision, oldCount, keyBytesMax);
  let hash = crc32c(0, KEY_BUCKET);
  let place = -1;
  for (const [key, value] of reader.pairs(KEY_BUCKET)) {
    place++;
    const main = mainRevision(key);
    if (main > hashRevision) continue;
    if (kept?.[place] === 0) continue;
    if (main === compactRevision && isTombstoneKey(key)) continue;
    hash = crc32c(crc32c(hash, key), value);
  }
  return { hash, hashRevision, compactRevision };
}

/** Throws for a damaged record. `oldCount`: those up to the compaction, which come first. */
function survey(
  reader: BboltReader,
  revision: number,
  compactRevision: number,
): { readonly lastRevision: number; readonly oldCount: number } {
  // etcd: a store without any record is at revision 1.
  let lastRevision = 1;
  let oldCount = 0;
  for (const [key, value] of reader.pairs(KEY_BUCKET)) {
    lastRevision = mainRevision(key);
    if (revision === 0 || lastRevision <= revision) ownerOf(value);
    if (lastRevision <= compactRevision) oldCount++;
  }
  // etcd: the revision is never below the compaction, which may have no record.
  return { lastRevision: Math.max(lastRevision, compactRevision), oldCount };
}

/**
 * Has a 1 for each old record that is the newest of its key at `revision` and not its deletion.
 * Undefined if no key exists then. If the keys do not fit into memory, the file is read once for
 * each part of them.
 */
function survivors(
  reader: BboltReader,
  revision: number,
  oldCount: number,
  keyBytesMax: number,
): Uint8Array | undefined {
  if (oldCount === 0) return undefined;
  const kept = new Uint8Array(oldCount);
  let hasKeys = false;
  const parts: KeyPart[] = [{ divisor: 1, rest: 0 }];
  for (let part = parts.pop(); part !== undefined; part = parts.pop()) {
    const newest = newestPlaces(reader, revision, part, keyBytesMax);
    const { divisor, rest } = part;
    if (newest === undefined) {
      parts.push({ divisor: 2 * divisor, rest }, { divisor: 2 * divisor, rest: rest + divisor });
      continue;
    }
    hasKeys ||= newest.size > 0;
    for (const place of newest.values()) if (place < oldCount) kept[place] = 1;
  }
  return hasKeys ? kept : undefined;
}

/** The keys whose digest leaves `rest` when it is divided by `divisor`. */
interface KeyPart {
  readonly divisor: number;
  readonly rest: number;
}

/** The position of each existing key's newest record. Undefined if they take too much memory. */
function newestPlaces(
  reader: BboltReader,
  revision: number,
  { divisor, rest }: KeyPart,
  keyBytesMax: number,
): ReadonlyMap<string, number> | undefined {
  const newest = new Map<string, number>();
  let sizeBytes = 0;
  let place = -1;
  for (const [key, value] of reader.pairs(KEY_BUCKET)) {
    place++;
    if (mainRevision(key) > revision) break;
    const owner = ownerOf(value);
    if (divisor > 1 && digestOf(owner) % divisor !== rest) continue;
    const before = newest.size;
    if (isTombstoneKey(key)) newest.delete(owner);
    else newest.set(owner, place);
    sizeBytes += (newest.size - before) * (owner.length + HASHED_KEY_BYTES);
    if (sizeBytes > keyBytesMax && divisor < HASHED_PARTS_MAX) return undefined;
  }
  return newest;
}

function digestOf(key: string): number {
  return crc32c(0, Buffer.from(key, 'latin1')) >>> 0;
}

/** A compaction that was begun counts: the server finishes it when it starts. */
function compactRevisionOf(reader: BboltReader): number {
  const revisions = [MetaKey.finishedCompact, MetaKey.scheduledCompact].map((key) => {
    const value = metaValue(reader.pairs(META_BUCKET), key);
    return value === undefined ? -1 : readU64(value, 0);
  });
  return Math.max(...revisions);
}
