// Goal: a request succeeds even if the store answers the TLS handshake before node:http has taken
// the socket. Method: the client blocks until a server on another thread has answered. A failure
// means that backups fail on a busy machine. The race exists on Node.js 24, which runs slow files.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Worker } from 'node:worker_threads';
import { expect, it } from 'vitest';
import { openAgent } from '../../../lib/bucket/store-agent.ts';
import { FIXTURES } from '../../server/listen/listen-harness.ts';

const SERVER = `
  const { parentPort, workerData: { cert, key, answered } } = require('node:worker_threads');
  const server = require('node:https').createServer({ cert, key }, (_, response) => response.end('ok'));
  server.once('keylog', () => setImmediate(() => {
    Atomics.store(answered, 0, 1);
    Atomics.notify(answered, 0);
  }));
  server.listen(0, '127.0.0.1', () => parentPort.postMessage(server.address().port));`;

it('a request survives a store that answers the handshake at once', async () => {
  const [cert, key] = ['crt', 'key'].map((end) =>
    readFileSync(`${FIXTURES}/server.${end}`, 'utf8'),
  );
  const answered = new Int32Array(new SharedArrayBuffer(4));
  const worker = new Worker(SERVER, { eval: true, workerData: { cert, key, answered } });
  const agent = openAgent('https:', join(FIXTURES, 'ca.crt'));
  try {
    const [port] = await once(worker, 'message');
    const request = get({ host: '127.0.0.1', port, agent });
    const onSocket = request.onSocket.bind(request);
    let wait = 'not begun';
    request.onSocket = (...args) => {
      wait = Atomics.wait(answered, 0, 0, 30_000);
      onSocket(...args);
    };
    const [response] = await once(request, 'response');
    expect(await text(response)).toBe('ok');
    expect(['ok', 'not-equal']).toContain(wait);
  } finally {
    agent.destroy();
    await worker.terminate();
  }
});
