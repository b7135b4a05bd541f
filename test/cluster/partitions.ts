// Links that work in one direction only: whichever of the many connections between members
// data might take, a follower that hears nobody gets none of it, one that nobody hears gets no more
// than a moment's worth, and neither disturbs the others. A blackhole in front of a member's own
// port is no such partition: the connections that the member dials do not pass it.

import { Prng } from '../../lib/base/prng.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { expect, inTime, invariant } from '../support/failure.ts';
import { PeerNetwork } from '../support/peer-network.ts';
import type { Tally } from '../support/tally.ts';
import { delay, retried } from '../support/until.ts';
import { SteadyLoad } from './steady-load.ts';

/**
 * Time for what is on its way, and for the leader to notice that no answers come: two election
 * timeouts.
 */
const NOTICE_MS = 3000;
/** A member redials a silent stream every 5 s, and may need two tries to find a way for both. */
const POLL_MS = 12_000;
/** Far more than heartbeats and probes add up to. */
const VALUE_BYTES = 200_000;

export async function runPartitions(tally: Tally): Promise<void> {
  await tally.runBeside('a follower that hears nobody gets nothing', () =>
    TestCluster.run({ size: 3, network: new PeerNetwork(new Prng(1)) }, (cluster) =>
      blockOneWay(cluster, 'to'),
    ),
  );
  await tally.runBeside('a follower that nobody hears gets nothing for long', () =>
    TestCluster.run({ size: 3, network: new PeerNetwork(new Prng(1)) }, (cluster) =>
      blockOneWay(cluster, 'from'),
    ),
  );
  await tally.runBeside('a follower behind a blackhole uses the connections it dials', () =>
    TestCluster.run({ size: 3, network: new PeerNetwork(new Prng(1)) }, blackholePort),
  );
}

async function blackholePort(cluster: TestCluster): Promise<string> {
  const { network } = cluster;
  const [leader, follower] = await cluster.leaderFirst();
  if (follower === undefined) throw new Error('no follower');
  const entries = `${leader.name}>${follower.name} GET /raft/stream/msgapp`;
  const answers = `${follower.name}>${leader.name} POST /raft`;
  const put = async (): Promise<void> => {
    await leader.client.kv.put('key', 'x'.repeat(VALUE_BYTES));
    const index = await indexOf(leader);
    await retried('the follower keeps up', async () =>
      expect((await indexOf(follower)) >= index, 'it is behind'),
    );
  };
  await put();
  network.blackhole(follower.name);
  network.traffic.clear();
  const startMs = performance.now();
  // Its answers are lost until the leader closes the silent stream that carried them.
  await retried('answers by POST', async () => {
    await leader.client.kv.put('key', 'x');
    expect(network.traffic.has(answers), [...network.traffic.keys()].join(', '));
  });
  const lostMs = Math.round(performance.now() - startMs);
  network.traffic.clear();
  await put();
  const carriers = [...network.traffic]
    .filter(([key, sizeBytes]) => key.includes(`>${follower.name} `) && sizeBytes >= VALUE_BYTES)
    .map(([key]) => key);
  expect(carriers.join() === entries, `the value came by ${carriers.join(', ')}`);
  return `entries by ${entries}, answers by ${answers} after ${lostMs} ms`;
}

async function blockOneWay(cluster: TestCluster, direction: 'to' | 'from'): Promise<string> {
  const { network } = cluster;
  const [leader, follower] = await cluster.leaderFirst();
  if (follower === undefined) throw new Error('no follower');
  const others = cluster.members.filter((member) => member !== follower);
  const load = await SteadyLoad.start({
    endpoints: others.map(({ endpoint }) => endpoint),
    putsPerSecond: 50,
    watcherCount: 1,
  });
  try {
    const { raftTerm } = await leader.status();
    for (const { name } of others) {
      const [from, to] = direction === 'to' ? [name, follower.name] : [follower.name, name];
      network.set(from, to, { blocked: true });
    }
    await delay(NOTICE_MS);
    const before = await indexOf(follower);
    await delay(POLL_MS);
    const after = await indexOf(follower);
    expect(after === before, `${follower.name} went from ${before} to ${after}`);
    const lag = (await indexOf(leader)) - after;
    inTime(lag > 0, 'nothing was written meanwhile');
    expect((await leader.status()).raftTerm === raftTerm, 'there was an election');
    network.heal();
    const wrong = await load.finish();
    invariant(wrong.length === 0, wrong.join('\n'));
    await retried('equal hashes', () => cluster.compareHashes());
    return `${lag} entries behind`;
  } finally {
    load.close();
  }
}

async function indexOf(member: TestMember): Promise<number> {
  return (await member.status()).raftIndex;
}
