// Goal: with SetMemberLocalAddr a member calls its peers from the address etcd would choose.
// Method: configurations with several advertised URLs; one real connection. A failure means that
// peers see calls from an address their rules refuse.
import { createServer } from 'node:http';
import { afterEach, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { PeerConnector } from '../../../server/cluster/transport/peer-connector.ts';
import { loadConfig } from '../../../server/config/config-load.ts';
import { findLocalAddress } from '../../../server/member/sockets/local-address.ts';

const server = createServer((request, response) => {
  response.end(request.socket.remoteAddress);
});

afterEach(() => server.close());

function find(urls: string, gate = true): string | undefined {
  const outcome = loadConfig({
    args: [
      'etcd',
      `--initial-advertise-peer-urls=${urls}`,
      `--initial-cluster=default=${urls.replaceAll(',', ',default=')}`,
      `--feature-gates=SetMemberLocalAddr=${gate}`,
    ],
    environment: {},
    versionText: '',
    readFile: () => '',
    defaultHost: () => undefined,
  });
  if (outcome.kind !== 'run') throw new Error(JSON.stringify(outcome));
  return findLocalAddress(outcome.config, SILENT_LOGGER);
}

it.each([
  ['http://10.0.0.1:2380', '10.0.0.1'],
  ['http://127.0.0.1:2380,http://10.0.0.2:2380', '10.0.0.2'],
  ['http://0.0.0.0:2380', undefined],
  ['http://[::1]:2380', undefined],
  ['http://[fd00::1]:2380', 'fd00::1'],
  ['http://peer.example:2380', undefined],
])('of %s is %s', (urls, address) => {
  expect(find(urls)).toBe(address);
  expect(find(urls, false)).toBe(undefined);
});

it('the local address is what a peer sees', async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  const port = typeof address === 'object' ? address?.port : undefined;
  const connector = new PeerConnector(undefined, '127.0.0.77');
  const seen = await new Promise<string>((resolve, reject) => {
    const request = connector.open({
      url: `http://127.0.0.1:${port}`,
      path: '/',
      method: 'GET',
      headers: {},
      dialTimeoutMs: 5000,
    });
    request.on('error', reject);
    request.on('response', (response) => {
      response.setEncoding('utf8').on('data', resolve);
    });
    request.end();
  });
  connector.close();
  expect(seen).toBe('127.0.0.77');
});
