// Finds the largest prefixes. Keys are visited in order, so a prefix is complete when the next
// begins. The sums are exact, and only the largest are kept.
import type { Binary, PrefixSize, PrefixSizes, SizeQuery } from './api.ts';
import { FolderSums } from './folder-sums.ts';
import { foundValue } from './found-value.ts';
import { folderEnd, listed } from './intervals.ts';
import type { Scanner } from './scanner.ts';
import type { Viewer } from './viewer.ts';

/** Bytes of keys and current values, without history. */
export async function measurePrefixes(
  scanner: Scanner,
  viewer: Viewer,
  query: SizeQuery,
): Promise<PrefixSizes> {
  const { store } = scanner;
  const { revision } = store;
  const folders = new FolderSums(query, { keyCount: 0, sizeBytes: 0 }, (sum) => sum.sizeBytes);
  let groups: PrefixSize[] = [];
  const largest = (): PrefixSize[] =>
    groups.sort((a, b) => b.sizeBytes - a.sizeBytes).slice(0, query.limit);
  await scanner.scan(viewer, {
    prefix: query.prefix,
    revision,
    visit: (key, row) => {
      if (!store.index.at(row, revision)) return;
      const sizeBytes = key.length + foundValue(store).length;
      const prefix = listed(groupOf(key, query));
      let group = groups.at(-1);
      if (group?.prefix !== prefix) {
        if (groups.length >= 2 * query.limit) groups = largest();
        group = { prefix, keyCount: 0, sizeBytes: 0 };
        groups.push(group);
      }
      for (const sum of [group, ...folders.enter(key)]) {
        sum.keyCount++;
        sum.sizeBytes += sizeBytes;
      }
    },
  });
  const expanded = folders.expanded().map(({ name, sum }) => ({ prefix: name, ...sum }));
  return { prefixes: largest(), ...folders.total, revision, expanded };
}

/** A key with fewer levels is a group of its own. */
export function groupOf(key: Binary, { prefix, separator, depth }: SizeQuery): Binary {
  let end = prefix.length;
  for (let level = 0; level < depth; level++) {
    end = folderEnd(key, separator, end);
    if (end === 0) return key;
  }
  return key.slice(0, end);
}
