// The other servers that tests run: earlier releases, built from Git history, and Debian's etcd.

import { existsSync, mkdirSync, realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { compatFile } from './paths.ts';
import { mustRun, run } from './run.ts';

/** The commit of each earlier release, oldest first. */
export const RELEASES = {
  '0.1.0': 'e957934dd4097538d7e20366935d4b79ee6a37ce',
  '0.2.0': 'fc6872b162b681ab47b80fec97a79607e8d2cbf4',
  '0.3.0': 'a57f8440b9b16241ef06749ce4b461987b43eff9',
  // It calls itself 0.3.0 too, and has no image tag of its own.
  '0.3.0-ac8daf93': 'ac8daf935a4a0ea305da1d8febc1cd94ee4cfb83',
  '0.4.0': 'bee6cfc801151da92b57428777f3699ea5793525',
  '0.5.0': '1154c39ff1ece8986a7f3bc93c47fca758c96de9',
  '0.6.0': 'af5d3202dd05a82f479747b15475f6587b29273b',
  '0.7.0': 'dfec72d3093bb5abd0215f96df834eff86143f5e',
} as const;

export type Release = keyof typeof RELEASES;

export const EARLIER_RELEASES = Object.keys(RELEASES) as readonly Release[];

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
