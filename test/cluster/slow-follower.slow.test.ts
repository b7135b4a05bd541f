// A follower whose disk hangs does not hold up the others, and catches up afterwards.
import { expect, it } from 'vitest';
import { TestCluster } from '../support/cluster.ts';

it('takes writes while the disk of a follower hangs', () =>
  TestCluster.run({ size: 3, hasFaultyDisk: true }, async (cluster) => {
    const [leader, follower] = await cluster.leaderFirst();
    follower.disk.hang();
    await leader.client.kv.put('key', 'value');
    await follower.whenLogged(/disk is stalled|event loop is blocked/);
    follower.disk.heal();
    await follower.whenProbed('/readyz', 200);
    expect(await cluster.compareHashes()).toBe(2);
  }));
