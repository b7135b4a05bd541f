// etcd's end-to-end test TestIssue20271 learns from a log line that a member is at a failpoint.
import { expect, it } from 'vitest';
import { TestCluster } from '../support/cluster.ts';

const args = ['--snapshot-count=10', '--snapshot-catchup-entries=2'];
const env = { GOFAIL_FAILPOINTS: 'applyAfterOpenSnapshot=sleep("600s")' };

it('logs the opened snapshot before the failpoint applyAfterOpenSnapshot', () =>
  TestCluster.run({ size: 3, args, env, hasFailpoints: true }, async (cluster) => {
    const [leader, follower] = await cluster.leaderFirst();
    await follower.kill();
    for (let count = 0; count < 50; count++) await leader.client.kv.put('key', 'value');
    await leader.whenLogged('saved snapshot to disk');
    await cluster.launch(follower);
    await follower.whenLogged('applySnapshot: opened snapshot backend');
    await follower.kill();
    expect(follower.log).not.toContain('applied snapshot');
  }));
