// Goal: a port that takes both, TLS and plain text, says which of them is in use. Method: one
// connection of each kind at such a port. A failure means that the one is turned off that programs
// still need, or that it can never be.

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { expect, test } from 'vitest';
import { MetricRegistry } from '../../../lib/base/metrics.ts';
import { listen } from '../../../server/listen/listen.ts';
import { freePorts } from '../../support/free-ports.ts';
import { FIXTURES, memoryLogger, TELLING_HANDLER } from './listen-harness.ts';

const file = (name: string): string => join(FIXTURES, name);

test('connections with TLS and without are told apart, while they stand and after', async () => {
  const [port = 0] = await freePorts(1);
  let nowMs = 1_000_000;
  const clock = { wallMs: () => nowMs, monotonicMs: () => nowMs };
  const registry = new MetricRegistry();
  const tls = { certFile: file('server.crt'), keyFile: file('server.key') };
  const options = { ...memoryLogger(), clock, tls, registry, endpoint: 'peer' as const };
  const urls = [`http://127.0.0.1:${port}`, `https://127.0.0.1:${port}`];
  const listeners = await listen(urls, { http: TELLING_HANDLER }, options);
  const last = (isSecure: boolean): number => {
    const line = `last_connection_timestamp_seconds{endpoint="peer",tls="${isSecure}"} `;
    return Number(registry.print().split(line)[1]?.split('\n')[0]);
  };
  try {
    expect([last(true), last(false)]).toEqual([0, 0]);
    const plain = connect(port, '127.0.0.1');
    plain.write('GET /health HTTP/1.1\r\nHost: x\r\n\r\n');
    await once(plain, 'data');
    expect([last(true), last(false)]).toEqual([0, 1_000]);
    const secure = connectTls({ port, host: '127.0.0.1', ca: readFileSync(file('ca.crt')) });
    secure.write('GET /health HTTP/1.1\r\nHost: x\r\n\r\n');
    await once(secure, 'data');
    plain.destroy();
    // One with TLS counts twice: with its socket.
    await expect.poll(() => listeners.connectionCount).toBeLessThan(3);
    nowMs += 60_000;
    expect([last(true), last(false)]).toEqual([1_060, 1_000]);
    secure.destroy();
  } finally {
    await listeners.close(0);
  }
});

test.each([
  ['our own parser', 'GET /health HTTP/1.1\r\nHost: x\r\n\r\n'],
  ['node:http', 'POST /health HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n'],
])('an idle connection of %s stays open, but counts only when used again', async (_, request) => {
  let nowMs = 1_000_000;
  const clock = { wallMs: () => nowMs, monotonicMs: () => nowMs };
  const registry = new MetricRegistry();
  const accepted = [];
  const onAccepted = (socket) => accepted.push(socket);
  const options = { ...memoryLogger(), clock, registry, onAccepted };
  const listeners = await listen(['http://127.0.0.1:0'], { http: TELLING_HANDLER }, options);
  const last = (): number => Number(/tls="false"} (\d+)/.exec(registry.print())[1]);
  const client = connect(Number(new URL(listeners.urls[0]).port), '127.0.0.1');
  try {
    for (const seconds of [1_000, 1_060]) {
      client.write(request);
      await once(client, 'data');
      expect(last()).toBe(seconds);
      await expect.poll(() => accepted[0].timeout).toBe(180_000);
      accepted[0].emit('timeout');
      nowMs += 60_000;
      expect(last()).toBe(seconds);
    }
    client.destroy();
    await expect.poll(() => listeners.connectionCount).toBe(0);
    expect(last()).toBe(1_060);
  } finally {
    await listeners.close(0);
  }
});

test('a pipelined request that is still open keeps its connection from becoming idle', async () => {
  const [accepted, responders] = [[], []];
  const clock = { wallMs: () => 0, monotonicMs: () => 0 };
  const options = { ...memoryLogger(), clock, onAccepted: (socket) => accepted.push(socket) };
  const http = (_, respond) => responders.push(respond);
  const listeners = await listen(['http://127.0.0.1:0'], { http }, options);
  const client = connect(Number(new URL(listeners.urls[0]).port), '127.0.0.1');
  try {
    client.write(
      'POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n'.repeat(2),
    );
    await expect.poll(() => responders.length).toBe(1);
    responders[0]({ status: 204, headers: {}, body: '' });
    await expect.poll(() => responders.length).toBe(2);
    expect(accepted[0].timeout).toBe(0);
  } finally {
    client.destroy();
    await listeners.close(0);
  }
});
