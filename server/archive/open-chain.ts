// Chooses a new leader's chain and epoch. Heads sort by epoch, which is the highest epoch in the
// bucket plus the term. The leader reads the heads before confirming its leadership, so every later
// leader computes a higher epoch, and a deposed leader's late writes sort before its successors'
// heads. A restored cluster restarts its terms at 1 but still sorts after the earlier history.

import { crc32c } from '../../lib/base/crc32c.ts';
import type { Bucket } from '../../lib/bucket/bucket.ts';
import { formatId } from '../cluster/member.ts';
import { SegmentError } from './archive-error.ts';
import type { ChainBases } from './base-keeper.ts';
import { filesOf, readChains } from './listing.ts';
import { fetchSegment } from './log-reader.ts';
import {
  chainName,
  chainPath,
  chainTimeMs,
  headNumber,
  type SegmentName,
  segmentEndOf,
  type Writer,
} from './names.ts';
import { readPending } from './pending-chain.ts';
import type { Heads } from './read-head.ts';
import type { RecentLog } from './recent-log.ts';
import {
  ARCHIVE_FORMAT,
  type ChainEnd,
  COMPRESSED_FORMAT,
  ENCRYPTED_FORMAT,
  type Head,
  hasEpoch,
  type TimeRange,
} from './records.ts';
import { redact } from './redact.ts';

/** Crashes whose lost times a head remembers, 50 bytes each: ten a day for a week. */
const UNDATED_RANGES_MAX = 70;

/** Ended chains that a head remembers, 70 bytes each. Each is an outage or a restore. */
const CHAIN_ENDS_MAX = 32;

/** The chain that this member writes during one term. */
export interface OpenChain extends ChainBases, Pick<Head, 'format' | 'keySet' | 'ends'> {
  readonly term: number;
  readonly epoch: number;
  /** Heads attempted in this epoch. */
  round: number;
  /** Heads to delete once there is a newer one. */
  heads: string[];
  /** The last entry that is stored. */
  last: Head['last'];
  readonly undated: readonly TimeRange[];
  /** No head is written before the first base, because a head must be restorable. */
  hasBase: boolean;
  /** An earlier leader began it, and may yet finish its first base. */
  readonly isInherited: boolean;
  /** Records of pending-chain.ts, to delete once there is a newer one or a head. */
  pending: string[];
  /** The newest head of this epoch that is known to be stored. */
  claimed: Head | undefined;
  /** The next round reads the heads again. */
  isClosed: boolean;
}

export interface TakeOver {
  readonly bucket: Bucket;
  readonly writer: Writer;
  readonly recent: RecentLog;
  readonly found: Heads;
  readonly term: number;
  /** Applied here: a base that is written from now on has everything up to it. */
  readonly appliedIndex: number;
  /** Where the log of this member may begin to differ from the archive; undefined if nowhere. */
  readonly forkIndex: number | undefined;
  readonly nowMs: number;
  /** Entries up to here carry the time of this start, not that of their commit. */
  readonly start: { readonly index: number; readonly timeMs: number };
}

