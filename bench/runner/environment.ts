// Describes the environment of a run: machine, versions and commit.

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cpus, loadavg, release, totalmem } from 'node:os';
import path from 'node:path';
import type { Run } from './results.ts';
import { OURS, type System } from './systems.ts';

/** The repository: this file may run from the sources or from dist. */
export function rootDirectory(): string {
  for (let directory = import.meta.dirname; ; directory = path.dirname(directory)) {
    if (existsSync(path.join(directory, 'bin/etcd'))) return directory;
    if (directory === path.dirname(directory)) return process.cwd();
  }
}

/** Call before the first round, while the load average reflects only other work. */
export function describeRun(root: string, systems: readonly System[], command: string): Run {
  const versions = systems.map(({ name, binary }) => `${name} ${versionText(binary)}`);
  return {
    date: new Date().toISOString().slice(0, 10),
    commit: commitText(root),
    machine: machineText(),
    programs: [...versions, `Node.js ${nodeVersionOf(systems)}`].join(', '),
    command,
  };
}

function machineText(): string {
  const list = cpus();
  return [
    `${list.length} x ${list[0]?.model.trim() ?? 'unknown'}`,
    `${Math.round(totalmem() / 1024 ** 3)} GiB`,
    `${process.platform} ${release().split('-')[0]}`,
    `load ${loadavg()[0]?.toFixed(1)} before`,
  ].join(', ');
}

function commitText(directory: string): string {
  const head = outputOf('git', ['-C', directory, 'rev-parse', '--short', 'HEAD']);
  const changes = outputOf('git', [
    '-C',
    directory,
    'status',
    '--porcelain',
    '--untracked-files=no',
    // Publishing changes these.
    ':!docs',
    ':!README.md',
  ]);
  return changes === '' ? head : `${head} with local changes`;
}

function versionText(binary: string): string {
  const text = outputOf(binary, ['--version']);
  // Ours prints the version of etcd that it matches, and then its own.
  return [...text.matchAll(/^etcd(?:-ts)? Version: (.*)/gm)].at(-1)?.[1] ?? 'unknown';
}

/** Our server prints its Node.js, which may not be this one, in place of Go's version. */
function nodeVersionOf(systems: readonly System[]): string {
  const ours = systems.find(({ name }) => name === OURS);
  const text = ours === undefined ? '' : outputOf(ours.binary, ['--version']);
  return /^Go Version: node(.*)/m.exec(text)?.[1] ?? process.versions.node;
}

function outputOf(command: string, argv: readonly string[]): string {
  try {
    return execFileSync(command, argv, {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim();
  } catch {
    return 'unknown';
  }
}
