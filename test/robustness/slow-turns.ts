// Looking from inside a server at how long its event loop was held: loaded with --import
// before the server itself, it writes a line for every turn that was too long. On a busy machine a
// turn is also long because others run; what counts is how long this thread computed in it.

import { printErrorLine } from '../../lib/process/output.ts';
import { threadTimeMs } from '../support/thread-time.ts';

const POLL_MS = 2;
const TOLD_MS = 15;

let lastMs = performance.now();
let lastWorkMs = threadTimeMs();

setInterval(() => {
  const nowMs = performance.now();
  const tookMs = nowMs - lastMs - POLL_MS;
  if (tookMs > TOLD_MS) {
    const workedMs = Math.min(tookMs, threadTimeMs() - lastWorkMs);
    const at = Date.now();
    printErrorLine(`${at} turn of ${tookMs.toFixed(0)} ms, worked ${workedMs.toFixed(0)} ms`);
  }
  lastMs = nowMs;
  lastWorkMs = threadTimeMs();
}, POLL_MS).unref();
