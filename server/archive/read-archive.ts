// Owns reading what an archive holds while a leader may be writing to it.
import type { Bucket } from '../../bucket/bucket.ts';
import { ArchiveError } from './archive-error.ts';
import { readBytes } from './bucket-bytes.ts';
import { type ChainListing, headsPath, listChains } from './names.ts';
import { decodeHead, type Head } from './records.ts';

export interface ArchiveContents {
  readonly chains: readonly ChainListing[];
  /** Promises nothing that is not in `chains`. */
  readonly head: Head | undefined;
}

/** Throws ArchiveError for an archive of several clusters. */
export async function readArchive(bucket: Bucket): Promise<ArchiveContents> {
  const cluster = await firstCluster(bucket);
  if (cluster === undefined) return { chains: [], head: undefined };
  // The head is written after its segments, so it is read before them.
  const { head } = await readHead(bucket, cluster);
  const chains = listChains(await namesOf(bucket, ''));
  const clusters = [...new Set([cluster, ...chains.map((chain) => chain.cluster)])];
  if (clusters.length > 1) {
    throw new ArchiveError(
      `the archive holds several clusters: name the folder of one of them, ${clusters.join(' or ')}`,
    );
  }
  return { head, chains };
}

/** Stops at the first file of a chain: an archive has a hundred thousand. */
async function firstCluster(bucket: Bucket): Promise<string | undefined> {
  for await (const { name } of bucket.list('')) {
    const [chain] = listChains([name]);
    if (chain !== undefined) return chain.cluster;
  }
  return undefined;
}

/** The newest head, and the names of all. */
export async function readHead(
  bucket: Bucket,
  cluster: string,
): Promise<{ readonly heads: string[]; readonly head: Head | undefined }> {
  for (let failed: string | undefined; ; ) {
    const heads = await namesOf(bucket, headsPath(cluster));
    const newest = heads.at(-1);
    if (newest === undefined) return { heads, head: undefined };
    try {
      return { heads, head: decodeHead(await readBytes(bucket, newest), newest) };
    } catch (error) {
      // The leader removes a head when it has written the next.
      if (newest === failed || (await bucket.find(newest)) !== undefined) throw error;
      failed = newest;
    }
  }
}

export async function namesOf(bucket: Bucket, prefix: string): Promise<string[]> {
  const names: string[] = [];
  for await (const { name } of bucket.list(prefix)) names.push(name);
  return names;
}
