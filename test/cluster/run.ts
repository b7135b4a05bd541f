// The suite of clusters of real processes. See README.md.

import { runSuite } from '../support/suite.ts';
import { runArchive } from './archive.ts';
import { runBulk } from './bulk.ts';
import { runDamagedDisks, runRepairAtStart } from './damaged-disks.ts';
import { runFailover } from './failover.ts';
import { runHungDisks, runOneHungDisk } from './hung-disks.ts';
import { runKeptLeases, runLeases } from './leases.ts';
import { runGrowth, runMembership } from './membership.ts';
import { runMildFaults } from './mild-faults.ts';
import { runMixed, runSwap } from './mixed.ts';
import { runPartitions } from './partitions.ts';
import { runPriority } from './priority.ts';
import { runQueues } from './queues.ts';
import { runQuotas } from './quotas.ts';
import { runReads } from './reads.ts';
import { runRecovery } from './recovery.ts';
import { runRepairs } from './repairs.ts';
import { runRevocations } from './revocations.ts';
import { runUsers } from './users.ts';
import { runV2 } from './v2.ts';

/** The longest come first, so that the lanes end together. */
const PARTS = {
  failover: runFailover,
  'damaged-disks': runDamagedDisks,
  membership: runMembership,
  mixed: runMixed,
  'hung-disks': runHungDisks,
  'mild-faults': runMildFaults,
  repairs: runRepairs,
  leases: runLeases,
  swap: runSwap,
  bulk: runBulk,
  priority: runPriority,
  users: runUsers,
  revocations: runRevocations,
  partitions: runPartitions,
  reads: runReads,
  recovery: runRecovery,
  queues: runQueues,
  quotas: runQuotas,
  v2: runV2,
  archive: runArchive,
};

/** Checks whose leases and deadlines are missed beside other clusters, with the part of each. */
const ALONE = [
  ['repair-at-start', 'damaged-disks', runRepairAtStart],
  ['growth', 'membership', runGrowth],
  ['one-hung-disk', 'hung-disks', runOneHungDisk],
  ['kept-leases', 'leases', runKeptLeases],
] as const;

await runSuite({
  title: 'clusters',
  // The parts mostly wait for elections and leases.
  lanes: 3,
  shares: 2,
  parts: [
    ...Object.entries(PARTS).map(([name, run]) => ({
      name,
      run,
      file: `test/cluster/${name === 'swap' ? 'mixed' : name}.ts`,
      isAlone: name === 'failover',
    })),
    ...ALONE.map(([name, group, run]) => ({
      name,
      run,
      groups: [group],
      file: `test/cluster/${group}.ts`,
      isAlone: true,
    })),
  ],
});
