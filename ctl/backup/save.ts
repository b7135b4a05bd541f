// Backs up a cluster: takes a snapshot of one member, verifies it against that member and stores
// it.

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { EtcdClient } from '../../client/client.ts';
import { beginEncryption } from '../../lib/age/age-file.ts';
import type { Keys } from '../../lib/age/keys.ts';
import { isEtcdError } from '../../lib/base/errors.ts';
import type { Bucket } from '../../lib/bucket/bucket.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { logLine } from '../../lib/command-line/log-line.ts';
import { gzipped } from '../../lib/process/gzip.ts';
import { confirmCurrent, saveFile } from '../commands/snapshot-file.ts';
import { atEndpoint } from '../endpoints.ts';
import type { ClientSettings } from '../global-flags.ts';
import { checkRoom } from './disk-room.ts';
import { SAVE_ROOM_FACTOR } from './limits.ts';
import { readSaved, type SavedDatabase } from './saved-database.ts';
import { findMember } from './source-member.ts';

export interface SaveOrder {
  readonly settings: ClientSettings;
  readonly endpoints: readonly string[];
  /** Where the snapshot is until it is stored. */
  readonly scratch: string;
  readonly bucket: Bucket;
  readonly keys: Keys;
  readonly name: string;
  readonly isCompressed?: boolean;
}

/** IDs are hexadecimal, as etcdctl prints them. */
export interface SaveReport {
  readonly name: string;
  /** Size and SHA-256 are those of the stored file. */
  readonly sizeBytes: number;
  readonly sha256: string;
  /** Absent without encryption. */
  readonly recipients?: readonly string[];
  readonly revision: number;
  readonly raftIndex: number;
  readonly hash: number;
  readonly clusterID: string;
  readonly memberID: string;
  readonly endpoint: string;
  /** The member's version. */
  readonly version: string;
}

/** Stores nothing unless all checks pass. Throws ExitError or BucketError. */
export async function saveBackup(order: SaveOrder): Promise<SaveReport> {
  const { settings, endpoints, keys, name } = order;
  const { endpoint, sizeBytes: expectedBytes } = await findMember(settings, endpoints);
  await checkRoom(order.scratch, expectedBytes * SAVE_ROOM_FACTOR);
  await using folder = await mkdtempDisposable(join(order.scratch, 'snapshot-'));
  const path = join(folder.path, 'snapshot.db');
  const taken = await atEndpoint(settings, endpoint, async (client) => {
    await confirmCurrent(client, endpoint);
    await saveFile({ client, endpoint, path, timeout: {} });
    const saved = await readSaved(path);
    await compare(client, endpoint, saved);
    return { saved, ...(await identityOf(client, endpoint)) };
  });
  const { saved, ...identity } = taken;
  // Compressed once for its size and once for the upload, so that it needs no more disk space.
  const read = (): Pieces =>
    order.isCompressed ? gzipped(createReadStream(path)) : createReadStream(path);
  const stored = await (keys.recipients.length === 0 ? store : storeEncrypted)(order, read);
  const { hashRevision: revision, raftIndex, hash } = saved;
  return { name, ...stored, revision, raftIndex, hash, endpoint, ...identity };
}

type Pieces = AsyncIterable<Uint8Array>;
type Stored = Pick<SaveReport, 'sizeBytes' | 'sha256' | 'recipients'>;

async function store({ bucket, name }: SaveOrder, read: () => Pieces): Promise<Stored> {
  const { sizeBytes, sha256 } = await measure(read());
  logLine('info', 'storing snapshot', { name, 'size-bytes': sizeBytes, sha256 });
  await bucket.put(name, { sizeBytes, sha256, read: () => streamOf(read()) });
  return { sizeBytes, sha256 };
}

/** Encrypts during the upload, so that it needs no more disk space. */
async function storeEncrypted(
  { bucket, name, keys }: SaveOrder,
  read: () => Pieces,
): Promise<Stored> {
  const { sizeOf, encrypt } = await beginEncryption(keys);
  const sizeBytes = sizeOf((await measure(read())).sizeBytes);
  let sha256 = '';
  const hashed = async function* (): AsyncGenerator<Uint8Array> {
    const hash = createHash('sha256');
    for await (const piece of encrypt(read())) {
      hash.update(piece);
      yield piece;
    }
    sha256 = hash.digest('hex');
  };
  logLine('info', 'storing encrypted snapshot', { name, 'size-bytes': sizeBytes });
  await bucket.put(name, { sizeBytes, read: () => streamOf(hashed()) });
  return { sizeBytes, sha256, recipients: keys.recipients.map((each) => each.name) };
}

/**
 * The snapshot's checksum covers only the transfer. This checks that the keys match the member's.
 */
async function compare(client: EtcdClient, endpoint: string, saved: SavedDatabase): Promise<void> {
  const { hashRevision, compactRevision, hash } = saved;
  try {
    const member = await client.maintenance.hashKv(endpoint, hashRevision);
    // After another compaction, the hashes cover different records.
    if (member.compactRevision !== compactRevision || member.hash === hash) return;
  } catch (error) {
    if (isEtcdError(error) && error.code === 'compacted') return;
    throw error;
  }
  const message = `the snapshot differs from the member at revision ${hashRevision}`;
  throw new ExitError(Exit.error, `${message}: hash ${hash}`);
}

async function identityOf(
  client: EtcdClient,
  endpoint: string,
): Promise<Pick<SaveReport, 'clusterID' | 'memberID' | 'version'>> {
  const { header, version } = await client.maintenance.status({ endpoint });
  const hex = (id: bigint = 0n): string => id.toString(16);
  return { clusterID: hex(header?.clusterId), memberID: hex(header?.memberId), version };
}

async function measure(pieces: Pieces): Promise<Pick<Stored, 'sizeBytes' | 'sha256'>> {
  const hash = createHash('sha256');
  let sizeBytes = 0;
  for await (const piece of pieces) {
    hash.update(piece);
    sizeBytes += piece.length;
  }
  return { sizeBytes, sha256: hash.digest('hex') };
}

function streamOf(pieces: Pieces): Readable {
  return Readable.from(pieces, { objectMode: false });
}
