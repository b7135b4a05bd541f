// Goal: a page comes whole or not at all. Method: a server on loopback that stalls, breaks off or
// never ends. A failure means a caller that hangs, fills its memory, or parses half of the metrics.
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { getPage } from '../../../lib/process/get-page.ts';
import { PAGE_BYTES_MAX } from '../../../lib/process/limits.ts';

async function ask(answer: RequestListener, signal = new AbortController().signal) {
  const server = createServer(answer);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return await getPage(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`, { signal });
}

it('returns the body of any status', async () => {
  const page = await ask((_, response) => response.writeHead(503).end('é'));
  expect(page).toEqual({ status: 503, body: Buffer.from('é') });
});

it('refuses a page that is too long', async () => {
  const page = ask((_, response) => response.write(Buffer.alloc(PAGE_BYTES_MAX + 1)));
  await expect(page).rejects.toThrow('bytes long');
});

it('rejects if the page breaks off, or stalls until the signal', async () => {
  const broken = ask((_, response) => response.write('half', () => response.destroy()));
  await expect(broken).rejects.toThrow('aborted');
  const stalled = ask((_, response) => response.write('half'), AbortSignal.timeout(200));
  await expect(stalled).rejects.toThrow('aborted');
});
