// Gives running processes a CPU limit each, as Kubernetes does for containers. Needs root.

import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const PERIOD_US = 100_000;
const [V1, V2] = ['/sys/fs/cgroup/cpu', '/sys/fs/cgroup'];

export async function withCpuLimit(
  pids: readonly number[],
  processors: number,
  use: () => Promise<void>,
): Promise<void> {
  const isV1 = existsSync(join(V1, 'cpu.cfs_quota_us'));
  const root = isV1 ? V1 : V2;
  const ownLine = isV1 ? /^\d+:(?:\w+,)*cpu(?:,\w+)*:(.*)/m : /^0::(.*)/m;
  const own = join(root, ownLine.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] ?? '');
  // Version 2 gives no controller to the children of a group that has processes.
  const groupOf = (pid: number): string => join(isV1 ? own : root, `etcd-ts-bench-${pid}`);
  const quotaUs = processors * PERIOD_US;
  try {
    for (const pid of pids) {
      mkdirSync(groupOf(pid));
      if (isV1) writeFileSync(join(groupOf(pid), 'cpu.cfs_quota_us'), `${quotaUs}`);
      else writeFileSync(join(groupOf(pid), 'cpu.max'), `${quotaUs} ${PERIOD_US}`);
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
