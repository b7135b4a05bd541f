// Finds the prefixes and keys with the most history. It reads one revision per visit, so that a key
// with a million revisions does not block the event loop.

import { KeyValueReader } from '../mvcc/key-value.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { Binary, HistoryQuery, HistoryRow, HistorySizes, HistorySum } from './api.ts';
import { FolderSums } from './folder-sums.ts';
import { listed } from './intervals.ts';
import { LISTED_REVISIONS_MAX } from './limits.ts';
import { groupOf } from './prefix-sizes.ts';
import type { Scanner } from './scanner.ts';
import type { Viewer } from './viewer.ts';

const NOTHING: Readonly<HistorySum> = { sizeBytes: 0, revisions: 0, historyBytes: 0 };

/** Counts up to the current revision. What a compaction removes meanwhile is left out. */
export async function measureHistory(
  scanner: Scanner,
  viewer: Viewer,
  query: HistoryQuery,
): Promise<HistorySizes> {
  const scan = new HistoryScan(scanner.store, query);
  await scanner.scan(viewer, { prefix: query.prefix, visit: (key, row) => scan.visit(key, row) });
  return scan.result();
}

class HistoryScan {
  readonly #store: MvccStore;
  readonly #query: HistoryQuery;
  readonly #revision: number;
  readonly #reader: KeyValueReader = new KeyValueReader();
  /** What the rows are ranked by. */
  readonly #field: keyof HistorySum;
  readonly #folders: FolderSums<HistorySum>;
  readonly #prefixes: HistoryRow[] = [];
  readonly #keys: HistoryRow[] = [];
  #key: Binary | undefined = undefined;
  /** The sums that the current key counts for. */
  #sums: readonly HistorySum[] = [];
  /** Its next records, as KeyIndex.recordsFrom lists them, and the position among them. */
  readonly #records: number[] = [];
  #at = 0;
  #hasAll = false;

  constructor(store: MvccStore, query: HistoryQuery) {
    this.#store = store;
    this.#query = query;
    this.#revision = store.revision;
    this.#field = query.sortBy === 'bytes' ? 'historyBytes' : 'revisions';
    this.#folders = new FolderSums<HistorySum>(query, NOTHING, (sum) => sum[this.#field]);
  }

  /** Counts one record. Returns the key if it has more. */
  visit(key: Binary, row: number): Binary | undefined {
    if (key !== this.#key) {
      this.#key = key;
      const group = this.#rowOf(this.#prefixes, groupOf(key, this.#query));
      this.#sums = [...this.#folders.enter(key), group, this.#rowOf(this.#keys, key)];
      this.#list(row, 0);
    }
    const [main = Infinity, sub = 0, , version] = this.#records.slice(this.#at, this.#at + 4);
    if (main > this.#revision) return undefined;
    this.#at += 4;
    if (this.#at === this.#records.length && !this.#hasAll) this.#list(row, main + 1);
    const isLast = (this.#records[this.#at] ?? Infinity) > this.#revision;
    const valueBytes = version === 0 ? 0 : this.#valueBytes(main, sub);
    if (valueBytes !== undefined) this.#add(key.length + valueBytes, isLast && version !== 0);
    return isLast ? undefined : key;
  }

  result(): HistorySizes {
    const expanded = this.#folders.expanded().map(({ name, sum }) => ({ name, ...sum }));
    const isUsed = (row: HistoryRow): boolean => row.sizeBytes + row.revisions > 0;
    return {
      prefixes: this.#trim(this.#prefixes).filter(isUsed),
      keys: this.#trim(this.#keys).filter((row) => row.revisions > 0),
      ...this.#folders.total,
      revision: this.#revision,
      expanded: expanded.filter(isUsed),
    };
  }

  #list(row: number, from: number): void {
    this.#hasAll = this.#store.index.recordsFrom(row, from, LISTED_REVISIONS_MAX, this.#records);
    this.#at = 0;
  }

  #valueBytes(main: number, sub: number): number | undefined {
    const stored = this.#store.backend.getRevision(main, sub);
    if (stored === undefined) return undefined;
    this.#reader.read(stored);
    return this.#reader.valueEnd - this.#reader.valueStart;
  }

  #add(sizeBytes: number, isCurrent: boolean): void {
    for (const sum of this.#sums) {
      sum[isCurrent ? 'sizeBytes' : 'historyBytes'] += sizeBytes;
      if (!isCurrent) sum.revisions++;
    }
  }

  /** Names come in order, so all rows are complete when a new one begins. */
  #rowOf(rows: HistoryRow[], fullName: Binary): HistoryRow {
    const name = listed(fullName);
    const last = rows.at(-1);
    if (last?.name === name) return last;
    if (rows.length >= 2 * this.#query.limit) this.#trim(rows);
    const row = { name, ...NOTHING };
    rows.push(row);
    return row;
  }

  #trim(rows: HistoryRow[]): HistoryRow[] {
    const field = this.#field;
    rows.sort((a, b) => b[field] - a[field] || b.sizeBytes - a.sizeBytes).splice(this.#query.limit);
    return rows;
  }
}
