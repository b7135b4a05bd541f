// Leader priority between real members, ours and Debian's etcd, under writes.

import { strictEqual } from 'node:assert';
import { TestCluster } from '../support/cluster.ts';
import { invariant } from '../support/failure.ts';
import type { Tally } from '../support/tally.ts';
import { retried } from '../support/until.ts';
import { SteadyLoad } from './steady-load.ts';

/** The third is down while the others elect a leader, and must lead after its return. */
const CASES = {
  'a member of higher priority takes over from a Go leader': ['etcd', 'etcd', 5],
  'members of negative priority hand over to a Go member': [-1, -1, 'etcd'],
  'a member with the default takes over from negative priorities': [-2, -1, 'ours'],
};

export async function runPriority(tally: Tally): Promise<void> {
  for (const [name, kinds] of Object.entries(CASES)) {
    await tally.runBeside(name, () =>
      TestCluster.run({ args: ['--cluster-version-max=3.5'] }, (cluster) =>
        thirdLeads(cluster, kinds),
      ),
    );
  }
}

async function thirdLeads(cluster: TestCluster, kinds: (string | number)[]): Promise<string> {
  for (const [at, kind] of kinds.entries()) {
    const member = await cluster.create({ name: `m${at}`, kind: kind === 'etcd' ? kind : 'ours' });
    if (typeof kind === 'number') member.addFlag(`--leader-priority=${kind}`);
  }
  await cluster.foundWith(cluster.members);
  const third = cluster.member('m2');
  await third.kill();
  await cluster.leader();
  await cluster.restart(third);
  const { endpoints } = cluster;
  const load = await SteadyLoad.start({ endpoints, putsPerSecond: 100, watcherCount: 1 });
  try {
    await retried('m2 leads', async () => strictEqual((await cluster.leader()).name, 'm2'), 60_000);
    const wrong = await load.finish();
    invariant(wrong.length === 0, wrong.join('\n'));
    return `${load.acknowledged} puts acknowledged, ${load.failures} unanswered`;
  } finally {
    load.close();
  }
}