/** Undefined as long as nothing was committed. */
export async function openChain(order: TakeOver): Promise<OpenChain | undefined> {
  const { recent, found, term, appliedIndex, nowMs } = order;
  const { head, heads } = found;
  const epoch = headNumber(heads.at(-1) ?? '') + Math.max(term, 1);
  const { keySet, isCompressing } = order.writer;
  // Earlier releases do not see encrypted or compressed files, and would take them for a gap.
  const own = keySet === undefined ? ARCHIVE_FORMAT : ENCRYPTED_FORMAT;
  const format = Math.max(isCompressing ? COMPRESSED_FORMAT : own, head?.format ?? 0);
  const open = {
    format,
    keySet,
    term,
    epoch,
    round: 0,
    heads,
    claimed: undefined,
    isClosed: false,
    isInherited: false,
    pending: [],
  };
  if (head !== undefined && (await isOwn(head, order))) {
    const hasBase = hasEpoch(head) || head.baseMs > 0;
    // From that base on, a restore needs only the new keys.
    const isBaseDue = head.isBaseDue === true || head.keySet !== keySet;
    return { ...head, ...open, hasBase, isBaseDue, undated: await undatedAfter(head, order) };
  }
  const { names: pending, record } = await readPending(order.bucket, order.writer);
  const isNewer = record !== undefined && record.chain > (head?.chain ?? '');
  if (isNewer && record.keySet === keySet && (await isOwn(record, order))) {
    const undated = await undatedAfter(record, order);
    const inherited = { format: Math.max(format, record.format ?? 0), isInherited: true };
    return { ...record, ...open, ...inherited, pending, undated, hasBase: false };
  }
  // Entries that are committed and not yet applied may come after the first base.
  const [first] = recent.segmentsAfter(appliedIndex);
  const finished = keySet === undefined ? recent.lastFinished : recent.lastFinishedPublic;
  const last = first === undefined ? finished : { ...first.after, crc: 0 };
  if (last === undefined) return undefined;
  // Names keep their order under a clock that is behind; the term keeps two leaders apart.
  const earlier = [head, record].map((each) => (each ? chainTimeMs(each.chain) + term : 0));
  const chain = chainName(Math.max(nowMs, ...earlier));
  const bases = { baseMs: 0, logBytes: 0, unverified: '', verifiedMs: 0 };
  const { damaged = [], undated = [] } = head ?? {};
  return {
    chain,
    ...bases,
    damaged,
    undated,
    ends: endsAfter(head),
    ...open,
    pending,
    last,
    hasBase: false,
  };
}

/** The ends of earlier chains. A new head must repeat them, since it replaces the only record. */
function endsAfter(head: Head | undefined): readonly ChainEnd[] {
  if (head === undefined) return [];
  const { ends = [], chain, last, completeMs } = head;
  return [...ends, { chain, index: last.index, completeMs }].slice(-CHAIN_ENDS_MAX);
}

/** A restore of a time between the last head and this start could lack acknowledged writes. */
async function undatedAfter(
  head: Head,
  { recent, start, term }: TakeOver,
): Promise<readonly TimeRange[]> {
  const { undated = [], completeMs, last } = head;
  const isLost =
    completeMs < start.timeMs && (await recent.hasWrite(last.index, start.index, term));
  if (!isLost) return undated;
  return [...undated, { fromMs: completeMs, untilMs: start.timeMs }].slice(-UNDATED_RANGES_MAX);
}

/** Whether the head's chain belongs to this member's history and can be continued. */
async function isOwn(head: Head, order: TakeOver): Promise<boolean> {
  const { bucket, writer, recent, forkIndex, start } = order;
  const isFork = forkIndex !== undefined;
  // Members that were left behind may still write to a chain from before the fork.
  if (isFork && head.last.index <= forkIndex) return false;
  await recent.loadEarlier(head.last.index, start.timeMs);
  if (!(await recent.has(head.last, isFork))) return false;
  // Segments without a head may belong to a discarded log tail. They normally follow the head
  // directly, and listing the whole chain would delay the first round by seconds.
  const next = isFork ? undefined : head.last.index + 1;
  const path = chainPath(formatId(writer.clusterId), head.chain, next);
  const [listed] = await readChains(bucket, path);
  const later = listed?.segments.filter(({ last }) => last.index > head.last.index) ?? [];
  for (const name of filesOf(later)) {
    if (name.last.index <= head.last.index) continue;
    const crc = segmentEndOf(name.name)?.crc ?? (await lastCrc(bucket, name));
    if (crc === undefined || !(await recent.has({ ...name.last, crc }))) return false;
  }
  return true;
}

/** Undefined for a damaged segment. */
async function lastCrc(bucket: Bucket, name: SegmentName): Promise<number | undefined> {
  const contents = await fetchSegment(bucket, name).catch((error: unknown) => {
    if (!(error instanceof SegmentError)) throw error;
  });
  const entry = contents?.entries.at(-1);
  return entry && crc32c(0, redact(entry).data);
}
