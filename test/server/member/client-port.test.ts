// A member's flags limit its client port only as they do on etcd. A failure means that a client
// that works with etcd is disconnected or refused.

import { once } from 'node:events';
import { connect } from 'node:http2';
import { afterEach, expect, it } from 'vitest';
import { freePort } from '../../support/free-ports.ts';
import { ServerProcess } from '../../support/server-process.ts';

let member: ServerProcess;

afterEach(() => member.remove());

it.each([
  { scheme: 'https', hasHttpPort: false, isLimited: false },
  { scheme: 'https', hasHttpPort: true, isLimited: true },
  { scheme: 'http', hasHttpPort: false, isLimited: true },
])('pings are limited only where grpc-go would: %o', async ({ scheme, hasHttpPort, isLimited }) => {
  const httpPort = `--listen-client-http-urls=https://127.0.0.1:${await freePort()}`;
  member = await ServerProcess.start(['--auto-tls', ...(hasHttpPort ? [httpPort] : [])], scheme);
  const session = connect(`${scheme}://${member.endpoint}`, { rejectUnauthorized: false });
  let reason: string | undefined;
  session.on('error', () => undefined).on('goaway', (_code, _id, text) => (reason = `${text}`));
  await once(session, 'connect');
  for (let i = 0; i < 10 && !session.destroyed; i++)
    await new Promise((resolve) => session.ping(resolve));
  session.destroy();
  expect(reason).toBe(isLimited ? 'too_many_pings' : undefined);
});

it('--grpc-keepalive-interval applies to a TLS port', async () => {
  member = await ServerProcess.start(['--auto-tls', '--grpc-keepalive-interval=1s'], 'https');
  const session = connect(`https://${member.endpoint}`, { rejectUnauthorized: false });
  const [payload] = await once(session, 'ping');
  session.destroy();
  expect(payload).toHaveLength(8);
});

it('JSON takes long headers, and a value as large as --max-request-bytes allows', async () => {
  member = await ServerProcess.start(['--max-request-bytes=5000000']);
  const value = Buffer.alloc(4_900_000).toString('base64');
  const response = await fetch(`http://${member.endpoint}/v3/kv/put`, {
    method: 'POST',
    headers: { cookie: 'c'.repeat(30_000) },
    body: JSON.stringify({ key: 'YQ==', value }),
  });
  expect(await response.text()).toContain('"revision":"2"');
});
