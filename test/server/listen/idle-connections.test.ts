// Connections between requests stay open within a budget. A failure means that a leaking probe uses
// up the member's files, or that a connection is closed during a request or without need.

import { once } from 'node:events';
import { connect } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { IdleConnections } from '../../../server/listen/idle-connections.ts';
import { HTTP1_IDLE_MS } from '../../../server/listen/limits.ts';
import { listen } from '../../../server/listen/listen.ts';
import { SYSTEM_CLOCK } from '../rpc/grpc/grpc-harness.ts';
import { memoryLogger, portOf } from './listen-harness.ts';

/** Two listeners with one budget. They leave requests for /held unanswered. */
async function twoPorts(filesMax?: number) {
  const [accepted, held] = [[], []];
  const options = {
    ...{ logger: memoryLogger().logger, clock: SYSTEM_CLOCK, idle: new IdleConnections(filesMax) },
    onAccepted: (socket) => accepted.push(socket),
  };
  const http = ({ path }, respond) =>
    path === '/held' ? held.push(respond) : respond({ status: 200, headers: {}, body: 'a' });
  const ports = [];
  for (let i = 0; i < 2; i++) {
    const listeners = await listen(['http://127.0.0.1:0'], { http }, options);
    onTestFinished(() => listeners.close(0));
    ports.push(portOf(listeners.urls[0]));
  }
  const open = async (request?: string) => {
    const count = accepted.length;
    const client = connect(ports[count % 2], '127.0.0.1').on('error', () => undefined);
    onTestFinished(() => void client.destroy());
    if (request === undefined) await expect.poll(() => accepted.length).toBe(count + 1);
    else await once(send(client, request), 'data');
    return client;
  };
  const closed = () => accepted.flatMap(({ destroyed }, i) => (destroyed ? i : []));
  return { accepted, held, open, closed };
}

function send(client, request: string) {
  client.write(request);
  return client;
}

describe.each([
  ['our own parser', 'GET', '\r\n'],
  ['node:http', 'POST', 'Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n'],
])('with %s', (_, method, rest) => {
  const request = (path = '/') => `${method} ${path} HTTP/1.1\r\nHost: x\r\n${rest}`;

  it.each([
    ['memory', undefined, 256],
    ['files', 80, 10],
  ])('idle connections beyond their %s are closed, oldest first', async (_, filesMax, kept) => {
    const { accepted, held, open, closed } = await twoPorts(filesMax);
    const clients = [];
    for (let i = 0; i < kept + 3; i++) clients.push(await open(request()));
    await expect.poll(() => accepted.at(-1).timeout).toBe(HTTP1_IDLE_MS);
    for (const socket of accepted.slice(0, kept)) socket.emit('timeout');
    expect(closed()).toEqual([]);

    send(clients[0], request('/held'));
    await expect.poll(() => held.length).toBe(1);
    for (const socket of accepted.slice(kept)) socket.emit('timeout');
    expect(closed()).toEqual([1, 2]);
  });

  it('connections that have closed take none of the files', async () => {
    const { accepted, open, closed } = await twoPorts(32);
    const gone = [];
    for (let i = 0; i < 20; i++) gone.push(await open(request()));
    await Promise.all(gone.map((client, i) => once(client.destroy() && accepted[i], 'close')));
    for (let i = 0; i < 27; i++) await open(request());
    expect(closed()).toHaveLength(20);
  });

  it('a new connection replaces the oldest that rests, once files are short', async () => {
    const { held, open, closed } = await twoPorts(32);
    await open(request() + request('/held'));
    await expect.poll(() => held.length).toBe(1);
    const busy = await open(request());
    await open();
    for (let i = 3; i < 27; i++) await open(request());
    await once(send(busy, request()), 'data');
    expect(closed()).toEqual([]);
    for (let i = 0; i < 2; i++) await open(request());
    expect(closed()).toEqual([2, 3]);
  });
});
