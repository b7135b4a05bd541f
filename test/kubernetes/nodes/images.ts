// The images that nodes have from the start, since there is no registry: ours (`npm run
// image`), the one that holds a Pod's namespaces, and Debian's etcd as an image that somebody else
// made.

import { copyFileSync, existsSync, mkdirSync, readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { writeArchive } from '../../../scripts/image/archive.ts';
import { fetchDebianPackages } from '../../../scripts/image/debian-packages.ts';
import {
  type Architecture,
  IMAGE_REPOSITORY,
  USER_ID,
} from '../../../scripts/image/image-config.ts';
import { debianLayer, type Layer } from '../../../scripts/image/layers.ts';
import { ROOT } from '../../support/paths.ts';
import { builtRelease, type Release } from '../../support/releases.ts';
import { mustRun } from '../../support/run.ts';
import { runToEnd } from '../processes.ts';
import { NODES_FOLDER, PAUSE_IMAGE } from './plan.ts';

export const DEBIAN_ETCD = { repository: 'etcd-ts.test/debian-etcd', version: '3.5.16' } as const;

/** What manifests/samples/sidecar.yaml names; here it only waits. */
const SIDECAR_IMAGE = 'docker.io/fluent/fluent-bit:3.1';

export const ARCHITECTURE: Architecture = process.arch === 'arm64' ? 'arm64' : 'amd64';
export const CACHE: string = join(ROOT, '.cache/image');
/** The archive of this checkout's image. */
export const OWN_IMAGE: string = join(NODES_FOLDER, 'images/etcd-ts.tar');
export const IMAGE_MS = 600_000;
const PATH = 'PATH=/usr/local/bin:/usr/bin:/bin';

/**
 * Puts the archives where every node takes its images from. Made anew, ours; the others come from
 * the cache.
 */
export async function prepareImages(): Promise<void> {
  const folder = join(NODES_FOLDER, 'images');
  mkdirSync(folder, { recursive: true });
  await runToEnd(process.execPath, ['dist/scripts/build-image.js', `--output=${OWN_IMAGE}`]);
  const pause = await cachedImage('pause-and-sidecar', makePause);
  copyFileSync(pause, join(folder, 'pause-and-sidecar.tar'));
  copyFileSync(await debianEtcdImage(), join(folder, 'debian-etcd.tar'));
}

export function debianEtcdImage(): Promise<string> {
  return cachedImage('debian-etcd', makeDebianEtcd);
}

/** The archive of an earlier release's image, built by that release, under its own tag. */
export function releaseImage(release: Release): Promise<string> {
  return cachedImage(`release-${release}`, async (output) => {
    const flags = [`--output=${output}`, `--tag=${IMAGE_REPOSITORY}:v${release}`];
    const options = { cwd: await builtRelease(release), timeoutMs: IMAGE_MS };
    await mustRun(process.execPath, ['dist/scripts/build-image.js', ...flags], options);
  });
}

export async function cachedImage(
  name: string,
  make: (output: string) => Promise<void>,
): Promise<string> {
  const cached = join(CACHE, `${name}-${ARCHITECTURE}.tar`);
  if (existsSync(cached)) return cached;
  mkdirSync(CACHE, { recursive: true });
  await make(`${cached}.new`);
  renameSync(`${cached}.new`, cached);
  return cached;
}

export async function loadIntoKind(cluster: string, archive: string): Promise<void> {
  const args = ['load', 'image-archive', '--name', cluster, archive];
  await mustRun('kind', args, { timeoutMs: IMAGE_MS });
}

export async function loadIntoNodes(archive: string): Promise<void> {
  const sockets = readdirSync(NODES_FOLDER).map((node) =>
    join(NODES_FOLDER, node, 'containerd.sock'),
  );
  for (const socket of sockets.filter((path) => existsSync(path))) {
    const args = ['--address', socket, '--namespace', 'k8s.io', 'images', 'import', archive];
    await mustRun('ctr', args, { timeoutMs: IMAGE_MS });
  }
}

/** catatonit is one static program that waits and reaps: what the original does. */
async function makePause(output: string): Promise<void> {
  await writeArchive({
    layers: [programs('catatonit', ['catatonit'])],
    architecture: ARCHITECTURE,
    config: { Env: [PATH], Cmd: ['/usr/bin/catatonit', '-P'] },
    references: [PAUSE_IMAGE, SIDECAR_IMAGE],
    output,
  });
}

async function makeDebianEtcd(output: string): Promise<void> {
  await writeArchive({
    layers: [
      debianLayer(ARCHITECTURE, CACHE),
      programs('etcd-server', ['etcd'], DEBIAN_ETCD.version),
      programs('etcd-client', ['etcdctl'], DEBIAN_ETCD.version),
    ],
    architecture: ARCHITECTURE,
    config: { Env: [PATH], User: `${USER_ID}:${USER_ID}`, Cmd: ['/usr/bin/etcd'] },
    references: [`${DEBIAN_ETCD.repository}:v${DEBIAN_ETCD.version}`],
    output,
  });
}

/** Programs of a Debian package, which is of that version if one is given. */
function programs(name: string, files: readonly string[], version: string = ''): Layer {
  const [found] = fetchDebianPackages([name], ARCHITECTURE, CACHE);
  if (found === undefined) throw new Error(`apt-get did not bring ${name}`);
  if (!found.control.includes(`\nVersion: ${version}`)) {
    throw new Error(`Debian's ${name} is not ${version}:\n${found.control}`);
  }
  return {
    name: `Debian: ${name}`,
    entries: files.map((file) => ({
      kind: 'copy',
      path: `/usr/bin/${file}`,
      mode: 0o755,
      source: join(found.root, 'usr/bin', file),
    })),
  };
}
