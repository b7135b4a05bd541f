// Defines the image's four layers, from least to most frequently changed: Debian libraries, Node,
// npm packages and our code. There is no shell, so programs start through a Node shebang.
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkImports, isScript } from '../check-imports.ts';
import { precompileServer, SERVER_V8_FLAG } from '../precompile.ts';
import { PRODUCT } from './addon.ts';
import { ADDON_PACKAGE } from './addon-plan.ts';
import { type DebianPackage, fetchDebianPackages } from './debian-packages.ts';
import { APP_ROOT, type Architecture, NODE_ARCHITECTURES, USER_ID } from './image-config.ts';
import { fetchNodeBinary } from './node-binary.ts';
import { packageEntries } from './production-packages.ts';
import type { Entry } from './tar-writer.ts';

export interface Layer {
  readonly name: string;
  readonly entries: readonly Entry[];
}

export interface LayerOptions {
  /** The repository's root, built. */
  readonly root: string;
  readonly cache: string;
  readonly architecture: Architecture;
  /** A Node binary of this machine in place of the one from npm. */
  readonly node?: string;
  /** The store's addon for processors that cannot run the prebuilt one. */
  readonly portableAddon?: string | undefined;
}

/** Where server/storage/store-addon.ts looks for it. */
const PORTABLE_ADDON = `${APP_ROOT}/node_modules/${ADDON_PACKAGE}/portable/${PRODUCT}`;

/**
 * The libraries that Node and the store's addon link against, and the CA certificates. Node.js
 * needs libatomic.
 */
const PACKAGES = [
  ...['base-files', 'libc6', 'libgcc-s1', 'libstdc++6', 'libatomic1'],
  'ca-certificates',
];

/** Keeps libraries and licences, but not character sets, documentation or debugging aids. */
const WANTED =
  /^\/usr\/lib(?:64)?\/(?:[a-z0-9_]+-linux-gnu\/)?(?:ld-linux[^/]*|lib(?:c|m|dl|pthread|rt|resolv|nss_files|nss_dns|gcc_s|atomic|stdc\+\+)\.so\.[0-9.]+)$|^\/(?:usr\/lib|etc)\/os-release$|^\/etc\/debian_version$|^\/usr\/share\/doc\/[^/]+\/copyright$/;

/**
 * Our data directory, that of etcd's guides, and that of Testcontainers for Go. The image's user
 * cannot create them, and a new volume takes its owner from the image.
 */
const DATA_DIRECTORIES = ['/var/lib/etcd', '/etcd-data', '/data.etcd'];

const CERTIFICATES = 'usr/share/ca-certificates/mozilla';

/** Programs on the PATH and the module each of them starts. */
export const PROGRAMS: Readonly<Record<string, string>> = {
  etcd: 'bundle/etcd.cjs',
  etcdctl: 'ctl/etcdctl.js',
  etcdutl: 'bundle/etcdutl.cjs',
  'etcd-ts-backup': 'ctl/etcd-ts-backup.js',
  'etcd-ts-operator': 'operator/cli/main.js',
  'kubectl-etcd_ts': 'operator/kubectl/kubectl-etcd-ts.js',
  'etcd-ts-healthcheck': 'scripts/image/healthcheck.js',
};

/**
 * The size of the young generation. Under a container's usual limit V8 would give the operator
 * 1 MiB, and spend a fifth of its time collecting that. Without a limit it would take far too much.
 */
const V8_FLAGS: Readonly<Record<string, string>> = {
  etcd: SERVER_V8_FLAG,
  'etcd-ts-operator': '--max-semi-space-size=8',
};

/** Folders of dist/ that run in the image. */
const BUILT = [
  ...['lib', 'server', 'client', 'ctl', 'operator', 'console'],
  'bundle',
  'scripts/image/healthcheck.js',
];

/** Modules that the build has bundled, with the packages they import, into another file. */
const BUNDLED = /\/dist\/lib\/bucket\/(?:s3-client|s3-page|azure-client|azure-identity)\.js/;

