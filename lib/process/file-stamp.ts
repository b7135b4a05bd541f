// Tells whether files have changed, without reading them.

import { statSync } from 'node:fs';

/** Differs once one of the files was replaced or written. Throws if one is missing. */
export function stampOf(...paths: readonly string[]): string {
  const stats = paths.map((path) => statSync(path, { bigint: true }));
  return stats.map(({ ino, mtimeNs, size }) => `${ino}:${mtimeNs}:${size}`).join(';');
}
