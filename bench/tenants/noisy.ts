// The noisy writer, in a thread of its own so that it does not delay the quiet tenant's client. It
// runs for the milliseconds in each message, and replies with its rate.

import { parentPort, workerData } from 'node:worker_threads';
import { Writers } from './writers.ts';

const CONNECTIONS = 8;
const DEPTH = 64;

const writers = await Writers.open(
  workerData.endpoint,
  Array(CONNECTIONS).fill(workerData.login),
  DEPTH,
);
parentPort?.on(
  'message',
  (durationMs: number) =>
    void writers.run(durationMs).then((rate) => parentPort?.postMessage(rate)),
);
