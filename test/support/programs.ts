// Bundles the programs that tests start, as the build does. A bundle starts several times faster
// than the sources, and is shared by all tests until a source file changes.
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';

const ROOT = resolve(import.meta.dirname, '../..');
/** Inside the checkout, where the bundles find their native packages and the console's page. */
const CACHE = join(ROOT, 'dist/test-programs');
const SOURCES = ['lib', 'client', 'server', 'ctl', 'operator'];
const SETTINGS = ['package-lock.json', 'scripts/bundle-commonjs.ts', 'test/support/programs.ts'];
/** A test run that began before the sources changed may still use an older bundle. */
const KEPT_MS = 3_600_000;

const directory = join(CACHE, fingerprint());
if (!existsSync(directory)) await bundleAll();

type Program = 'etcd' | 'etcdctl' | 'etcdutl' | 'etcd-ts-backup' | 'plugin';

/** The scripts to pass to `node`. */
export const PROGRAMS: Readonly<Record<Program, string>> = {
  etcd: join(directory, 'bundle/etcd.cjs'),
  etcdctl: join(directory, 'bundle/etcdctl-cached.cjs'),
  etcdutl: join(directory, 'bundle/etcdutl.cjs'),
  'etcd-ts-backup': join(directory, 'bundle/etcd-ts-backup.cjs'),
  plugin: join(directory, 'bundle/kubectl-etcd-ts.cjs'),
};

function fingerprint(): string {
  const files = SOURCES.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts'))
      .map((file) => join(folder, file)),
  );
  const hash = createHash('sha256');
  for (const file of [...SETTINGS, ...files.sort()]) {
    hash.update(`${file} ${statSync(join(ROOT, file)).ctimeMs}\n`);
  }
  return hash.digest('hex').slice(0, 16);
}

async function bundleAll(): Promise<void> {
  const { bundleCommonJs, ETCDCTL_ENTRIES, SERVER_ENTRY, TOOL_ENTRIES, WORKER_ENTRIES } =
    await import('../../scripts/bundle-commonjs.ts');
  mkdirSync(CACHE, { recursive: true });
  removeOld();
  const partial = mkdtempSync(join(CACHE, 'partial-'));
  try {
    await bundleCommonJs(
      { ...SERVER_ENTRY, ...WORKER_ENTRIES, ...ETCDCTL_ENTRIES, ...TOOL_ENTRIES },
      { root: ROOT, directory: join(partial, 'bundle'), minify: false },
    );
    // Where the plugin looks for etcdctl, and etcdctl for etcdutl.
    mkdirSync(join(partial, 'ctl'));
    writeFileSync(join(partial, 'ctl/etcdctl.cjs'), "require('../bundle/etcdctl-cached.cjs');");
    writeFileSync(join(partial, 'ctl/etcdutl.js'), "import('../bundle/etcdutl.cjs');");
    renameSync(partial, directory);
  } catch (error) {
    rmSync(partial, { recursive: true, force: true });
    // Another worker may have finished first.
    if (!existsSync(directory)) throw error;
  }
}

function removeOld(): void {
  for (const name of readdirSync(CACHE)) {
    const path = join(CACHE, name);
    const madeMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (Date.now() - madeMs > KEPT_MS) rmSync(path, { recursive: true, force: true });
  }
}
