// Builds the package's JavaScript as one CommonJS bundle shared by modules and programs. The ES
// modules re-export it, so `import` and `require` return the same classes.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  ADDON_ENTRY,
  bundleCommonJs,
  ETCDCTL_ENTRIES,
  SERVER_ENTRY,
  TOOL_ENTRIES,
  WORKER_ENTRIES,
} from '../bundle-commonjs.ts';
import { PEERS, PUBLIC_MODULES, UNBUNDLED, versionOf } from './manifest.ts';

const ENTRIES = {
  ...SERVER_ENTRY,
  ...WORKER_ENTRIES,
  ...ETCDCTL_ENTRIES,
  ...ADDON_ENTRY,
  ...Object.fromEntries(PUBLIC_MODULES.map(({ name, path }) => [name, `${path}.ts`])),
  ...TOOL_ENTRIES,
  'remote-main': 'server/testing/remote-main.ts',
};

const KUBERNETES_CHECK = `try {
  require.resolve('@kubernetes/client-node');
} catch {
  console.error('the kubectl plugin needs another package: npm install @kubernetes/client-node@2');
  process.exit(1);
}
`;

/** A preamble for files that need peer dependencies. Its error says what to install. */
function peerCheck(peers: readonly string[]): string {
  const install = peers.map((name) => `${name}@${versionOf(name)}`).join(' ');
  const message = `this feature needs packages that are not installed: npm install ${install}`;
  return `"use strict";
try {
  for (const name of ${JSON.stringify(peers)}) require.resolve(name);
} catch {
  throw new Error(${JSON.stringify(message)});
}
`;
}

/** The files under dist/ that launchers and the plugin start. */
const PROGRAMS = {
  'ctl/etcdctl.cjs': "require('../bundle/etcdctl-cached.cjs');",
  'ctl/etcdutl.js': "require('../bundle/etcdutl.cjs');",
  'ctl/etcd-ts-backup.js': "require('../bundle/etcd-ts-backup.cjs');",
  'operator/kubectl/kubectl-etcd-ts.js': `${KUBERNETES_CHECK}require('../../bundle/kubectl-etcd-ts.cjs');`,
};

/** Returns the paths of all files that were bundled. */
export async function writeCode(directory: string): Promise<readonly string[]> {
  const { output } = await bundleCommonJs(ENTRIES, {
    directory,
    minify: true,
    external: [PEERS, UNBUNDLED],
    // The files name each other over a thousand times. Stack traces still name the functions.
    chunkFileNames: '[hash:7].cjs',
  });
  const chunks = output.filter((file) => file.type === 'chunk');
  for (const { isEntry, name, exports } of chunks) {
    if (!isEntry || !PUBLIC_MODULES.some((each) => each.name === name)) continue;
    const text = `import all from './${name}.cjs';\nexport const { ${exports.join(', ')} } = all;\n`;
    writeFileSync(join(directory, `${name}.mjs`), text);
  }
  for (const { fileName, imports, code } of chunks) {
    const peers = imports.filter((name) => PEERS.test(name) || UNBUNDLED.test(name));
    if (peers.length > 0) writeFileSync(join(directory, fileName), `${peerCheck(peers)}${code}`);
  }
  for (const [path, code] of Object.entries(PROGRAMS)) {
    const file = join(directory, '..', path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `#!/usr/bin/env node\n${code}\n`, { mode: 0o755 });
  }
  return chunks.flatMap(({ moduleIds }) => moduleIds);
}
