// Goal: a peer whose streams work counts as connected. Method: two transports on loopback, and a
// POST that fails after the streams were established. A failure means that a healthy cluster
// refuses new members as "unhealthy" until a member restarts.
import type { Socket } from 'node:net';
import { afterEach, expect, it } from 'vitest';
import { MessageType } from '../../../../server/raft/types.ts';
import { entry, message, stopAll, streamsStand, TransportMember, until } from './harness.ts';

afterEach(stopAll);

it('stays active when an earlier POST fails', async () => {
  const [a, b] = [await TransportMember.start(1n), await TransportMember.start(2n)];
  const [serve] = b.server.listeners('request');
  let held: Socket | undefined;
  b.server.removeAllListeners('request').on('request', (request, response) => {
    if (request.method === 'POST') held = request.socket;
    else serve(request, response);
  });
  a.transport.addPeer(b.id, [b.url]);
  a.transport.send([message({ type: MessageType.heartbeat, from: 1n, to: 2n })]);
  await until(() => held !== undefined);
  b.transport.addPeer(a.id, [a.url]);
  await streamsStand(a, b);
  b.transport.send([
    message({ type: MessageType.heartbeat, from: 2n, to: 1n }),
    message({ type: MessageType.app, from: 2n, to: 1n, term: 1, entries: [entry(1, 1)] }),
  ]);
  await a.raft.received(2);
  const sinceMs = a.transport.activeSince(b.id);
  held?.destroy();
  await a.raft.until(() => a.raft.unreachable.length > 0);
  expect(sinceMs).toBeDefined();
  expect(a.transport.activeSince(b.id)).toBe(sinceMs);
});
