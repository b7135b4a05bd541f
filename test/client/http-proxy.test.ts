// Proxy variables mean what they mean to Go programs. The rules are tested as a pure function, and
// the tunnel with a proxy on loopback that leads only to the test's member.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { pipeline } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { parseEndpoint } from '../../client/endpoint.ts';
import { proxyFor } from '../../client/http-proxy.ts';
import { EtcdClient } from '../../client/index.ts';
import { startEtcd } from '../../server/testing/index.ts';

it.each([
  ['localhost:1', '', false],
  ['127.9.9.9:1', '', false],
  ['[::1]:1', '', false],
  ['unix:///a', '', false],
  ['a.test:1', '', true],
  ['a.test:1', 'b.test,', true],
  ['a.test:1', 'x, *', false],
  ['b.A.test:1', 'x, a.TEST', false],
  ['ba.test:1', 'a.test', true],
  ['a.test:1', '.a.test', true],
  ['b.a.test:1', '*.a.test', false],
  ['a.test:1', 'a.test:1', false],
  ['a.test:1', 'a.test:2', true],
  ['192.0.2.1:1', '192.0.2.0/24', false],
  ['192.0.2.1:1', '2.1,192.0.2.0/99', true],
  ['[2001:db8::1]:1', '2001:db8::/32', false],
  ['[2001:db8::1]:1', '[2001:db8:0::1]:1', false],
])('%s with NO_PROXY=%s is proxied: %s', (endpoint, exempt, isProxied) => {
  for (const env of [
    { HTTPS_PROXY: 'http://p', NO_PROXY: exempt },
    { https_proxy: 'p:80', no_proxy: exempt },
  ]) {
    expect(proxyFor(parseEndpoint(endpoint), env)).toEqual(
      isProxied ? { host: 'p', port: 80 } : undefined,
    );
  }
  expect(proxyFor(parseEndpoint(endpoint), { http_proxy: 'http://p' })).toBeUndefined();
});

it('tunnels with credentials, names a proxy that refuses, and spares loopback', async () => {
  const etcd = await startEtcd();
  const targets = new Set();
  const proxy = createServer().listen(0, '127.0.0.1');
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    proxy.close();
    await etcd.stop();
  });
  proxy.on('connect', ({ url, headers }, socket) => {
    targets.add(url);
    const isKnown = headers['proxy-authorization'] === `Basic ${btoa('u:p@')}`;
    socket.write(`HTTP/1.1 ${isKnown ? '200 OK' : '407 Denied'}\r\n\r\n`);
    pipeline(socket, connect(Number(new URL(etcd.url).port), '127.0.0.1'), socket, () => undefined);
  });
  await once(proxy, 'listening');
  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  for (const name of ['grpc_proxy', 'no_grpc_proxy', 'NO_PROXY', 'no_proxy']) vi.stubEnv(name, '');
  vi.stubEnv('http_proxy', `http://${address}`);
  vi.stubEnv('HTTPS_PROXY', `http://u:p%40@${address}`);
  for (const endpoint of [etcd.url, 'member.invalid:1']) {
    await using client = new EtcdClient({ endpoints: [endpoint] });
    await client.kv.put('a', '');
  }
  expect([...targets]).toEqual(['member.invalid:1']);
  vi.stubEnv('HTTPS_PROXY', address);
  await using refused = new EtcdClient({ endpoints: ['member.invalid:1'], dialTimeoutMs: 100 });
  await expect.poll(() => refused.kv.get('a').catch(String)).toMatch(/proxy 127.* 407 Denied/);
});
