// Goal: streams that never end do not fill a connection, on which all other calls would then wait.
// Method: more streams of renewals through a gRPC proxy than its member allows on one connection. A
// failure means that the proxy stops serving everybody at some number of sessions.
import { expect, it, onTestFinished } from 'vitest';
import { Connection } from '../../bench/load/connection.ts';
import { Path } from '../../bench/load/task.ts';
import { CHANNEL_CALLS_MAX } from '../../client/limits.ts';
import { encodeLeaseKeepAliveRequest } from '../../lib/proto/gen/rpc.ts';
import { Proxies } from '../support/grpc-proxy.ts';
import { ServerProcess } from '../support/server-process.ts';

const ALLOWED = CHANNEL_CALLS_MAX + 50;

it('renews on more streams than a connection has, also after a restart of the member', async () => {
  const member = await ServerProcess.start([`--max-concurrent-streams=${ALLOWED}`]);
  const proxies = new Proxies();
  const { address, client } = await proxies.start(member.endpoint);
  const connection = await Connection.open(address);
  onTestFinished(async () => {
    connection.close();
    await proxies.stop();
    await member.remove();
  });
  const renewal = encodeLeaseKeepAliveRequest({ id: (await client.leases.grant(600)).id });
  let openCount = 0;
  // Like a client, it opens a stream again that has failed before its answer.
  const open = (): void => {
    let isAnswered = false;
    const onMessage = (): void => {
      isAnswered = true;
      openCount++;
    };
    const onEnd = (): void => {
      if (isAnswered) openCount--;
      else if (!connection.isClosed) setTimeout(open, 100);
    };
    connection.stream(Path.leaseKeepAlive, { onMessage, onEnd }).send(renewal, false);
  };
  for (let round = 0; round < 2; round++) {
    for (let i = 0; i < ALLOWED + 50; i++) open();
    await expect.poll(() => openCount).toBe(ALLOWED + 50);
    expect((await client.kv.get('a')).count).toBe(0);
    await member.kill();
    await expect.poll(() => openCount).toBe(0);
    await member.restart();
    await client.kv.get('a');
  }
});
