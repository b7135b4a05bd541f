// The program behind precompile.ts: `node write-code-caches.js BUNDLE TARGET`. It runs on the
// Node.js that will read the caches.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { cacheOf, cachePathOf, scriptOf } from '../lib/process/cached-loader.ts';

/** What every member loads. Files that only a feature needs are required inside functions. */
const ALWAYS_LOADED = /^(?:etcd-main|serve-process-.*)\.cjs$/;
const TOP_LEVEL_REQUIRE = /^const \S+ = require\("\.\/([^"]+)"\);$/gm;

const [bundle = '', target = ''] = process.argv.slice(2);
const names = readdirSync(bundle);
const files = new Set(names.filter((name) => ALWAYS_LOADED.test(name)));
for (const file of files) {
  const source = readFileSync(join(bundle, file));
  const required = [...source.toString().matchAll(TOP_LEVEL_REQUIRE)].map(([, name]) => name);
  // A name cut from the source would bring that whole source into its cache.
  for (const name of names) if (required.includes(name)) files.add(name);
  setFlagsFromString('--no-lazy');
  const script = scriptOf(file, source);
  // A cache records the flags, which must be the server's again.
  setFlagsFromString('--lazy');
  writeFileSync(join(target, cachePathOf(file)), cacheOf(source, script));
}
