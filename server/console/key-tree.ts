// Presents keys as the rows of a tree. The member keeps no state between requests: an outline gives
// the number of rows and marks some of them, and each page of rows starts at a mark.

import type { Binary, Mark, Outline, Tree, TreePage, TreeRow } from './api.ts';
import { END, folderEnd, listed, prefixEnd } from './intervals.ts';
import { DEPTH_MAX, MARK_BYTES_MAX, MARKS_MAX } from './limits.ts';
import type { Scanner } from './scanner.ts';
import type { Viewer } from './viewer.ts';

const TOP: Mark = { key: '', isFolder: true };

export async function readOutline(scanner: Scanner, viewer: Viewer, tree: Tree): Promise<Outline> {
  let marks = [TOP];
  let markBytes = 0;
  let stride = 1;
  let rowCount = 0;
  await walkRows(scanner, viewer, { ...tree, from: TOP }, ({ key, isFolder }) => {
    if (rowCount++ !== marks.length * stride) return true;
    marks.push({ key, isFolder });
    markBytes += key.length;
    while (marks.length > MARKS_MAX || markBytes > MARK_BYTES_MAX) {
      marks = marks.filter((_, i) => i % 2 === 0);
      markBytes = marks.reduce((sum, mark) => sum + mark.key.length, 0);
      stride *= 2;
    }
    return true;
  });
  return { rowCount, stride, marks };
}

export async function readRows(
  scanner: Scanner,
  viewer: Viewer,
  page: TreePage,
): Promise<TreeRow[]> {
  const rows: TreeRow[] = [];
  let { skip } = page;
  await walkRows(scanner, viewer, page, (row) => {
    if (skip-- > 0) return true;
    const key = listed(row.key);
    rows.push(key === row.key ? { ...row, key } : { ...row, key, isTruncated: true });
    return rows.length < page.limit;
  });
  return rows.map((row) =>
    row.isFolder ? { ...row, keyCount: scanner.count(viewer, row.key) } : row,
  );
}

/** How many rows `key` lies after the mark; null if it has no row. */
export async function findRow(
  scanner: Scanner,
  viewer: Viewer,
  tree: Tree & { readonly from: Mark },
  key: Binary,
): Promise<number | null> {
  let rows = 0;
  let found: number | null = null;
  await walkRows(scanner, viewer, tree, (row) => {
    if (!row.isFolder && row.key === key) found = rows;
    rows++;
    return row.key <= key;
  });
  return found;
}

/** Until `take` returns false. A collapsed folder costs one search, whatever it holds. */
function walkRows(
  scanner: Scanner,
  viewer: Viewer,
  tree: Tree & { readonly from: Mark },
  take: (row: TreeRow) => boolean,
): Promise<void> {
  const { prefix, separator, revision, from } = tree;
  const expanded = new Set(tree.expanded);
  // Folders that sort before this are above the next row.
  let unseen = from.isFolder ? from.key : `${from.key}\0`;
  return scanner.scan(viewer, {
    prefix,
    revision,
    from: from.key,
    visit: (key, row) => {
      if (!scanner.store.index.at(row, revision)) return undefined;
      let depth = 0;
      let nameOffset = 0;
      let end = folderEnd(key, separator, prefix.length);
      for (; end > 0 && depth < DEPTH_MAX; depth++) {
        const folder = key.slice(0, end);
        if (folder >= unseen) {
          if (!take({ key: folder, isFolder: true, depth, nameOffset })) return END;
          unseen = `${folder}\0`;
        }
        if (!expanded.has(folder)) return prefixEnd(folder);
        nameOffset = end;
        end = folderEnd(key, separator, end);
      }
      return take({ key, isFolder: false, depth, nameOffset }) ? undefined : END;
    },
  });
}
