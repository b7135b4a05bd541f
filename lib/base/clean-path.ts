// The one form in which paths given by people are used: other code puts names together from them,
// and "/x/wal/" with ".tmp" behind it is another place than "/x/wal" with it. Go:
// path/filepath.Clean.

import { normalize } from 'node:path';

/** The shortest equal path, without a slash at its end; nothing stays nothing. */
export function cleanPath(path: string): string {
  if (path === '') return '';
  const short = normalize(path);
  return short.length > 1 && short.endsWith('/') ? short.slice(0, -1) : short;
}
