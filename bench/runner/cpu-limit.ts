// Gives processes a CPU limit each, as Kubernetes does for containers. Needs root.

import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';

const PERIOD_US = 100_000;
const [V1, V2] = ['/sys/fs/cgroup/cpu', '/sys/fs/cgroup'];

interface Limit {
  /** The group of this process. */
  readonly own: string;
  /** Where limited groups are made. */
  readonly parent: string;
  readonly file: string;
  readonly text: string;
}

/** Limits running processes. */
export async function withCpuLimit(
  pids: readonly number[],
  processors: number,
  use: () => Promise<void>,
): Promise<void> {
  const { own, parent, file, text } = limitOf(processors);
  const groupOf = (pid: number): string => join(parent, `etcd-ts-bench-${pid}`);
  try {
    for (const pid of pids) {
      mkdirSync(groupOf(pid));
      writeFileSync(join(groupOf(pid), file), text);
      writeFileSync(join(groupOf(pid), 'cgroup.procs'), `${pid}`);
    }
    await use();
  } finally {
    for (const pid of pids.filter((each) => existsSync(groupOf(each)))) {
      if (existsSync(`/proc/${pid}`)) writeFileSync(join(own, 'cgroup.procs'), `${pid}`);
      rmdirSync(groupOf(pid));
    }
  }
}

/** Each process of the launcher is limited from its start. `use` must end them all. */
export async function withLimitedLauncher(
  binary: string,
  processors: number,
  use: (launcher: string) => Promise<void>,
): Promise<void> {
  const { parent, file, text } = limitOf(processors);
  const folder = await mkdtemp(join(tmpdir(), 'etcd-ts-bench-'));
  const [launcher, prefix] = [join(folder, 'etcd'), `${basename(folder)}-`];
  const script = `#!/bin/sh -e
group=${quoted(join(parent, prefix))}$$
mkdir "$group"
echo ${text} >"$group/${file}"
echo $$ >"$group/cgroup.procs"
exec ${quoted(resolve(binary))} "$@"
`;
  try {
    writeFileSync(launcher, script, { mode: 0o755 });
    await use(launcher);
  } finally {
    await rm(folder, { recursive: true });
    for (const name of readdirSync(parent)) {
      if (name.startsWith(prefix)) rmdirSync(join(parent, name));
    }
  }
}

function limitOf(processors: number): Limit {
  const isV1 = existsSync(join(V1, 'cpu.cfs_quota_us'));
  const root = isV1 ? V1 : V2;
  const ownLine = isV1 ? /^\d+:(?:\w+,)*cpu(?:,\w+)*:(.*)/m : /^0::(.*)/m;
  const own = join(root, ownLine.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] ?? '');
  const quotaUs = Math.round(processors * PERIOD_US);
  if (isV1) return { own, parent: own, file: 'cpu.cfs_quota_us', text: `${quotaUs}` };
  // Version 2 gives no controller to the children of a group that has processes.
  return { own, parent: root, file: 'cpu.max', text: `${quotaUs} ${PERIOD_US}` };
}

function quoted(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}
