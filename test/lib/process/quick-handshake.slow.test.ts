// Goal: a request succeeds even if the server answers the TLS handshake before node:http has taken
// the socket. Method: the client blocks until a server on another thread has answered. A failure
// means that backups or the plugin fail on a busy machine.
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Worker } from 'node:worker_threads';
import { expect, it } from 'vitest';
import { openAgent } from '../../../lib/bucket/store-agent.ts';
import { openConnection } from '../../../operator/kube/connection.ts';
import { FIXTURES } from '../../server/listen/listen-harness.ts';

const SERVER = `
  const { parentPort, workerData: { cert, key, answered } } = require('node:worker_threads');
  const server = require('node:https').createServer({ cert, key }, (_, response) => response.end('ok'));
  server.once('keylog', () => setImmediate(() => {
    Atomics.store(answered, 0, 1);
    Atomics.notify(answered, 0);
  }));
  const proxy = require('node:http').createServer().on('connect', (_, socket) => {
    socket.write('HTTP/1.1 200 OK\\r\\n\\r\\n');
    server.emit('connection', socket);
  });
  server.listen(0, '127.0.0.1', () => proxy.listen(0, '127.0.0.1', () => {
    parentPort.postMessage([server.address().port, proxy.address().port]);
  }));`;
const CA = join(FIXTURES, 'ca.crt');

function throughProxy(port: number, proxyPort: number) {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-kubeconfig-'));
  const cluster = {
    server: `https://127.0.0.1:${port}`,
    'certificate-authority': CA,
    'proxy-url': `http://127.0.0.1:${proxyPort}`,
  };
  const config = {
    'current-context': 'a',
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    users: [{ name: 'a', user: {} }],
    clusters: [{ name: 'a', cluster }],
  };
  try {
    writeFileSync(join(folder, 'config'), JSON.stringify(config));
    return openConnection(join(folder, 'config')).requestOptions();
  } finally {
    rmSync(folder, { recursive: true });
  }
}

it.each([
  ['an object store', () => ({ agent: openAgent('https:', readFileSync(CA)) })],
  ['Kubernetes through a proxy', throughProxy],
])('a request to %s survives a quick handshake', async (_, optionsFor) => {
  const [cert, key] = ['crt', 'key'].map((end) =>
    readFileSync(`${FIXTURES}/server.${end}`, 'utf8'),
  );
  const answered = new Int32Array(new SharedArrayBuffer(4));
  const worker = new Worker(SERVER, { eval: true, workerData: { cert, key, answered } });
  try {
    const [[port, proxyPort]] = await once(worker, 'message');
    const request = get({ host: '127.0.0.1', port, ...(await optionsFor(port, proxyPort)) });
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
    await worker.terminate();
  }
});
