// A worker that puts one key after another at the endpoint in its `workerData`. It has its own
// thread, so that the crowd's clients do not delay it. It posts a message after its first put. To
// any message it answers with its longest put in milliseconds, and ends.

import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { Connection } from '../load/connection.ts';
import { probePut } from '../runner/admin.ts';
import { insist } from './insist.ts';

const PAUSE_MS = 10;

let isAsked = false;
parentPort?.once('message', () => {
  isAsked = true;
});
const connection = await Connection.open(String(workerData));
await probePut(connection);
parentPort?.postMessage('ready');
let longestMs = 0;
while (!isAsked) {
  const startedAt = performance.now();
  await insist(() => probePut(connection));
  longestMs = Math.max(longestMs, performance.now() - startedAt);
  await sleep(PAUSE_MS);
}
connection.close();
parentPort?.postMessage(longestMs);
