// A member stops for good only when a peer says that this very member was removed. Go etcd, earlier
// releases and proxies answer 403 for other reasons too.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { MessageType } from '../../../../server/raft/types.ts';
import { message, stopAll, TransportMember, until } from './harness.ts';

afterEach(stopAll);

const REMOVED = '{"message":"cannot process message from removed member"}';

it.each([
  ['its own removal', REMOVED, 1n, 1],
  ['the proposal of a removed member that it forwarded', REMOVED, 3n, 0],
  ['another member at that URL', '{"message":"cannot process message to mismatch member"}', 1n, 0],
  ['the rules of a proxy', 'access denied', 1n, 0],
])('a 403 for %s', async (_, body, from, stops) => {
  const peer = createServer(({ method }, response) => {
    response.writeHead(method === 'POST' ? 403 : 404).end(body);
  });
  await once(peer.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => peer.close().closeAllConnections());
  const member = await TransportMember.start(1n);
  member.transport.addPeer(2n, [`http://127.0.0.1:${peer.address().port}`]);
  member.transport.send([message({ type: MessageType.prop, from, to: 2n })]);
  await until(() => member.raft.unreachable.length > 0);
  expect(member.removedHere).toBe(stops);
});
