// Goal: a peer whose name does not resolve costs few DNS queries, and is found soon after it does.
// Method: two connections every 100 ms of a stepped clock, as the streams redial, with a resolver
// that counts. A failure means a flood of the cluster's DNS while Pods start.
import dns from 'node:dns';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { PeerConnector } from '../../../../server/cluster/transport/peer-connector.ts';

it('backs off while a name is unknown', async () => {
  const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://peer.test:${(server.address() as AddressInfo).port}`;
  let [nowMs, isKnown] = [0, false];
  const real = dns.lookup;
  const lookup = vi.spyOn(dns, 'lookup').mockImplementation((_name, options, done) => {
    if (isKnown) real('127.0.0.1', options, done);
    else setImmediate(done, new Error('ENOTFOUND'));
  });
  const connector = new PeerConnector(undefined, undefined, { monotonicMs: () => nowMs });
  onTestFinished(() => {
    lookup.mockRestore();
    connector.close();
    server.close();
  });
  const request = { url, path: '/', method: 'GET', headers: {}, dialTimeoutMs: 60_000 } as const;
  const call = () => once(connector.open(request).end(), 'response').then(() => 'ok', String);

  for (; nowMs < 30_000; nowMs += 100) {
    expect(await Promise.all([call(), call()])).toEqual(Array(2).fill('Error: ENOTFOUND'));
  }
  expect(lookup.mock.calls.length).toBeLessThanOrEqual(20);
  isKnown = true;
  nowMs += 2_000;
  expect(await Promise.all([call(), call()])).toEqual(['ok', 'ok']);
});
