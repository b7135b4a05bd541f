// The package managers that install etcd-ts from Git, with the settings of docs/package.md.

import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { ROOT } from '../support/paths.ts';
import { mustRun } from '../support/run.ts';

export interface Manager {
  readonly name: string;
  /** The packages that provide the program. */
  readonly packages: readonly string[];
  /** It cannot install from a file URL. */
  readonly needsServer?: boolean;
  readonly add: string;
  /** Commands that install from the lock file, without development dependencies. */
  readonly production: readonly string[];
  /** Files of the project that allow the build of the dependency at this URL. */
  readonly settings?: (url: string) => Readonly<Record<string, string>>;
}

const NPM = {
  add: 'npm install',
  production: ['npm ci --omit=dev', 'npm install --omit=dev', 'NODE_ENV=production npm ci'],
};

export const MANAGERS: readonly Manager[] = [
  { name: 'npm-10', packages: ['npm@10.9.11'], ...NPM },
  { name: 'npm-11', packages: ['npm@11.19.1'], ...NPM },
  {
    name: 'npm-12',
    packages: ['npm@12.2.3'],
    ...NPM,
    settings: () => ({ '.npmrc': 'allow-git=root\n' }),
  },
  {
    name: 'pnpm',
    packages: ['pnpm@12.31.0'],
    add: 'pnpm add',
    production: ['NODE_ENV=production pnpm install --prod --frozen-lockfile'],
    settings: (url) => ({
      'pnpm-workspace.yaml': `strictDepBuilds: false\nallowBuilds:\n  "etcd-ts@${url}": true\n`,
    }),
  },
  {
    name: 'yarn-1',
    packages: ['yarn@1.22.22'],
    add: 'yarn add',
    production: ['NODE_ENV=production yarn install --production --frozen-lockfile'],
  },
  {
    name: 'yarn-4',
    needsServer: true,
    packages: ['@yarnpkg/cli-dist@4.19.0'],
    add: 'yarn add',
    production: ['NODE_ENV=production yarn workspaces focus --production'],
    settings: (url) => ({
      '.yarnrc.yml': `nodeLinker: node-modules\napprovedGitRepositories: ["${url}"]\n`,
    }),
  },
];

/**
 * Installs the manager. Returns the variables of a shell that has it, with its caches in `cache`.
 */
export async function environmentOf(manager: Manager, cache: string): Promise<NodeJS.ProcessEnv> {
  const cwd = join(ROOT, '.cache/package-managers', manager.name);
  mkdirSync(cwd, { recursive: true });
  writeFileSync(join(cwd, 'package.json'), '{ "private": true }');
  await mustRun('npm', ['install', '--no-audit', '--prefer-offline', ...manager.packages], {
    cwd,
    timeoutMs: 300_000,
  });
  const registry = (await mustRun('npm', ['config', 'get', 'registry'])).trim();
  // `npm run` describes this checkout in variables, and puts its compiler on the PATH.
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(?:npm_|INIT_CWD)/.test(name),
  );
  const path = (process.env['PATH'] ?? '')
    .split(delimiter)
    .filter((each) => !each.endsWith('.bin'));
  return {
    ...Object.fromEntries(inherited),
    PATH: [join(cwd, 'node_modules/.bin'), ...path].join(delimiter),
    XDG_CACHE_HOME: cache,
    XDG_DATA_HOME: cache,
    npm_config_cache: join(cache, 'npm'),
    npm_config_registry: registry,
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
    ...(manager.name === 'yarn-1' && { YARN_REGISTRY: registry }),
    YARN_DISABLE_SELF_UPDATE_CHECK: manager.name === 'yarn-1' ? 'true' : undefined,
    YARN_NPM_REGISTRY_SERVER: registry,
    YARN_ENABLE_TELEMETRY: '0',
  };
}
