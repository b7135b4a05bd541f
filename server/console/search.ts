// Finds a substring in keys, and optionally in values. One request does a bounded amount of work,
// and says where the next can continue.

import type { Binary, SearchHit, SearchQuery, SearchResult } from './api.ts';
import { foundValue } from './found-value.ts';
import { binaryOf, bytesOf, END, listed } from './intervals.ts';
import {
  EXCERPT_BYTES,
  SEARCH_BYTES_MAX,
  SEARCH_HITS_MAX,
  SEARCH_KEYS_MAX,
  SHORT_SEARCH_FRACTION,
} from './limits.ts';
import type { Scanner } from './scanner.ts';
import type { Viewer } from './viewer.ts';

export async function search(
  scanner: Scanner,
  viewer: Viewer,
  query: SearchQuery,
): Promise<SearchResult> {
  const { revision } = scanner.store;
  const wanted = lowerCase(bytesOf(query.text));
  const hits: SearchHit[] = [];
  let [visited, keyCount, bytes] = [0, 0, 0];
  const share = query.isShort ? SHORT_SEARCH_FRACTION : 1;
  let next: Binary | undefined;
  const visit = (key: Binary, row: number): Binary | undefined => {
    if (
      hits.length >= SEARCH_HITS_MAX ||
      visited++ >= SEARCH_KEYS_MAX * share ||
      bytes >= SEARCH_BYTES_MAX * share
    ) {
      next = key;
      return END;
    }
    if (!scanner.store.index.at(row, revision)) return undefined;
    keyCount++;
    bytes += key.length;
    if (lowerCase(bytesOf(key)).includes(wanted)) hits.push({ key: listed(key) });
    else if (query.inValues) {
      const value = foundValue(scanner.store);
      bytes += value.length;
      const at = lowerCase(value).indexOf(wanted);
      if (at >= 0)
        hits.push({ key: listed(key), excerpt: excerptOf(value, at, at + wanted.length) });
    }
    return undefined;
  };
  await scanner.scan(viewer, { prefix: query.prefix, from: query.from, revision, visit });
  return { hits, keyCount, totalKeys: scanner.count(viewer, query.prefix), next };
}

/** ASCII letters only, so that offsets and all other bytes stay as they are. */
function lowerCase(bytes: Uint8Array): Buffer {
  const copy = Buffer.from(bytes);
  for (let i = 0; i < copy.length; i++) {
    const byte = copy[i] as number;
    if (byte >= 0x41 && byte <= 0x5a) copy[i] = byte | 0x20;
  }
  return copy;
}

/** The match and its surroundings, cut between UTF-8 characters. */
function excerptOf(value: Uint8Array, start: number, end: number): Binary {
  const isInside = (at: number): boolean => ((value[at] ?? 0) & 0xc0) === 0x80;
  let [from, to] = [Math.max(start - EXCERPT_BYTES, 0), end + EXCERPT_BYTES];
  while (from < start && isInside(from)) from++;
  while (to > end && isInside(to)) to--;
  return binaryOf(value.subarray(from, to));
}