export function imageLayers(options: LayerOptions): readonly Layer[] {
  const { root, cache, architecture, portableAddon } = options;
  const node = options.node ?? fetchNodeBinary(architecture, cache);
  const [packages, app] = [packageEntries(root, architecture), appEntries(root)];
  checkAppImports(app, packages);
  // The Node.js of another architecture may not run here, and the server works without its caches.
  const caches = NODE_ARCHITECTURES[architecture] === process.arch ? cacheEntries(root, node) : [];
  const portable: readonly Entry[] =
    portableAddon === undefined
      ? []
      : [{ kind: 'copy', path: PORTABLE_ADDON, mode: 0o644, source: portableAddon }];
  return [
    debianLayer(architecture, cache),
    {
      name: 'Node.js',
      entries: [{ kind: 'copy', path: '/usr/local/bin/node', mode: 0o755, source: node }],
    },
    { name: 'npm packages', entries: [...packages, ...portable] },
    { name: 'etcd-ts', entries: [...app, ...caches, ...programEntries(root)] },
  ];
}

function checkAppImports(app: readonly Entry[], packages: readonly Entry[]): void {
  const paths = new Set([...app, ...packages].map(({ path }) => path));
  const scripts = app.flatMap((entry) =>
    entry.kind === 'copy' && isScript(entry.path)
      ? [[entry.path, readFileSync(entry.source, 'utf8')] as const]
      : [],
  );
  checkImports({
    name: 'the image',
    scripts: new Map(scripts),
    hasFile: (path) => paths.has(path),
    hasPackage: (name) => paths.has(`${APP_ROOT}/node_modules/${name}/package.json`),
  });
}

/** The base layer: standard shared libraries and a non-root user, without a shell. */
export function debianLayer(architecture: Architecture, cache: string): Layer {
  const packages = fetchDebianPackages(PACKAGES, architecture, cache);
  return { name: `Debian: ${PACKAGES.join(', ')}`, entries: baseEntries(packages) };
}

function baseEntries(packages: readonly DebianPackage[]): readonly Entry[] {
  return [
    ...packages.flatMap(({ root }) => wantedFiles(root)),
    ...packages.map(({ name, control }) => ({
      kind: 'file' as const,
      path: `/var/lib/dpkg/status.d/${name}`,
      mode: 0o644,
      content: control,
    })),
    { kind: 'link', path: '/lib', target: 'usr/lib' },
    { kind: 'link', path: '/lib64', target: 'usr/lib64' },
    { kind: 'directory', path: '/usr/lib64', mode: 0o755 },
    {
      kind: 'file',
      path: '/etc/ssl/certs/ca-certificates.crt',
      mode: 0o644,
      content: certificates(packages),
    },
    ...userEntries(),
  ];
}

function userEntries(): readonly Entry[] {
  const user = `nonroot:x:${USER_ID}:${USER_ID}:nonroot:/nonexistent:/usr/sbin/nologin`;
  return [
    {
      kind: 'file',
      path: '/etc/passwd',
      mode: 0o644,
      content: `root:x:0:0:root:/root:/usr/sbin/nologin\n${user}\n`,
    },
    {
      kind: 'file',
      path: '/etc/group',
      mode: 0o644,
      content: `root:x:0:\nnonroot:x:${USER_ID}:\n`,
    },
    { kind: 'file', path: '/etc/nsswitch.conf', mode: 0o644, content: 'hosts: files dns\n' },
    { kind: 'directory', path: '/tmp', mode: 0o1777 },
    // Mount points, which runtimes cannot create on a read-only root.
    ...['/proc', '/sys', '/dev'].map((path) => ({ kind: 'directory' as const, path, mode: 0o755 })),
    ...DATA_DIRECTORIES.map(
      (path): Entry => ({ kind: 'directory', path, mode: 0o700, owner: USER_ID }),
    ),
  ];
}

