// The other servers that tests run: the previous release, from Git history, and Debian's etcd.

import { existsSync, mkdirSync, realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { compatFile } from './paths.ts';
import { mustRun, run } from './run.ts';

/** The commits of earlier releases. */
export const RELEASES = {
  '0.7.0': 'dfec72d3093bb5abd0215f96df834eff86143f5e',
  '0.8.0': '81bef77089844b5151ed135b74d3613da6d473ab',
} as const;

export type Release = keyof typeof RELEASES;

/** The releases that the server's tests upgrade from, and go back to. */
export const EARLIER_RELEASES: readonly Release[] = ['0.8.0'];

const BUILD_TIMEOUT_MS = 900_000;

/** The stamp is written last, so a build that was interrupted starts over. */
const BUILD = `
set -euo pipefail
commit=$1 folder=$2
[ -e "$folder/.built" ] && exit
rm -rf "$folder"
mkdir "$folder"
git archive "$commit" | tar -x -C "$folder"
cd "$folder"
npm ci --include=dev --prefer-offline --no-audit --no-fund
node scripts/build.mjs
touch .built
`;

/**
 * The folder of a checkout of `release`, with its own `node_modules` and `dist`, so that `bin/etcd`
 * runs. All callers share it: do not change its sources.
 */
export async function builtRelease(
  release: Release,
  repository: string = resolve(import.meta.dirname, '../..'),
): Promise<string> {
  const commit = RELEASES[release];
  const cache = join(repository, '.cache/releases');
  mkdirSync(cache, { recursive: true });
  const folder = join(realpathSync(cache), release);
  if (existsSync(join(folder, '.built'))) return folder;

  const found = await run('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: repository });
  if (found.code !== 0) {
    throw new Error(
      `release ${release} is built from commit ${commit}, which ${repository} lacks: ` +
        `use a full clone, or run "git fetch --unshallow"\n${found.stderr}`,
    );
  }
  // The kernel releases the lock of a caller that is killed.
  await mustRun('flock', [`${folder}.lock`, 'bash', '-c', BUILD, 'build', commit, folder], {
    cwd: repository,
    timeoutMs: BUILD_TIMEOUT_MS,
  });
  return folder;
}

let etcdBin: Promise<string> | undefined;

/** The binary of Debian's Go etcd, which is fetched when first needed. */
export function debianEtcd(): Promise<string> {
  etcdBin ??= mustRun(compatFile('fetch-etcd.sh'), [], { timeoutMs: BUILD_TIMEOUT_MS }).then(
    (cache) => join(cache.trim(), 'root/usr/bin/etcd'),
  );
  return etcdBin;
}
