// `npm run bench:large-store`: time, memory and disk of one member with gigabytes of Pods.

import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { freeBytesOf } from '../../lib/process/disk-space.ts';
import { printLine } from '../../lib/process/output.ts';
import { scriptOptions } from '../../lib/process/script-options.ts';
import { TestCluster } from '../../test/support/cluster.ts';
import { LargeStore } from './steps.ts';

const STEPS = ['defragment', 'verify', 'restart', 'list', 'join', 'backup'];
/** Per byte of live data: a snapshot and its restored copy, or an uncompressed store and a copy. */
const DISK_FACTOR = 3;
const EXIT_NOTICE_MS = 1000;

const USAGE = `Usage: npm run bench:large-store -- [options]
  --gigabytes N     of live Pods; as much history follows (default: 3)
  --cycles N        of updates and compaction (default: 1)
  --after N         seconds of writes after each compaction (default: 20)
  --steps LIST      what follows, of ${STEPS.join(',')} (default: all)
  --members N       voters; the steps act on the first, and "backup" needs it alone (default: 1)
  --memory MIB      the limit of a cgroup for each member; needs root
  --flags TEXT      further flags of the members
  --etcd PATH       measure this server instead; Go etcd has no "verify"
  --etcdutl PATH    restore with this program`;

const options = scriptOptions(USAGE, {
  gigabytes: { type: 'string', default: '3' },
  cycles: { type: 'string', default: '1' },
  after: { type: 'string', default: '20' },
  steps: { type: 'string', default: STEPS.join(',') },
  members: { type: 'string', default: '1' },
  memory: { type: 'string' },
  flags: { type: 'string', default: '' },
  etcd: { type: 'string' },
  etcdutl: { type: 'string' },
});
const liveBytes = 1e9 * Number(options.gigabytes);
const steps = options.steps.split(',').filter((step) => step !== '');
const unknown = steps.find((step) => !STEPS.includes(step));
if (unknown !== undefined) throw new Error(`--steps has no ${unknown}: choose from ${STEPS}`);
if (options.members !== '1' && steps.includes('backup')) {
  throw new Error('--members needs --steps without backup');
}
if (!(liveBytes > 0)) throw new Error('--gigabytes needs a positive number');
if ((await freeBytesOf(tmpdir())) < DISK_FACTOR * liveBytes) {
  throw new Error(`${tmpdir()} needs ${(DISK_FACTOR * liveBytes) / 1e9} GB of free space`);
}

const cluster = await TestCluster.start({
  size: Number(options.members),
  args: [`--quota-backend-bytes=${10 * liveBytes}`, ...options.flags.split(' ').filter(Boolean)],
  ...(options.etcd === undefined ? {} : { bin: options.etcd }),
  ...(options.memory === undefined ? {} : { memoryLimitBytes: Number(options.memory) * 2 ** 20 }),
});
try {
  const store = new LargeStore(cluster, liveBytes);
  await store.fill();
  for (let i = 0; i < Number(options.cycles); i++) await store.cycle(1000 * Number(options.after));
  if (steps.includes('defragment')) await store.defragment();
  if (steps.includes('verify')) await store.verify();
  if (steps.includes('restart')) await store.restart();
  if (steps.includes('list')) await store.list();
  if (steps.includes('join')) await store.join();
  if (steps.includes('backup')) await store.backUpAndRestore(options.etcdutl);
} finally {
  // The connections of a member that was killed fail before its exit is known.
  await sleep(EXIT_NOTICE_MS);
  for (const { name, log, exits } of cluster.members) {
    const problems = log.split('\n').filter((line) => /"level":"(?:error|fatal)"/.test(line));
    for (const line of [...problems.slice(0, 5), ...exits.map((exit) => JSON.stringify(exit))]) {
      printLine(`${name}: ${line}`);
    }
  }
  // Also after a failure: the data is too large to keep.
  await cluster.close();
}
