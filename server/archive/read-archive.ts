// Reads an archive's contents while a leader may be writing to it.
import type { Bucket, Lister } from '../../lib/bucket/bucket.ts';
import { ArchiveError } from './archive-error.ts';
import { isFailure, namesOf, readBytes } from './bucket-bytes.ts';
import { type FoundBase, timeText } from './find-replay.ts';
import { readChains, unsortedFiles } from './listing.ts';
import { type ChainListing, clusterOfHead, isForeign, listChains } from './names.ts';
import { followStray, readHead } from './read-head.ts';
import { decodeBase, type Head } from './records.ts';

export { namesOf, readHead };

export interface ArchiveContents {
  readonly chains: readonly ChainListing[];
  /** Read before the listing, so entries that it claims but `chains` lacks are lost. */
  readonly head: Head | undefined;
  /** Set if the newest head is damaged; `head` is then undefined. */
  readonly damage?: ArchiveError | undefined;
}

/** Throws ArchiveError for an archive of several clusters, and ArchiveFormatError. */
export async function readArchive(bucket: Bucket): Promise<ArchiveContents> {
  const own = bucket.without?.(isForeign) ?? bucket;
  const cluster = await firstCluster(own);
  if (cluster === undefined) return { chains: [], head: undefined };
  // The head is written after its segments, so it is read before them.
  const { head, damage } = await readHead(bucket, cluster);
  const chains = await readChains(own, '');
  const clusters = [...new Set([cluster, ...chains.map((chain) => chain.cluster)])];
  if (clusters.length > 1) throw await severalClustersError(bucket, clusters);
  return { head: head && (await followStray(bucket, head, chains)), chains, damage };
}

/** Each restore begins a folder, so the newest is usually meant, unless it is a trial's. */
async function severalClustersError(
  bucket: Bucket,
  clusters: readonly string[],
): Promise<ArchiveError> {
  const ends = await Promise.all(
    clusters.map(async (name) => ({
      name,
      endMs: (await readHead(bucket, name)).head?.completeMs ?? 0,
    })),
  );
  const folders = ends
    .sort((a, b) => b.endMs - a.endMs)
    .map(
      ({ name, endMs }) =>
        `${name} (${endMs > 0 ? `written until ${timeText(endMs)}` : 'no readable head'})`,
    );
  return new ArchiveError(
    `the archive holds several clusters: add the folder of one of them to its path; the newest comes first: ${folders.join(', ')}`,
  );
}

/** Stops at the first file of an archive, which has a hundred thousand. */
export async function firstCluster(bucket: Lister): Promise<string | undefined> {
  for await (const { name } of unsortedFiles(bucket, '')) {
    const cluster = listChains([name])[0]?.cluster ?? clusterOfHead(name);
    if (cluster !== undefined) return cluster;
  }
  return undefined;
}

export interface FoundBases {
  /** By chain, and in a chain by index and time. */
  readonly bases: readonly FoundBase[];
  /** Errors of the records that were skipped. */
  readonly damages: readonly ArchiveError[];
}

/** Throws ArchiveFormatError. */
export async function readBases(
  bucket: Bucket,
  chains: readonly ChainListing[],
): Promise<FoundBases> {
  const bases: FoundBase[] = [];
  const damages: ArchiveError[] = [];
  for (const chain of chains) {
    const own: FoundBase[] = [];
    for (const { name } of chain.bases) {
      try {
        own.push({ chain, name, base: decodeBase(await readBytes(bucket, name), name) });
      } catch (error) {
        if (error instanceof ArchiveError) damages.push(error);
        // It has expired since the listing.
        else if (!isFailure(error, 'missing')) throw error;
      }
    }
    own.sort(({ base: a }, { base: b }) => a.at.index - b.at.index || a.timeMs - b.timeMs);
    bases.push(...own);
  }
  return { bases, damages };
}

/** The chain with the end of the archive: the head's, or the only one before the first head. */
export function liveChain({ head, chains, damage }: ArchiveContents): string | undefined {
  return (
    head?.chain ?? (damage === undefined && chains.length === 1 ? chains[0]?.chain : undefined)
  );
}
