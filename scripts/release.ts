// `npm run release`: builds everything of one version into dist/release. See docs/releasing.md.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RELEASE } from '../lib/base/release.ts';
import { printErrorLine, printLine } from '../lib/process/output.ts';
import { scriptOptions } from '../lib/process/script-options.ts';
import { IMAGE_REPOSITORY, SOURCE_URL } from './image/image-config.ts';

const USAGE = `Builds package, image, charts and manifests into dist/release: npm run release -- [options]

  --version X.Y.Z           first writes this version into the sources (default: ${RELEASE})
  --repository OWNER/NAME   first writes the addresses of this GitHub repository into the sources
  --registry HOST           with --repository: the registry of the image (default: ghcr.io)
  --arch ARCH               amd64 or arm64, may be repeated (default: this machine's)
  --sources-only            builds nothing`;

const TARGET = 'dist/release';
const CHARTS = ['etcd-ts-operator', 'etcd-ts-cluster'];

/** Files that name the version and are not generated. */
const VERSIONED = ['lib/base/release.ts', ...CHARTS.map((chart) => `charts/${chart}/Chart.yaml`)];

/** Pages also say what holds since a release, so only these mentions follow the version. */
const CURRENT_IN_PAGES = ['etcd-ts:v', 'etcd-ts-'];
const PAGES = ['README*.md', 'docs/*.md', 'charts/*.md'];

/** These record earlier releases. */
const HISTORY = [':!CHANGELOG.md', ':!test/fixtures'];

const values = scriptOptions(USAGE, {
  version: { type: 'string' },
  repository: { type: 'string' },
  registry: { type: 'string' },
  arch: { type: 'string', multiple: true },
  'sources-only': { type: 'boolean' },
});
const { version = RELEASE, arch = [process.arch === 'arm64' ? 'arm64' : 'amd64'] } = values;
const { repository, registry = 'ghcr.io' } = values;
if (!/^\d+\.\d+\.\d+(?:-[0-9A-Za-z.]+)?$/.test(version)) {
  refuse(`${JSON.stringify(version)} is not a version such as 1.2.3`);
}
if (repository === undefined) {
  if (values.registry !== undefined) refuse('--registry needs --repository');
} else if (!/^[\w-]+\/[\w.-]+$/.test(repository)) {
  refuse(`${JSON.stringify(repository)} is not a repository such as etcd-ts/etcd-ts`);
}
if (!/^[\w.-]+(?::\d+)?$/.test(registry)) refuse(`${JSON.stringify(registry)} is not a host`);
if (repository !== undefined) setRepository(repository);
if (version !== RELEASE) setVersion();
if (values['sources-only'] === true) process.exit(0);
rmSync(TARGET, { recursive: true, force: true });
mkdirSync(TARGET, { recursive: true });
run('npm', 'run', '--silent', 'build');
run(process.execPath, 'dist/scripts/build-package.js');
run('npm', 'pack', '--silent', '--pack-destination', TARGET, './dist/package');
for (const each of arch) {
  const output = join(TARGET, `etcd-ts-${version}-image-${each}.tar`);
  const flags = [`--arch=${each}`, '--portable', `--output=${output}`];
  run(process.execPath, 'dist/scripts/build-image.js', ...flags);
}
// A packaged chart is its folder in a tar file.
for (const chart of CHARTS) {
  run('tar', '-czf', join(TARGET, `${chart}-${version}.tgz`), '-C', 'charts', chart);
}
const definitions = readdirSync('manifests/crds').map((name) => `manifests/crds/${name}`);
const documents = [...definitions, 'manifests/operator.yaml'].map((path) =>
  readFileSync(path, 'utf8'),
);
writeFileSync(join(TARGET, `etcd-ts-${version}-install.yaml`), documents.join('---\n'));
const sums = readdirSync(TARGET).map((name) => {
  const hash = createHash('sha256').update(readFileSync(join(TARGET, name)));
  return `${hash.digest('hex')}  ${name}`;
});
writeFileSync(join(TARGET, 'SHA256SUMS'), `${sums.join('\n')}\n`);
printLine(sums.join('\n'));

function setVersion(): void {
  run('npm', 'version', version, '--no-git-tag-version', '--ignore-scripts');
  for (const path of VERSIONED) {
    writeFileSync(path, readFileSync(path, 'utf8').replaceAll(RELEASE, version));
  }
  for (const before of CURRENT_IN_PAGES) replace(before + RELEASE, before + version, PAGES);
  for (const script of ['gen:crd', 'gen:charts', 'gen:docs']) run('npm', 'run', '--silent', script);
}

function setRepository(name: string): void {
  // The operator knows its own image by the last part of the name.
  const path = `${name.toLowerCase().replace(/\/etcd-ts$/, '')}/etcd-ts`;
  replace(IMAGE_REPOSITORY, `${registry}/${path}`, HISTORY);
  replace(SOURCE_URL, `https://github.com/${name}`, HISTORY);
}

/** In the files of Git that `pathspecs` select. */
function replace(text: string, by: string, pathspecs: readonly string[]): void {
  const listed = execFileSync('git', ['ls-files', '-z', '--', ...pathspecs], { encoding: 'utf8' });
  for (const path of listed.split('\0').filter(existsSync)) {
    const content = readFileSync(path, 'utf8');
    if (content.includes(text)) writeFileSync(path, content.replaceAll(text, by));
  }
}

function refuse(problem: string): never {
  printErrorLine(`${problem}\n\n${USAGE}`);
  process.exit(2);
}

function run(command: string, ...args: readonly string[]): void {
  execFileSync(command, args, { stdio: ['ignore', 2, 2] });
}
