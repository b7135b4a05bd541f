// Lists the revisions of one key, deletions included, from the index alone.
import type { Binary, KeyRevision, Listing } from './api.ts';
import { END } from './intervals.ts';
import { HISTORY_ROWS_MAX } from './limits.ts';
import type { Scanner } from './scanner.ts';
import type { Viewer } from './viewer.ts';

/** Those up to `upTo`, the newest first. Empty for a key that the viewer may not read. */
export async function readHistory(
  scanner: Scanner,
  viewer: Viewer,
  key: Binary,
  upTo: number,
): Promise<Listing<KeyRevision>> {
  const { store } = scanner;
  const rows: KeyRevision[] = [];
  const visit = (found: Binary, row: number): Binary => {
    if (found !== key) return END;
    const { index } = store;
    const oldest: number[] = [];
    index.recordsFrom(row, 0, 1, oldest);
    // The index may still hold what a running compaction has made unreadable.
    const first = Math.max(oldest[0] ?? Number.POSITIVE_INFINITY, store.compactRevision);
    for (let at = upTo; at >= first; at = index.main - 1) {
      // Unlike `at`, this also sets the fields for a deletion.
      index.atChange(row, at, Number.POSITIVE_INFINITY);
      if (rows.push({ revision: index.main, version: index.version }) > HISTORY_ROWS_MAX) break;
    }
    return END;
  };
  await scanner.scan(viewer, { prefix: key, revision: store.revision, visit });
  return { rows: rows.slice(0, HISTORY_ROWS_MAX), hasMore: rows.length > HISTORY_ROWS_MAX };
}
