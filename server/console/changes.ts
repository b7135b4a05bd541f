// Finds the keys that differ between two revisions, from the index alone.
import { EtcdError } from '../../lib/base/errors.ts';
import type { Change, Comparison, Listing } from './api.ts';
import { END, listed } from './intervals.ts';
import { ROWS_MAX } from './limits.ts';
import type { Scanner } from './scanner.ts';
import type { Viewer } from './viewer.ts';

export async function readChanges(
  scanner: Scanner,
  viewer: Viewer,
  { prefix, from, to }: Comparison,
): Promise<Listing<Change>> {
  if (Math.max(from, to) > scanner.store.revision) throw new EtcdError('futureRev');
  const rows: Change[] = [];
  await scanner.scan(viewer, {
    prefix,
    revision: Math.min(from, to),
    visit: (key, row) => {
      const { index } = scanner.store;
      const before = index.at(row, from) ? index.main : 0;
      const after = index.at(row, to) ? index.main : 0;
      if (before !== after) rows.push({ key: listed(key), kind: kindOf(before, after) });
      return rows.length > ROWS_MAX ? END : undefined;
    },
  });
  return { rows: rows.slice(0, ROWS_MAX), hasMore: rows.length > ROWS_MAX };
}

function kindOf(before: number, after: number): Change['kind'] {
  if (before === 0) return 'created';
  return after === 0 ? 'deleted' : 'modified';
}
