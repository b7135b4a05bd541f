// Goal: a dependency on our Git URL is built, with every package manager, also in production mode.
// Method: each manager installs a miniature with our `prepare` script in each of its ways, with
// empty caches; those that the commit chooses then install and run the real checkout.
// `npm run test:slow -- installs [--miniature] [MANAGER...]`. A failure means an empty package.

import { strictEqual } from 'node:assert';
import { spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { freePorts } from '../support/free-ports.ts';
import { ROOT } from '../support/paths.ts';
import { chooseToday } from '../support/rotation.ts';
import { mustRun } from '../support/run.ts';
import { Tally } from '../support/tally.ts';
import { useInstalled } from './installs.ts';
import { environmentOf, MANAGERS, type Manager } from './managers.ts';

const TIMEOUT_MS = 900_000;

const asked = process.argv.slice(2).filter((name) => name !== '--miniature');
const tally = new Tally('installs', 1);
const folder = mkdtempSync(join(tmpdir(), 'etcd-installs-'));
const [gitPort] = await freePorts(1);
const gitServer = createServer({ pauseOnConnect: true }, (socket) => {
  const args = [
    'daemon',
    '--inetd',
    '--export-all',
    '--log-destination=none',
    `--base-path=${folder}`,
  ];
  spawn('git', args, { stdio: [socket, socket, 'ignore'] });
  socket.destroy();
}).listen(gitPort, '127.0.0.1');
try {
  await checkMiniature();
  if (!process.argv.includes('--miniature')) await checkCheckout();
} finally {
  gitServer.close();
  rmSync(folder, { recursive: true, force: true });
}
await tally.finish();

async function checkMiniature(): Promise<void> {
  const repository = join(folder, 'miniature.git');
  const { name, version, scripts, files } = JSON.parse(readFileSync('package.json', 'utf8'));
  const devDependencies = { typescript: 'file:./compiler' };
  write(repository, {
    'package.json': JSON.stringify({ name, version, scripts, files, devDependencies }),
    '.gitignore': readFileSync('.gitignore', 'utf8'),
    'scripts/prepare.mjs': readFileSync('scripts/prepare.mjs', 'utf8'),
    'scripts/build.mjs': '',
    'compiler/package.json': JSON.stringify({ name: 'typescript', version, bin: { tsc: 'tsc' } }),
    'compiler/tsc': '#!/bin/sh\nmkdir -p dist/client && printf built > dist/client/index.js\n',
  });
  await shell(repository, 'npm install --package-lock-only --ignore-scripts --no-audit');
  await commit(repository);
  for (const manager of MANAGERS) {
    if (asked.length > 0 && !asked.includes(manager.name)) continue;
    await tally.run(`${manager.name} builds the miniature`, () =>
      install(manager, repository, async (project) => {
        const built = join(project, 'node_modules/etcd-ts/dist/client/index.js');
        strictEqual(readFileSync(built, 'utf8'), 'built');
      }),
    );
  }
}

/** With the files as they are now, committed or not. */
async function checkCheckout(): Promise<void> {
  const items = MANAGERS.map(({ name }) => ({ name, text: name }));
  const list = { title: 'package managers', items, parts: items.length, files: [] };
  const chosen = asked.length > 0 ? new Set(asked) : await chooseToday(list);
  const repository = join(folder, 'checkout.git');
  const files = await shell(ROOT, 'git ls-files --cached --others --exclude-standard');
  const deleted = (await shell(ROOT, 'git ls-files --deleted')).split('\n');
  for (const file of files.split('\n').filter((each) => !deleted.includes(each))) {
    cpSync(join(ROOT, file), join(repository, file));
  }
  await commit(repository);
  for (const manager of MANAGERS.filter(({ name }) => chosen.has(name))) {
    await tally.run(`${manager.name} installs the checkout`, () =>
      install({ ...manager, production: manager.production.slice(0, 1) }, repository, useInstalled),
    );
  }
}

async function install(
  manager: Manager,
  repository: string,
  check: (project: string) => Promise<unknown>,
): Promise<string> {
  const url = manager.needsServer
    ? `git://127.0.0.1:${gitPort}/${basename(repository)}`
    : `git+file://${repository}`;
  const project = mkdtempSync(join(folder, 'project-'));
  const env = await environmentOf(manager, `${project}-cache`);
  // The checkout has hundreds of dependencies to download.
  if (check === useInstalled) {
    Object.assign(env, { npm_config_cache: undefined, npm_config_prefer_offline: 'true' });
  }
  write(project, {
    'package.json': '{ "private": true, "type": "module" }',
    ...manager.settings?.(url),
  });
  for (const command of [`${manager.add} etcd-ts@${url}`, ...manager.production]) {
    await shell(project, command, env);
    await check(project).catch((error: unknown) => {
      throw new Error(`after ${command}: ${error}`);
    });
    for (const used of ['-cache', '/node_modules', '/.yarn', '/data']) {
      rmSync(`${project}${used}`, { recursive: true, force: true });
    }
  }
  return manager.production.join('; ');
}

function write(root: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text, { mode: 0o755 });
  }
}

async function commit(repository: string): Promise<void> {
  const author = '-c user.name=test -c user.email=test@localhost';
  await shell(repository, `git init --quiet && git add . && git ${author} commit -qm copy`);
}

function shell(cwd: string, command: string, env = process.env): Promise<string> {
  return mustRun('sh', ['-c', command], { cwd, env, timeoutMs: TIMEOUT_MS });
}
