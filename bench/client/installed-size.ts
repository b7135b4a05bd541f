// Computes the installed size of a package, including its dependencies.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

/** Optional dependencies are not counted. */
export function installedBytes(folder: string, counted: Set<string> = new Set()): number {
  if (counted.has(folder)) return 0;
  counted.add(folder);
  const manifest = join(folder, 'package.json');
  const { dependencies = {} } = JSON.parse(readFileSync(manifest, 'utf8'));
  let bytes = bytesOf(folder);
  for (const name of Object.keys(dependencies)) {
    const found = createRequire(manifest)
      .resolve.paths(`${name}/`)
      ?.map((path) => join(path, name))
      .find(existsSync);
    if (found === undefined) throw new Error(`${name} is not installed`);
    bytes += installedBytes(found, counted);
  }
  return bytes;
}

function bytesOf(path: string): number {
  const stats = statSync(path);
  if (!stats.isDirectory()) return stats.size;
  return readdirSync(path)
    .filter((name) => name !== 'node_modules')
    .reduce((sum, name) => sum + bytesOf(join(path, name)), 0);
}
