// Goal: the benchmark's client never queues a request behind others. A failure means that writes
// which wait for a timeout hide those that would succeed, and a pause is overstated.
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ApiClient } from '../../bench/kubernetes/api-client.ts';

it('gets an answer while more requests wait than a connection allows', async () => {
  const server = createServer({ settings: { maxConcurrentStreams: 100 } }, (request, response) => {
    if (request.url === '/quick') response.end('answer');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const directory = mkdtempSync(join(tmpdir(), 'api-client-'));
  const file = join(directory, 'kubeconfig');
  const url = `http://127.0.0.1:${server.address().port}`;
  const clusters = [{ cluster: { server: url, 'certificate-authority': file } }];
  writeFileSync(file, JSON.stringify({ clusters, users: [{ user: { token: 't' } }] }));
  const api = new ApiClient(file);
  onTestFinished(() => {
    api.disconnect();
    server.close();
    rmSync(directory, { recursive: true });
  });
  await api.request('GET', '/quick');
  for (let i = 0; i < 250; i++) api.request('GET', '/waits').catch(() => undefined);
  expect(await api.request('GET', '/quick')).toBe('answer');
});
