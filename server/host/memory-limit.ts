// Finds the memory limit that the system sets. Node looks only at the process's own cgroup in its
// usual place, and so misses the limit of a Pod or a systemd slice. It also takes a soft limit,
// which the kernel does not enforce, for the limit.

import { statfsSync } from 'node:fs';
import { totalmem } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import { diskSpaceSync } from '../../lib/process/disk-space.ts';
import { systemText } from '../../lib/process/system-text.ts';

/** Returns '' for a file that cannot be read. */
export type ReadText = (path: string) => string;

/** Above `memory.high` the kernel slows a process down until it is of no use. */
const LIMIT_FILES = ['memory.max', 'memory.high', 'memory.limit_in_bytes'];

/** Where a sandbox shows the limit if it does not name the process's cgroup. */
const USUAL_FOLDERS = ['/sys/fs/cgroup', '/sys/fs/cgroup/memory'];

/** tmpfs and ramfs, from linux/magic.h. */
const MEMORY_FILE_SYSTEMS = [0x01021994, 0x858458f6];

export function systemMemoryBytes(): number {
  return Math.min(cgroupLimitBytes(), totalmem());
}

/** The lowest limit of this process's cgroup and its ancestors; Infinity without one. */
export function cgroupLimitBytes(read: ReadText = systemText): number {
  const [own, ...ancestors] = memoryCgroups(read);
  // With cgroup v1, an ancestor may be set to leave its children uncounted.
  const counting = ancestors.filter(
    (one) => read(join(one, 'memory.use_hierarchy')).trim() !== '0',
  );
  const limits = (own === undefined ? USUAL_FOLDERS : [own, ...counting]).flatMap((folder) => [
    ...LIMIT_FILES.map((file) => read(join(folder, file))),
    // cgroup v1 also reports the limit of ancestors that a container cannot see.
    /^hierarchical_memory_limit (\d+)/m.exec(read(join(folder, 'memory.stat')))?.[1],
  ]);
  return Math.min(...limits.map(Number).filter((bytes) => bytes > 0));
}

/** The folders of this process's memory cgroup and of its visible ancestors, innermost first. */
export function memoryCgroups(read: ReadText = systemText): string[] {
  const groups = read('/proc/self/cgroup');
  const v1 = /^\d+:(?:\w+,)*memory(?:,\w+)*:(.*)/m.exec(groups)?.[1];
  const own = v1 ?? /^0::(.*)/m.exec(groups)?.[1];
  const kind = v1 === undefined ? / - cgroup2 / : / - cgroup \S+ \S*\bmemory\b/;
  if (own === undefined) return [];
  const mounts = read('/proc/self/mountinfo').split('\n');
  return mounts
    .filter((mount) => kind.test(mount))
    .flatMap((mount) => {
      const [, , , root = '', point = ''] = mount.split(' ').map(unescaped);
      const parts = relative(root, own).split('/').filter(Boolean);
      if (parts[0] === '..') return [];
      return [point, ...parts.map((_, i) => join(point, ...parts.slice(0, i + 1)))].reverse();
    });
}

/** The size of the volume of `path` if its files are memory, and else 0. It need not exist yet. */
export function memoryVolumeBytes(path: string): number {
  try {
    if (!MEMORY_FILE_SYSTEMS.includes(statfsSync(path).type)) return 0;
    return diskSpaceSync(path).totalBytes || Infinity;
  } catch {
    const parent = dirname(resolve(path));
    return parent === path ? 0 : memoryVolumeBytes(parent);
  }
}

function unescaped(field: string): string {
  return field.replace(/\\(\d{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8)));
}
