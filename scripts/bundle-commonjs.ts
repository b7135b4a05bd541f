// Builds the CommonJS bundles for the launchers in bin/ and the npm package. Loading a few files
// synchronously takes far less time and memory than loading hundreds of modules.

import { resolve } from 'node:path';
import { build, type RolldownOutput } from 'rolldown';
import { PLAIN_EXPORTS } from './plain-exports.ts';

/** Sources by the name of their bundled file. */
export type Entries = Readonly<Record<string, string>>;

export const SERVER_ENTRY: Entries = { etcd: 'server/cli/main.ts' };

/** The same behind a loader of its precompiled code, for the checkout and the image. */
export const PRECOMPILED_SERVER_ENTRIES: Entries = {
  etcd: 'server/cli/main-cached.ts',
  'etcd-main': 'server/cli/main.ts',
};

/** Threads and processes that a member starts by name, from the directory of its own code. */
export const WORKER_ENTRIES: Entries = {
  'store-worker': 'server/storage/rocks/bulk/store-worker.ts',
  'watchdog-worker': 'server/cli/watchdog-worker.ts',
  'seal-worker': 'lib/age/seal-worker.ts',
  'verify-base': 'server/archive/verify-base.ts',
};

/** The entry point of bin/build-addon. */
export const ADDON_ENTRY: Entries = { 'build-addon': 'scripts/build-own-addon.ts' };

export const ETCDCTL_ENTRIES: Entries = {
  etcdctl: 'ctl/etcdctl.ts',
  'etcdctl-cached': 'ctl/etcdctl-cached.ts',
};

/** For the checkout and the image. The npm package has etcdutl among its tools. */
export const ETCDUTL_ENTRIES: Entries = {
  etcdutl: 'ctl/etcdutl.ts',
  'etcdutl-cached': 'ctl/etcdutl-cached.ts',
};

export const TOOL_ENTRIES: Entries = {
  etcdutl: 'ctl/etcdutl.ts',
  'etcd-ts-backup': 'ctl/etcd-ts-backup.ts',
  'kubectl-etcd-ts': 'operator/kubectl/kubectl-etcd-ts.ts',
};

/** Native code, large packages for one feature, and what gRPC loads only for servers. */
const EXTERNAL = [/^@(?:nxtedition|opentelemetry|kubernetes)\//, '@grpc/proto-loader'];

export interface BundleSettings {
  /** The checkout; by default the one whose dist/ this module runs from. */
  readonly root?: string;
  readonly directory: string;
  /** Without it, stack traces name every function and the file marks each source's region. */
  readonly minify: boolean;
  /** Further packages to leave out of the bundle. */
  readonly external?: readonly RegExp[];
  /** The pattern for the names of shared files. */
  readonly chunkFileNames?: string;
}

export function bundleCommonJs(
  entries: Entries,
  {
    root = resolve(import.meta.dirname, '../..'),
    directory,
    minify,
    external = [],
    chunkFileNames = '[name]-[hash].cjs',
  }: BundleSettings,
): Promise<RolldownOutput> {
  return build({
    input: entries,
    cwd: root,
    platform: 'node',
    external: [...EXTERNAL, ...external],
    plugins: [PLAIN_EXPORTS],
    transform: { target: 'node26' },
    output: {
      dir: directory,
      format: 'cjs',
      strict: true,
      entryFileNames: '[name].cjs',
      chunkFileNames,
      // Neither Jest nor a script from the code cache has import().
      dynamicImportInCjs: false,
      comments: false,
      // A single non-Latin-1 character would double the memory that V8 uses for the source.
      charset: 'ascii',
      minify: minify && {
        mangle: { keepNames: true },
        compress: { target: 'node26', keepNames: { function: true, class: true } },
      },
    },
    logLevel: 'silent',
  });
}
