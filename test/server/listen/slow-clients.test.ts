// Goal: a client that never finishes its TLS handshake or the head of its request is dropped, also
// when it keeps sending (etcd: GHSA-6vch-q96h-7gc3 and pull request 22143). Method: real listeners
// with short limits, and a byte now and then. A failure means that anybody who reaches a port can
// hold its connections for ever.

import { createConnection } from 'node:net';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { listen } from '../../../server/listen/listen.ts';
import type { Listeners } from '../../../server/listen/types.ts';
import { SYSTEM_CLOCK } from '../rpc/grpc/grpc-harness.ts';
import { FIXTURES, memoryLogger, portOf, TELLING_HANDLER } from './listen-harness.ts';

vi.mock('../../../server/listen/limits.ts', async (original) => ({
  ...(await original<object>()),
  TLS_HANDSHAKE_TIMEOUT_MS: 200,
  HTTP1_HEADERS_TIMEOUT_MS: 200,
  HTTP1_IDLE_MS: 50,
  HTTP1_POLL_INTERVAL_MS: 20,
}));

const TLS = { certFile: join(FIXTURES, 'server.crt'), keyFile: join(FIXTURES, 'server.key') };
/** The head of a handshake record of 16 000 bytes. */
const RECORD_HEAD = Uint8Array.of(22, 3, 1, 0x3e, 0x80);
const BYTE_INTERVAL_MS = 20;
/** Fifty times what the limits allow; a busy machine sends fewer. */
const BYTES_MAX = 500;

let listeners: Listeners;

afterEach(() => listeners.close(0));

/** Resolves whether the server closed the connection before the client had sent all its bytes. */
function isDropped(first: Uint8Array | string, next: string): Promise<boolean> {
  const socket = createConnection(portOf(listeners.urls[0]), '127.0.0.1');
  socket.write(first);
  let count = 0;
  const timer = setInterval(() => {
    if (++count < BYTES_MAX) socket.write(next);
    else socket.destroy();
  }, BYTE_INTERVAL_MS);
  // A reset is an end like any other.
  socket.resume().on('error', () => undefined);
  return new Promise((resolve) => {
    socket.on('close', () => {
      clearInterval(timer);
      resolve(count < BYTES_MAX);
    });
  });
}

test.each([
  ['never begins', '', ''],
  ['never ends', RECORD_HEAD, 'x'],
])('a handshake that %s is dropped and logged', async (_, first, next) => {
  const { logger, lines } = memoryLogger();
  const options = { logger, clock: SYSTEM_CLOCK, tls: TLS };
  listeners = await listen(['https://127.0.0.1:0'], { http: TELLING_HANDLER }, options);
  expect(await isDropped(first, next)).toBe(true);
  expect(lines.map(({ fields }) => fields['error'])).toContain('i/o timeout');
});

test('a request whose head never ends is dropped', async () => {
  const options = { logger: memoryLogger().logger, clock: SYSTEM_CLOCK };
  listeners = await listen(['http://127.0.0.1:0'], { http: TELLING_HANDLER }, options);
  expect(await isDropped('GET /health HTTP/1.1\r\nX: ', 'x')).toBe(true);
});

test.each([
  ['is idle', 'GET /a HTTP/1.1\r\nHost: x\r\n\r\n', ''],
  ['is idle in node:http', 'HEAD /a HTTP/1.1\r\nHost: x\r\n\r\n', ''],
  ['sends its body slowly', 'POST /a HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\n', 'x'],
])('a client that %s outlasts one whose head never ends', async (_, first, rest) => {
  const options = { logger: memoryLogger().logger, clock: SYSTEM_CLOCK };
  listeners = await listen(['http://127.0.0.1:0'], { http: TELLING_HANDLER }, options);
  const socket = createConnection(portOf(listeners.urls[0]), '127.0.0.1');
  const answers = socket.toArray();
  socket.write(first);
  await isDropped('GET /health HTTP/1.1\r\nX: ', 'x');
  socket.write(`${rest}GET /last HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n`);
  const text = (await answers).join('');
  expect(text).toContain('/last');
  expect(text).not.toContain('Keep-Alive: timeout');
});
