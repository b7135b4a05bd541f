// `npm run release`: builds everything of one version into dist/release. See docs/releasing.md.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RELEASE } from '../lib/base/release.ts';
import { printErrorLine, printLine } from '../lib/process/output.ts';
import { scriptOptions } from '../lib/process/script-options.ts';

const USAGE = `Builds package, image, charts and manifests into dist/release: npm run release -- [options]

  --version X.Y.Z   first writes this version into the sources (default: ${RELEASE})
  --arch ARCH       amd64 or arm64, may be repeated (default: this machine's)`;

const TARGET = 'dist/release';
const CHARTS = ['etcd-ts-operator', 'etcd-ts-cluster'];

/** Files that name the version and are not generated. */
const VERSIONED = [
  'lib/base/release.ts',
  ...CHARTS.map((chart) => `charts/${chart}/Chart.yaml`),
  'charts/etcd-ts-cluster/values.yaml',
];

const values = scriptOptions(USAGE, {
  version: { type: 'string' },
  arch: { type: 'string', multiple: true },
});
const { version = RELEASE, arch = [process.arch === 'arm64' ? 'arm64' : 'amd64'] } = values;
if (!/^\d+\.\d+\.\d+(?:-[0-9A-Za-z.]+)?$/.test(version)) {
  printErrorLine(`${JSON.stringify(version)} is not a version such as 1.2.3\n\n${USAGE}`);
  process.exit(2);
}
if (version !== RELEASE) setVersion();
rmSync(TARGET, { recursive: true, force: true });
mkdirSync(TARGET, { recursive: true });
run('npm', 'run', '--silent', 'build');
run(process.execPath, 'dist/scripts/build-package.js');
run('npm', 'pack', '--silent', '--pack-destination', TARGET, './dist/package');
for (const each of arch) {
  const output = join(TARGET, `etcd-ts-${version}-image-${each}.tar`);
  run(process.execPath, 'dist/scripts/build-image.js', `--arch=${each}`, `--output=${output}`);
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
  for (const script of ['gen:crd', 'gen:charts', 'gen:docs']) run('npm', 'run', '--silent', script);
}

function run(command: string, ...args: readonly string[]): void {
  execFileSync(command, args, { stdio: ['ignore', 2, 2] });
}
