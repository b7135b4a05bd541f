// `npm run build`: compiles the sources to dist/ and bundles parts, unless dist/ was built from the same sources. It is
// JavaScript because it runs before anything is compiled.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isatty } from 'node:tty';

const ROOT = resolve(import.meta.dirname, '..');

/** Written last and removed first, so that an interrupted build is repeated. */
const STAMP = join(ROOT, 'dist/built-from');

/** The compiler's incremental state, which lets it rewrite only changed files. */
const COMPILED = join(ROOT, 'dist/.tsbuildinfo');

const { include } = JSON.parse(readFileSync(join(ROOT, 'tsconfig.build.json'), 'utf8'));
/** The benchmarks import two folders of tests. Docker's build context has none of the three. */
const SOURCES = [...include, 'console', 'test/support', 'test/kubernetes'].filter((folder) =>
  existsSync(join(ROOT, folder)),
);
const SETTINGS = ['package-lock.json', 'tsconfig.json', 'tsconfig.build.json', 'scripts/build.mjs'];

const wanted = fingerprint();
const [built, count] = readStamp();
const isWhole = count === String(countBuilt());
if (!isWhole || built !== wanted) {
  if (isatty(2)) writeSync(2, 'Building etcd-ts...\n');
  rmSync(STAMP, { force: true });
  if (!isWhole) rmSync(COMPILED, { force: true });
  run(join(ROOT, 'node_modules/.bin/tsc'), ['-p', 'tsconfig.build.json']);
  run(process.execPath, ['dist/scripts/bundle-parts.js']);
  writeFileSync(STAMP, `${wanted} ${countBuilt()}`);
}

/** Covers the names and contents of all build inputs. */
function fingerprint() {
  const hash = createHash('sha256').update(process.version);
  const files = SOURCES.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true })
      .filter((file) => /\.(?:[cm]?tsx?|json|css|html|svg)$/.test(file))
      .map((file) => join(folder, file)),
  );
  for (const file of [...SETTINGS, ...files.sort()]) {
    hash.update(`\0${file}\0`).update(readFileSync(join(ROOT, file)));
  }
  return hash.digest('hex');
}

/** Counts the output files, so that deleting part of dist/ triggers a rebuild. */
function countBuilt() {
  const folders = [...SOURCES, 'bundle']
    .map((folder) => join(ROOT, 'dist', folder))
    .filter(existsSync);
  const files = folders.flatMap((folder) => readdirSync(folder, { recursive: true }));
  return files.filter((file) => /\.c?js(?:\.gz)?$/.test(file)).length;
}

function readStamp() {
  return existsSync(STAMP) ? readFileSync(STAMP, 'utf8').split(' ') : [];
}

function run(command, args) {
  const { status, error } = spawnSync(command, args, { cwd: ROOT, stdio: 'inherit' });
  if (error !== undefined) throw error;
  if (status !== 0) process.exit(status ?? 1);
}
