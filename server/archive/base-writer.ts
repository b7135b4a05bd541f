// Writes a base: first the snapshot, in the format of `etcdctl snapshot save` so that any etcd can
// restore it, then the record that makes it valid.
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { Readable } from 'node:stream';
import type { Bucket } from '../../lib/bucket/bucket.ts';
import { isFailure, putBytes } from './bucket-bytes.ts';
import { baseName, type LogPosition, snapshotName, type Writer } from './names.ts';
import { type Base, type Digest, encodeBase } from './records.ts';

/** A snapshot that is on disk until it is closed. */
export interface BaseSource {
  readonly at: LogPosition;
  readonly timeMs: number;
  readonly digest: Promise<Digest>;
  /** The database with its trailing hash, and compressed if the archive is. */
  readonly path: string;
  readonly sizeBytes: number;
  /** For a database that is not on a disk. */
  read?(): AsyncIterable<Uint8Array>;
  close(): Promise<void>;
}

export interface BasePlace {
  readonly bucket: Bucket;
  readonly writer: Writer;
  readonly chain: string;
}

/** Returns the record and its name. */
export async function writeBase(
  place: BasePlace,
  source: BaseSource,
): Promise<Base & { readonly name: string }> {
  try {
    const { at, timeMs } = source;
    const base = { at, timeMs, digest: await source.digest };
    const name = await putSnapshot(place, source);
    await putBytes(place.bucket, name, encodeBase(base));
    return { ...base, name };
  } finally {
    await source.close();
  }
}

/** Returns the name for its record. */
async function putSnapshot(
  { bucket, writer, chain }: BasePlace,
  source: BaseSource,
): Promise<string> {
  const pieces = (): AsyncIterable<Uint8Array> => source.read?.() ?? createReadStream(source.path);
  const hash = createHash('sha256');
  for await (const piece of pieces()) hash.update(piece);
  const file = {
    sizeBytes: source.sizeBytes,
    sha256: hash.digest('hex'),
    read: () => Readable.from(pieces()),
  };
  const name = baseName(writer, chain, source.at);
  try {
    await bucket.put(snapshotName(name), file);
    return name;
  } catch (error) {
    if (!isFailure(error, 'taken')) throw error;
    // An earlier attempt by an idle member took the name. Use the time instead of the member ID.
    const other = baseName({ ...writer, memberId: BigInt(source.timeMs) }, chain, source.at);
    await bucket.put(snapshotName(other), file);
    return other;
  }
}