function wantedFiles(root: string): readonly Entry[] {
  const entries: Entry[] = [];
  for (const found of readdirSync(root, { recursive: true, withFileTypes: true })) {
    const source = join(found.parentPath, found.name);
    // Packages still name some libraries by their place before /lib became a link.
    const path = source.slice(root.length).replace(/^\/(lib|lib64)\//, '/usr/$1/');
    if (!WANTED.test(path)) continue;
    if (found.isSymbolicLink()) {
      entries.push({ kind: 'link', path, target: readlinkSync(source) });
    } else if (found.isFile()) {
      const mode = statSync(source).mode & 0o777;
      entries.push({ kind: 'copy', path, mode, source });
    }
  }
  return entries;
}

/** Builds the CA bundle as the package's install script does. */
function certificates(packages: readonly DebianPackage[]): string {
  const root = packages.find(({ name }) => name === 'ca-certificates')?.root;
  if (root === undefined) throw new Error('ca-certificates is not among the packages');
  const directory = join(root, CERTIFICATES);
  const files = readdirSync(directory).sort();
  return files.map((file) => readFileSync(join(directory, file), 'utf8').trimEnd()).join('\n');
}

function appEntries(root: string): readonly Entry[] {
  const entries: Entry[] = ['package.json', 'LICENSE'].map((file) => ({
    kind: 'copy',
    path: `${APP_ROOT}/${file}`,
    mode: 0o644,
    source: join(root, file),
  }));
  for (const part of BUILT) {
    const top = join(root, 'dist', part);
    const files = part.endsWith('.js')
      ? [top]
      : readdirSync(top, { recursive: true, encoding: 'utf8' }).map((file) => join(top, file));
    for (const source of files) {
      if (!/\.(?:c?js|js\.map|br|html|svg|txt)$/.test(source) || !statSync(source).isFile())
        continue;
      if (BUNDLED.test(source)) continue;
      const path = `${APP_ROOT}${source.slice(root.length)}`;
      entries.push({ kind: 'copy', path, mode: 0o644, source });
    }
  }
  return entries;
}

function cacheEntries(root: string, node: string): readonly Entry[] {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-ts-caches-'));
  try {
    precompileServer(node, join(root, 'dist/bundle'), folder);
    return readdirSync(folder).map((file) => ({
      kind: 'file',
      path: `${APP_ROOT}/dist/bundle/${file}`,
      mode: 0o644,
      content: readFileSync(join(folder, file)),
    }));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** A program whose module was not built is left out; `missingPrograms` names it. */
function programEntries(root: string): readonly Entry[] {
  const missing = missingPrograms(root);
  return Object.entries(PROGRAMS)
    .filter(([name]) => !missing.includes(name))
    .flatMap(([name, module]): readonly Entry[] => [
      {
        kind: 'file',
        path: `${APP_ROOT}/bin/${name}`,
        mode: 0o755,
        content: launcher(name, module),
      },
      { kind: 'link', path: `/usr/local/bin/${name}`, target: `${APP_ROOT}/bin/${name}` },
    ]);
}

export function missingPrograms(root: string): readonly string[] {
  return Object.entries(PROGRAMS)
    .filter(
      ([, module]) => statSync(join(root, 'dist', module), { throwIfNoEntry: false }) === undefined,
    )
    .map(([name]) => name);
}

/**
 * A shebang allows one argument. It is for the flag that cannot be set later.
 */
function launcher(name: string, module: string): string {
  const flag = V8_FLAGS[name] === undefined ? '' : ` ${V8_FLAGS[name]}`;
  // import() would read a bundle twice, the first time to find its exports.
  const load = module.endsWith('.cjs')
    ? "(await import('node:module')).createRequire(import.meta.url)"
    : 'await import';
  return `#!/usr/local/bin/node${flag}
process.setSourceMapsEnabled(true);
${load}('../dist/${module}');
`;
}
