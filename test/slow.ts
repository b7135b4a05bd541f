// `npm run test:slow -- SUITE [arguments]`: the one entry to the suites that `npm test` leaves out.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { printErrorLine, printLine } from '../lib/process/output.ts';

/** Arguments of node. */
type Command = readonly string[];

const LOADER = new URL('support/ts-loader.mjs', import.meta.url).href;
const BUILD: Command = ['scripts/build.mjs'];

/** What each suite checks, and its commands. The user's arguments go to the last one. */
const SUITES: Readonly<Record<string, readonly [about: string, ...Command[]]>> = {
  long: [
    'the files named *.slow.test.ts',
    ['node_modules/vitest/vitest.mjs', 'run', '--project=slow'],
  ],
  sim: ['simulated clusters under faults', script('sim/main')],
  crash: ['one member that is killed and damaged', BUILD, script('robustness/crash')],
  robustness: ['the history of a cluster under faults', BUILD, script('robustness/robustness')],
  cost: ['requests that could stall a member', BUILD, script('robustness/cost')],
  memory: ['members under the limit of a cgroup', BUILD, script('robustness/memory/run')],
  smoke: ['the server on another Node, given as a path', BUILD, script('robustness/smoke')],
  cluster: ["clusters of processes, also with Debian's etcd", BUILD, script('cluster/run')],
  manual: ["the manual's commands, as printed", BUILD, script('docs/run')],
  client: ['the client while its endpoints are killed', BUILD, script('client/kills/run')],
  testing: ['etcd-ts/testing in test runners and runtimes', BUILD, script('server/testing/run')],
  console: ['the console in Chromium', BUILD, script('console/run')],
  transcripts: ["our tools' output beside etcd's", BUILD, script('compat/transcripts')],
  clientv3: ["the tests of etcd's Go client", BUILD, script('compat/clientv3')],
  e2e: ["etcd's end-to-end tests", BUILD, script('compat/e2e')],
  kubernetes: ['the operator on a real Kubernetes', BUILD, script('kubernetes/run')],
  kind: ['Docker, kind, kubeadm and systemd', BUILD, script('kind/run')],
  package: ['the npm package, installed elsewhere', BUILD, script('package/run')],
  installs: ['an installation from Git with npm, pnpm and Yarn', script('package/from-git')],
  releases: ["earlier releases' tests against the package", BUILD, script('release/run')],
  image: ['the container image', BUILD, ['dist/scripts/build-image.js'], script('image/run')],
};

const [name = '', ...args] = process.argv.slice(2);
if (Object.hasOwn(SUITES, name)) {
  const [, ...commands] = SUITES[name] ?? [''];
  for (const command of commands) {
    process.exitCode = await run(command === commands.at(-1) ? [...command, ...args] : command);
    if (process.exitCode !== 0) break;
  }
} else if (name === '--help') {
  printLine(usage());
} else {
  printErrorLine(`${name === '' ? 'name a suite' : `unknown suite "${name}"`}\n\n${usage()}`);
  process.exitCode = 2;
}

function script(path: string): Command {
  return ['--enable-source-maps', '--import', LOADER, `test/${path}.ts`];
}

async function run(command: Command): Promise<number> {
  const child = spawn(process.execPath, command, { stdio: 'inherit' });
  // Suites remove their processes and mounts on a signal, so wait for that.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal));
  const [code] = await once(child, 'exit');
  return code ?? 1;
}

function usage(): string {
  const rows = Object.entries(SUITES).map(([suite, [about]]) => `  ${suite.padEnd(13)}${about}`);
  return ['npm run test:slow -- SUITE [arguments]; see test/README.md', '', ...rows].join('\n');
}
