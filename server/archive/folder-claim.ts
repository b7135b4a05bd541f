// Decides whether a cluster may write to its folder of the archive. A cluster that lost its disks
// and began empty has the same ID as before, and its retention would delete the only copy of the
// data. So a cluster that began empty claims its folder with a file that names its origin (see
// V2Store.origin), and it may claim only a folder without another history. A restored cluster has
// no origin and needs no claim.

import { utf8Bytes } from '../../lib/base/bytes.ts';
import type { Bucket } from '../../lib/bucket/bucket.ts';
import { isEncryptedName } from '../../lib/bucket/encrypted-bucket.ts';
import { formatId } from '../cluster/member.ts';
import { putBytes } from './bucket-bytes.ts';
import { unsortedFiles } from './listing.ts';
import { chainPath, claimName, clusterOfHead, isChainFile, type Writer } from './names.ts';
import { readPending } from './pending-chain.ts';
import { readHead } from './read-head.ts';
import type { RecentLog } from './recent-log.ts';
import type { Head } from './records.ts';

type Cluster = Pick<Writer, 'clusterId'>;

/** The folder must be left alone. The message names the ways out. */
export class FolderError extends Error {
  override readonly name: string = 'FolderError';
}

export function otherHistoryError({ clusterId }: Cluster): FolderError {
  const folder = formatId(clusterId);
  return new FolderError(
    `the folder ${folder} of the archive holds the history of an earlier cluster with this ID, and this cluster began empty: ` +
      `restore that history with "etcdutl restore --archive ARCHIVE/${folder}" (docs/restore.md), ` +
      'or keep this cluster and move that folder away or set another --archive-url',
  );
}

export function plaintextError({ clusterId }: Cluster): FolderError {
  return new FolderError(
    `the folder ${formatId(clusterId)} of the archive is encrypted, and this member has no recipients: ` +
      'set --archive-age-recipient or --archive-age-recipients-file, or another --archive-url for an archive without encryption',
  );
}

export interface Claim {
  readonly bucket: Bucket;
  readonly writer: Writer;
  readonly recent: RecentLog;
  readonly origin: string;
  /** The chain that this leader is writing, if any. */
  readonly chain: string | undefined;
  /** When this member started. */
  readonly startMs: number;
}

/**
 * Precedes every round, because a share that is mounted late replaces the folder under a running
 * leader. Throws FolderError.
 */
export async function claimFolder(claim: Claim): Promise<void> {
  const { bucket, writer, origin, chain } = claim;
  const name = claimName(writer, origin);
  if ((await bucket.find(name)) !== undefined) return;
  const isFree = !(await hasHistory(bucket, writer, chain)) || (await isOwnHistory(claim));
  if (!isFree) throw otherHistoryError(writer);
  await putBytes(bucket, name, utf8Bytes('{}\n'));
}

/** Whether the folder has a head, a base or a segment, apart from the files of `ownChain`. */
export function hasHistory(bucket: Bucket, cluster: Cluster, ownChain?: string): Promise<boolean> {
  const own = ownChain === undefined ? undefined : chainPath(formatId(cluster.clusterId), ownChain);
  return hasFile(bucket, cluster, (name) =>
    isChainFile(name)
      ? own === undefined || !name.startsWith(own)
      : clusterOfHead(name) !== undefined,
  );
}

/** A leader of 0.7.0 writes no claim, and a bucket's lifecycle rule may delete one. */
async function isOwnHistory({ bucket, writer, recent, chain, startMs }: Claim): Promise<boolean> {
  const { head } = await readHead(bucket, formatId(writer.clusterId));
  const end = head ?? (await readPending(bucket, writer)).record;
  if (end === undefined) return false;
  if (end.chain === chain) return true;
  recent.finishSegment([]);
  await recent.loadEarlier(end.last.index, startMs);
  return await recent.has(end.last, true);
}

/** Whether the newest files are encrypted. `head` is undefined if it is missing or damaged. */
export async function isEncrypted(
  bucket: Bucket,
  cluster: Cluster,
  head: Head | undefined,
): Promise<boolean> {
  if (head === undefined) return await hasFile(bucket, cluster, isEncryptedName);
  return head.keySet !== undefined;
}

async function hasFile(
  bucket: Bucket,
  { clusterId }: Cluster,
  isMeant: (name: string) => boolean,
): Promise<boolean> {
  for await (const { name } of unsortedFiles(bucket, `${formatId(clusterId)}/`)) {
    if (isMeant(name)) return true;
  }
  return false;
}
