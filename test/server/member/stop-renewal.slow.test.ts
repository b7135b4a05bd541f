// Goal: a member that stops answers a JSON renewal that has arrived. Method: real members, whose
// leader is frozen until the follower has begun to stop. A failure means that Patroni demotes its
// primary during a roll.
import { expect, it } from 'vitest';
import { TestCluster } from '../../support/cluster.ts';
import { retried } from '../../support/until.ts';

const RECEIVED = /^grpc_server_msg_received_total\{[^}]*LeaseKeepAlive[^}]*\} 1$/m;

it.each([
  ['answers a renewal', true, { result: { TTL: '600' } }],
  ['ends a renewal that no leader answers', false, { error: { code: 14 } }],
])('%s', (_, isThawed, expected) =>
  TestCluster.run({ size: 3, args: ['--election-timeout=5000'] }, async (cluster) => {
    const [leader, follower] = await cluster.leaderFirst();
    const post = (path, body) =>
      fetch(`${follower.url}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
    const { ID } = await (await post('lease/grant', { TTL: 600 })).json();
    const watch = await post('watch', { create_request: { key: 'aw==' } });
    if (!isThawed) await cluster.members.find((it) => it !== leader && it !== follower).kill();
    leader.process.signal('SIGSTOP');
    const renewal = post('lease/keepalive', { ID });
    await retried('the renewal', async () =>
      expect(await follower.whenProbed('/metrics', 200)).toMatch(RECEIVED),
    );
    const stopped = follower.stop();
    expect(await watch.text()).toContain('etcdserver: server stopped');
    if (isThawed) leader.process.signal('SIGCONT');
    expect(await (await renewal).json()).toMatchObject(expected);
    await stopped;
  }),
);
