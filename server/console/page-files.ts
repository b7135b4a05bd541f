// Loads the page's static files once, so that no request can name a path on the disk.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import type { HttpResponse } from '../http/types.ts';

const FILES = [
  ['/', 'index.html', 'text/html'],
  ['/main.js', 'main.js.br', 'text/javascript'],
  ['/editor.js', 'editor.js.br', 'text/javascript'],
  ['/style.css', 'style.css.br', 'text/css'],
  ['/icon.svg', 'icon.svg', 'image/svg+xml'],
] as const;

/** By path. Throws when the page is not built. */
export function readPageFiles(): ReadonlyMap<string, HttpResponse> {
  // Resolved by the package's name, which works for sources, compiled modules and bundles.
  const manifest = createRequire(import.meta.url).resolve('etcd-ts/package.json');
  return new Map(
    FILES.map(([path, file, type]) => {
      const stored = readFileSync(join(manifest, '../dist/console', file));
      const body = file.endsWith('.br') ? brotliDecompressSync(stored) : stored;
      return [path, { status: 200, headers: { 'content-type': `${type}; charset=utf-8` }, body }];
    }),
  );
}
