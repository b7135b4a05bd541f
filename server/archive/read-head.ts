// Finds the current head. Since format 3 its name sorts last. Format 2 numbered heads with a
// counter that a returning or deposed leader could continue, so their contents must be compared.
import type { Bucket } from '../../lib/bucket/bucket.ts';
import { ArchiveError } from './archive-error.ts';
import { isFailure, readBytes } from './bucket-bytes.ts';
import { isCommand, isMarked } from './entry-mark.ts';
import { filesOf, holds, unsortedFiles } from './listing.ts';
import { fetchSegment, lastTimeMs } from './log-reader.ts';
import { type ChainListing, clusterOfHead, headsPath, type SegmentName } from './names.ts';
import { decodeHead, type Head, hasEpoch } from './records.ts';

/** Heads of format 2 that are compared: each leader that returned unnoticed may have left one. */
const OLD_HEADS_MAX = 64;

export interface Heads {
  /** The names of the newest, ascending. */
  readonly heads: string[];
  readonly head: Head | undefined;
  /** Set if the newest head exists but cannot be decoded. */
  readonly damage?: ArchiveError;
}

/** Throws ArchiveFormatError. */
export async function readHead(bucket: Bucket, cluster: string): Promise<Heads> {
  for (let failed: string | undefined; ;) {
    const heads = await newestHeads(bucket, cluster);
    const newest = heads.at(-1);
    if (newest === undefined) return { heads, head: undefined };
    try {
      const head = decodeHead(await readBytes(bucket, newest), newest);
      if (hasEpoch(head)) return { heads, head };
      return { heads, head: await furthestHead(bucket, head, heads.slice(-OLD_HEADS_MAX, -1)) };
    } catch (error) {
      if (error instanceof ArchiveError) return { heads, head: undefined, damage: error };
      // The leader removes a head when it has written the next.
      if (newest === failed || (await bucket.find(newest)) !== undefined) throw error;
      failed = newest;
    }
  }
}

/** Without the permission to delete, every round leaves a head. */
async function newestHeads(bucket: Bucket, cluster: string): Promise<string[]> {
  const heads: string[] = [];
  for await (const name of headNames(bucket, cluster)) {
    const before = heads.findLastIndex((other) => other <= name);
    if (heads[before] !== name) heads.splice(before + 1, 0, name);
    if (heads.length > OLD_HEADS_MAX) heads.shift();
  }
  return heads;
}

/** In any order. With `before`, only the heads that sort before that name. */
export async function* headNames(
  bucket: Bucket,
  cluster: string,
  before?: string,
): AsyncGenerator<string> {
  for await (const { name } of unsortedFiles(bucket, headsPath(cluster))) {
    if (clusterOfHead(name) !== undefined && (before === undefined || name < before)) yield name;
  }
}

/**
 * A lower-numbered head can be further in the log because its writer returned, or because it
 * predates a restore. In the latter case it has a different chain and is older.
 */
async function furthestHead(bucket: Bucket, newest: Head, others: string[]): Promise<Head> {
  let best = newest;
  for (const name of others) {
    const other = await readBytes(bucket, name)
      .then((bytes) => decodeHead(bytes, name))
      .catch((error: unknown) => {
        if (error instanceof ArchiveError || isFailure(error, 'missing')) return undefined;
        throw error;
      });
    if (other === undefined) continue;
    const isBehind = other.last.term < best.last.term || other.last.index < best.last.index;
    const isAhead = other.chain === best.chain && other.last.index > best.last.index;
    if (!isBehind && (isAhead || other.completeMs > best.completeMs)) best = other;
  }
  return best;
}

/**
 * A format 2 head may name a stray chain while another chain contains the same entry and continues.
 * Returns the head for the longest such chain that has a base.
 */
export async function followStray(
  bucket: Bucket,
  head: Head,
  chains: readonly ChainListing[],
): Promise<Head> {
  if (hasEpoch(head)) return head;
  const own = chains.find(({ chain }) => chain === head.chain);
  const hasBase = own !== undefined && own.bases.length > 0;
  const ownEnd = hasBase ? Math.max(head.last.index, endOf(own)) : head.last.index - 1;
  const longer = chains
    .filter((chain) => chain !== own && chain.bases.length > 0 && endOf(chain) > ownEnd)
    .sort((a, b) => endOf(b) - endOf(a));
  for (const chain of longer) {
    const continues = await hasEntryOf(bucket, head, chain).catch((error: unknown) => {
      if (error instanceof ArchiveError) return false;
      throw error;
    });
    if (continues) return { ...head, chain: chain.chain };
  }
  return head;
}

async function hasEntryOf(bucket: Bucket, head: Head, chain: ChainListing): Promise<boolean> {
  const { index } = head.last;
  const spans = chain.segments.filter((span) => holds(span, index));
  const name = [...filesOf(spans)].find((file) => holds(file, index));
  if (name === undefined) return false;
  const entry = (await fetchSegment(bucket, name)).entries[index - name.firstIndex];
  if (entry === undefined || !isMarked(entry, head.last)) return false;
  if (isCommand(entry) || endOf(chain) === index) return isCommand(entry);
  // The history before a restore may have an empty entry at the same place, but it ended earlier.
  return (await lastTimeMs(bucket, lastSegment(chain) ?? name)) > head.completeMs;
}

/** A single file, because the end of a run is never folded. */
function lastSegment({ segments }: ChainListing): SegmentName | undefined {
  return segments.reduce<SegmentName | undefined>(
    (last, each) => (each.last.index > (last?.last.index ?? 0) ? each : last),
    undefined,
  );
}

function endOf(chain: ChainListing): number {
  return lastSegment(chain)?.last.index ?? 0;
}
