// Decides whether a cluster may write to its folder of the archive. A cluster that lost its disks
// and began empty has the same ID as before, and its retention would delete the only copy of the
// data. So a cluster that began empty claims its folder with a file that names its origin (see
// V2Store.origin), and it may claim only a folder without another history. A restored cluster has
// no origin and needs no claim.

import { utf8Bytes } from '../../lib/base/bytes.ts';
import type { Bucket } from '../../lib/bucket/bucket.ts';
import { isEncryptedName } from '../../lib/bucket/encrypted-bucket.ts';
import { formatId } from '../cluster/member.ts';
import { familyOf } from '../cluster/member-id.ts';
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

/** It names no folder to restore: after a restore, this one has the history that was given up. */
export function otherHistoryError(folder: string): FolderError {
  return new FolderError(
    `the folder ${folder} of the archive holds the history of an earlier cluster with these flags, and this cluster began empty: ` +
      'restore with "etcdutl restore --archive ARCHIVE", which lists the folders with their times if there are several (docs/restore.md), ' +
      'or keep this cluster and move that folder away or set another --archive-url',
  );
}

export function inUseError({ clusterId }: Cluster): FolderError {
  return new FolderError(
    `a running cluster with the same ID writes to the folder ${formatId(clusterId)} of the archive, and this restored one would take it over: ` +
      'for a trial, start without --archive-url; to replace that cluster, stop it first',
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
  if (!isFree) throw otherHistoryError(formatId(writer.clusterId));
  await putBytes(bucket, name, utf8Bytes('{}\n'));
}

/** Whether the folder has a head, a base or a segment, apart from the files of `ownChain`. */
function hasHistory(bucket: Bucket, cluster: Cluster, ownChain?: string): Promise<boolean> {
  const own = ownChain === undefined ? undefined : chainPath(formatId(cluster.clusterId), ownChain);
  return hasFile(bucket, cluster, (name) =>
    isChainFile(name)
      ? own === undefined || !name.startsWith(own)
      : clusterOfHead(name) !== undefined,
  );
}

/** A folder with a history of this cluster ID, or of a restore with the same flags. */
export async function folderOfFamily(
  bucket: Bucket,
  cluster: Cluster,
): Promise<string | undefined> {
  const own = formatId(cluster.clusterId);
  for await (const { name } of unsortedFiles(bucket, familyOf(cluster.clusterId))) {
    const isOfFolder = name.indexOf('/') === own.length;
    if (isOfFolder && (isChainFile(name) || clusterOfHead(name) !== undefined))
      return name.slice(0, own.length);
  }
  return undefined;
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
