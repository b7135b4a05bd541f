// Goal: a member finds the limit that applies to it. Method: the kernel's files as several systems
// show them, and a real tmpfs. A failure means caches that are sized for the whole machine.

import { expect, it, vi } from 'vitest';
import type { ServerConfig } from '../../../server/config/config.ts';
import {
  cgroupLimitBytes,
  memoryVolumeBytes,
  systemMemoryBytes,
} from '../../../server/host/memory-limit.ts';
import { findMemoryBudget } from '../../../server/member/components/memory-limit.ts';

const V2 = '1 0 0:1 / /cg rw shared:4 - cgroup2 cgroup2 rw';
const v1 = (root: string) => `${V2}\n2 0 0:2 ${root} /my\\040cg rw - cgroup cgroup rw,cpu,memory`;

it.each<[string, string, string, Record<string, string>, number]>([
  ['a slice', '0::/a/b', V2, { '/cg/a/b/memory.max': 'max\n', '/cg/a/memory.max': '7\n' }, 7],
  ['MemoryHigh', '0::/a', V2, { '/cg/a/memory.max': '9\n', '/cg/a/memory.high': '7\n' }, 7],
  ['a namespace', '0::/', V2, { '/cg/memory.max': '7\n' }, 7],
  ['Docker', '4:cpu,memory:/d/1\n0::/', v1('/d/1'), { '/my cg/memory.limit_in_bytes': '7\n' }, 7],
  [
    'a Pod',
    '4:memory:/p/c',
    v1('/p/c'),
    { '/my cg/memory.stat': 'rss 1\nhierarchical_memory_limit 7\n' },
    7,
  ],
  ["another's mount", '4:memory:/a', v1('/b'), { '/my cg/memory.limit_in_bytes': '7\n' }, Infinity],
  [
    'a soft limit only',
    '4:memory:/',
    v1('/'),
    { '/my cg/memory.soft_limit_in_bytes': '7\n', '/my cg/memory.limit_in_bytes': '9000\n' },
    9000,
  ],
  [
    'an ancestor that does not count its children',
    '4:memory:/a',
    v1('/'),
    { '/my cg/memory.use_hierarchy': '0\n', '/my cg/memory.limit_in_bytes': '7\n' },
    Infinity,
  ],
  ['a sandbox', '', '', { '/sys/fs/cgroup/memory/memory.limit_in_bytes': '7\n' }, 7],
  ['no cgroups', '', '', {}, Infinity],
])('reads the limit with %s', (_, groups, mounts, files, limit) => {
  const all: typeof files = {
    ...files,
    '/proc/self/cgroup': groups,
    '/proc/self/mountinfo': mounts,
  };
  expect(cgroupLimitBytes((path) => all[path] ?? '')).toBe(limit);
});

it.runIf(process.platform === 'linux')('counts a volume in memory against the limit', () => {
  const config = { memoryLimitBytes: 2 ** 42, quotaBackendBytes: 2 ** 42, walDir: '' };
  const limitOn = (dataDir: string) =>
    findMemoryBudget({ ...config, dataDir } as ServerConfig).limitBytes;
  expect(memoryVolumeBytes('/dev/shm')).toBeGreaterThan(0);
  expect(limitOn('/dev/shm/not/yet')).toBe(2 ** 42 - memoryVolumeBytes('/dev/shm'));
  expect(limitOn('/proc')).toBe(2 ** 42);
  const small = { ...config, memoryLimitBytes: 1000, dataDir: '/dev/shm' };
  expect(findMemoryBudget(small as ServerConfig).limitBytes).toBe(500);
});

it("ignores Node's figure, which is the soft limit if there is one", () => {
  const figure = vi.spyOn(process, 'constrainedMemory').mockReturnValue(7);
  expect(systemMemoryBytes()).toBeGreaterThan(7);
  figure.mockRestore();
});
