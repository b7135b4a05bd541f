// Reads, writes and deletes many keys through the JSON gateway, within the user's permissions.
import { messageOf } from '../../lib/base/message-of.ts';
import type { Binary, Interval, Session } from '../../server/console/api.ts';
import { contains, withPrefix } from '../../server/console/intervals.ts';
import { showKey } from '../binary.ts';
import { showNumber } from '../format.ts';
import {
  guardedPut,
  type KeyValue,
  keyValueOf,
  rangeOf,
  transact,
  type WireRange,
} from '../gateway.ts';
import { OPERATION_BYTES, TRANSFER_BATCH_KEYS } from '../limits.ts';
import { OutcomeUnknown, postJson, Unreachable } from '../requests.ts';
import { t } from '../texts/language.ts';
import { checkTransferSize, type ExportFile, type Pair } from './export-file.ts';

export interface Counted {
  readonly intervals: readonly Interval[];
  readonly count: number;
  readonly revision: number;
}

export interface ImportRow extends Pair {
  readonly seen: KeyValue | null;
  readonly kind: 'created' | 'modified' | 'unchanged';
}

function readRange(interval: Interval, options: object, signal: AbortSignal): Promise<WireRange> {
  return postJson(
    'v3/kv/range',
    { ...rangeOf(interval), serializable: true, ...options },
    { signal },
  );
}

/** At `at`, or at the latest revision if that is 0. */
export async function countKeys(
  intervals: readonly Interval[],
  at: number,
  signal: AbortSignal,
): Promise<Counted> {
  let [count, revision] = [0, at];
  for (const interval of intervals) {
    const range = await readRange(interval, { revision, count_only: true }, signal);
    revision ||= Number(range.header.revision);
    count += Number(range.count ?? 0);
  }
  return { intervals, count, revision };
}

export async function readKeys(
  { intervals, count, revision }: Counted,
  signal: AbortSignal,
): Promise<Pair[]> {
  const pairs: Pair[] = [];
  let bytes = 0;
  for (let { begin, end } of intervals) {
    for (let hasMore = true; hasMore;) {
      checkTransferSize(count, bytes);
      const { kvs = [], more = false } = await readRange(
        { begin, end },
        { revision, limit: TRANSFER_BATCH_KEYS },
        signal,
      );
      for (const kv of kvs.map(keyValueOf)) {
        pairs.push(kv);
        bytes += kv.key.length + kv.value.length;
        begin = `${kv.key}\0`;
      }
      hasMore = more;
    }
  }
  return pairs;
}

/** The part of a prefix that the user may both count and delete. */
export function deletable({ read, write }: Session, prefix: Binary): readonly Interval[] {
  const writable = withPrefix(write, prefix);
  return withPrefix(read, prefix)
    .flatMap((a) =>
      writable.map((b) => ({
        begin: (a.begin > b.begin ? a : b).begin,
        end: (a.end < b.end ? a : b).end,
      })),
    )
    .filter(({ begin, end }) => begin < end);
}

/** Returns how many it deleted. Deletes none if a key was created after the count. */
export async function deleteCounted(
  { intervals, revision }: Counted,
  signal: AbortSignal,
): Promise<number> {
  const ranges = intervals.map(rangeOf);
  const { succeeded, responses = [] } = await transact(
    {
      compare: ranges.map((range) => ({
        ...range,
        target: 'CREATE',
        result: 'LESS',
        create_revision: revision + 1,
      })),
      success: ranges.map((range) => ({ request_delete_range: range })),
    },
    signal,
  );
  if (!succeeded) throw new Error(t.createdMeanwhile);
  return responses.reduce((sum, one) => sum + Number(one.response_delete_range?.deleted ?? 0), 0);
}

/** Replaces the file's prefix. A slash at the joint is not doubled, unless two keys would merge. */
export function movedTo(target: Binary, { prefix, pairs }: ExportFile): readonly Pair[] {
  const moved = (old: (key: Binary) => Binary): Pair[] =>
    pairs.map(({ key, value }) => ({ key: target + key.slice(old(key).length), value }));
  if (target.endsWith('/') && !prefix.endsWith('/')) {
    const joined = moved((key) => (key.startsWith(`${prefix}/`) ? `${prefix}/` : prefix));
    if (new Set(joined.map(({ key }) => key)).size === pairs.length) return joined;
  }
  return moved(() => prefix);
}

/** Compares with the stored keys. Throws for the first key that could not be written. */
export async function planImport(
  pairs: readonly Pair[],
  session: Session,
  signal: AbortSignal,
): Promise<ImportRow[]> {
  for (const pair of pairs) {
    const { key } = pair;
    if (!contains(session.read, key) || !contains(session.write, key))
      throw new Error(t.notPermitted(showKey(key)));
    // Close to the limit, only the member knows whether the request fits.
    if (requestBytes(pair) - OPERATION_BYTES > session.requestBytesMax)
      throw new Error(t.tooLarge(showKey(key)));
  }
  const rows: ImportRow[] = [];
  for (const batch of batchesOf(pairs, session)) {
    const success = batch.map(({ key }) => ({
      request_range: { key: btoa(key), serializable: true },
    }));
    const { responses = [] } = await transact({ success }, signal).catch((cause) => {
      // This transaction only reads.
      throw cause instanceof OutcomeUnknown ? new Unreachable(t.disconnected, { cause }) : cause;
    });
    for (const [i, pair] of batch.entries()) {
      const seen = responses[i]?.response_range?.kvs?.map(keyValueOf)[0] ?? null;
      const kind = seen?.value === pair.value ? 'unchanged' : 'modified';
      rows.push({ ...pair, seen, kind: seen === null ? 'created' : kind });
    }
  }
  return rows;
}

/** Stops at the first batch with a key that changed after the plan, and says how far it got. */
export async function runImport(
  rows: readonly ImportRow[],
  session: Session,
  signal: AbortSignal,
): Promise<void> {
  let written = 0;
  try {
    for (const batch of batchesOf(rows, session)) {
      const puts = batch.map(({ key, value, seen }) => guardedPut(key, value, seen));
      const { succeeded } = await transact(
        {
          compare: puts.flatMap(({ compare }) => compare),
          success: puts.flatMap(({ success }) => success),
        },
        signal,
      );
      if (!succeeded) throw new Error(t.changedSincePreview);
      written += batch.length;
    }
  } catch (cause) {
    const [done, all] = [showNumber(written), showNumber(rows.length)];
    if (signal.aborted) throw new Error(t.importCanceled(done, all), { cause });
    const isTooLarge = messageOf(cause) === 'etcdserver: request is too large';
    const reason = isTooLarge ? t.tooLarge(showKey(rows[written]?.key ?? '')) : messageOf(cause);
    throw new Error(t.importStopped(done, all, reason.replace(/[.。]$/, '')), { cause });
  }
}

function* batchesOf<Item extends Pair>(
  items: readonly Item[],
  session: Session,
): Generator<Item[]> {
  const keysMax = Math.min(session.txnOpsMax, TRANSFER_BATCH_KEYS);
  let batch: Item[] = [];
  let bytes = 0;
  for (const item of items) {
    const isFull = batch.length >= keysMax || bytes + requestBytes(item) > session.requestBytesMax;
    if (isFull && batch.length > 0) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(item);
    bytes += requestBytes(item);
  }
  if (batch.length > 0) yield batch;
}

/** The key is in the comparison too. */
function requestBytes({ key, value }: Pair): number {
  return 2 * key.length + value.length + OPERATION_BYTES;
}
