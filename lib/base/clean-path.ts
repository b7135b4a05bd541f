// Normalizes user-supplied paths. Other code appends to them, and "/x/wal/" + ".tmp" is a different
// location from "/x/wal" + ".tmp". Go: path/filepath.Clean.

import { normalize } from 'node:path';

/** The shortest equivalent path, without a trailing slash. An empty path stays empty. */
export function cleanPath(path: string): string {
  if (path === '') return '';
  const short = normalize(path);
  return short.length > 1 && short.endsWith('/') ? short.slice(0, -1) : short;
}
